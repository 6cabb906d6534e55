package io.cartwheel.cluster.system;

import io.cartwheel.cluster.message.SystemMessages.SystemPage;
import io.cartwheel.cluster.message.SystemMessages.SystemPull;
import io.cartwheel.cluster.replica.rows.disk.SystemStore.Delta;
import io.cartwheel.cluster.request.SystemDatabase.Change;
import io.cartwheel.cluster.request.SystemDatabase.Contents;
import io.cartwheel.cluster.request.SystemDatabase.Entry;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.DotRange;
import io.cartwheel.cluster.version.NamedValue;
import io.cartwheel.cluster.version.VersionVector;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * One copy of the system database: an observed-remove map without tombstones (Bieniusa and others,
 * "An Optimized Conflict-free Replicated Set", 2012).
 *
 * <p>Each value has a dot, and one version vector covers the whole map. A dot that the vector
 * covers and no value has is thereby known to be removed. So removed values take no space, and a
 * copy of any age cannot bring them back. Every change uses up a dot, and copies merge only as a
 * whole. Therefore two copies with equal vectors are equal.
 *
 * <p>Each process writes under a fresh actor, so a dot is never used twice, even after a lost disk
 * or a restore. Pure; for one thread.
 */
final class SystemState {
  /** A page takes no further value once it is this long. */
  private static final int PAGE_BYTES = 256 << 10;

  private final long actor;
  private final NavigableMap<Dot, NamedValue> byDot = new TreeMap<>();
  private final NavigableMap<String, Entry> byName = new TreeMap<>();
  private VersionVector version;
  private long sizeBytes;

  // The difference to what the disk has been given.
  private final SortedMap<Dot, NamedValue> added = new TreeMap<>();
  private final SortedSet<Dot> removed = new TreeSet<>();

  SystemState(long actor, Delta stored) {
    this.actor = actor;
    this.version = stored.version();
    stored.added().forEach(this::add);
    added.clear();
  }

  /** As {@link VersionVector#covers(VersionVector)}, in linear time: these vectors can be long. */
  static boolean covers(VersionVector later, VersionVector earlier) {
    return later.join(earlier).equals(later);
  }

  VersionVector version() {
    return version;
  }

  long sizeBytes() {
    return sizeBytes;
  }

  Contents snapshot() {
    return new Contents(new TreeMap<>(byName));
  }

  /** By how much these changes would make it larger, if no name is among them twice. */
  long growthBytes(List<Change> changes) {
    long bytes = 0;
    for (Change change : changes) {
      Entry before = byName.get(change.name());
      bytes += sizeOf(change) - (before == null ? 0 : before.sizeBytes());
    }
    return bytes;
  }

  /** The size of what a change leaves under its name. */
  static long sizeOf(Change change) {
    long valueBytes = change instanceof Change.Put put ? put.value().length : 0;
    return change instanceof Change.Evict
        ? 0
        : NamedValue.OVERHEAD_BYTES + change.name().length() + valueBytes;
  }

  /** Makes changes of this node. */
  void apply(List<Change> changes, long time) {
    if (changes.isEmpty()) {
      return;
    }
    long counter = version.counterOf(actor);
    for (Change change : changes) {
      Entry before = byName.get(change.name());
      if (before != null) {
        before.siblings().forEach(this::remove);
      }
      Dot dot = new Dot(actor, ++counter);
      if (!(change instanceof Change.Evict)) {
        add(
            new NamedValue(
                dot, time, change.name(), change instanceof Change.Put put ? put.value() : null));
      }
    }
    version = version.join(VersionVector.of(new Dot(actor, counter), time));
  }

  /** The next values that a peer lacks, in order of their dots. */
  SystemPage answer(SystemPull pull) {
    if (pull.isFirst() && covers(pull.known(), version)) {
      return new SystemPage(pull.id(), version, List.of(), true, List.of());
    }
    List<NamedValue> values = new ArrayList<>();
    long bytes = 0;
    for (int i = 0; i < version.size(); i++) {
      for (NamedValue value :
          valuesOf(version.actorAt(i), pull.known().counterOf(version.actorAt(i)))) {
        if (bytes >= PAGE_BYTES) {
          return new SystemPage(pull.id(), version, values, false, List.of());
        }
        values.add(value);
        bytes += value.sizeBytes();
      }
    }
    return new SystemPage(pull.id(), version, values, true, removedRanges());
  }

  private Iterable<NamedValue> valuesOf(long ofActor, long afterCounter) {
    Dot last = new Dot(ofActor, Long.MAX_VALUE);
    return afterCounter == 0
        ? byDot.subMap(new Dot(ofActor, 1), true, last, true).values()
        : byDot.subMap(new Dot(ofActor, afterCounter), false, last, true).values();
  }

  private List<DotRange> removedRanges() {
    List<DotRange> ranges = new ArrayList<>();
    for (int i = 0; i < version.size(); i++) {
      long next = 1;
      for (NamedValue value : valuesOf(version.actorAt(i), 0)) {
        if (value.dot().counter() > next) {
          ranges.add(new DotRange(version.actorAt(i), next, value.dot().counter() - 1));
        }
        next = value.dot().counter() + 1;
      }
      if (next <= version.counterAt(i)) {
        ranges.add(new DotRange(version.actorAt(i), next, version.counterAt(i)));
      }
    }
    return ranges;
  }

  /**
   * Merges a peer's copy.
   *
   * @param values of all pages of one pull
   * @param last its last page
   * @return whether this copy has changed
   */
  boolean merge(List<NamedValue> values, SystemPage last) {
    if (covers(version, last.version())) {
      return false;
    }
    for (NamedValue value : values) {
      if (!version.covers(value.dot())) {
        add(value);
      }
    }
    // After the additions: the peer may have removed a value of an earlier page meanwhile.
    for (DotRange range : last.removed()) {
      List.copyOf(byDot.subMap(range.firstDot(), true, range.lastDot(), true).values())
          .forEach(this::remove);
    }
    version = version.join(last.version());
    return true;
  }

  /** What has changed since the last call. */
  Delta takeDelta() {
    Delta delta = new Delta(version, List.copyOf(added.values()), List.copyOf(removed));
    added.clear();
    removed.clear();
    return delta;
  }

  private void add(NamedValue value) {
    byDot.put(value.dot(), value);
    added.put(value.dot(), value);
    sizeBytes += value.sizeBytes();
    Entry before = byName.get(value.name());
    List<NamedValue> siblings = new ArrayList<>(before == null ? List.of() : before.siblings());
    siblings.add(value);
    siblings.sort(Comparator.comparing(NamedValue::dot));
    byName.put(value.name(), new Entry(List.copyOf(siblings)));
  }

  private void remove(NamedValue value) {
    byDot.remove(value.dot());
    if (added.remove(value.dot()) == null) {
      removed.add(value.dot());
    }
    sizeBytes -= value.sizeBytes();
    List<NamedValue> rest =
        Objects.requireNonNull(byName.remove(value.name())).siblings().stream()
            .filter(other -> !other.dot().equals(value.dot()))
            .toList();
    if (!rest.isEmpty()) {
      byName.put(value.name(), new Entry(rest));
    }
  }
}
