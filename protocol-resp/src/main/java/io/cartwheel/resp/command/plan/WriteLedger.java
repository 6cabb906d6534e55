package io.cartwheel.resp.command.plan;

import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.StorageKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one connection has written, and how many owners are known to hold it: for WAIT and WAITAOF.
 *
 * <p>The latest keys are kept by name. Of older ones only their <em>section</em> of the ring is
 * kept, with the lowest counts of any write in it. So the ledger is small however much is written,
 * and a connection that never waits soon has nothing to note any more. Safe for use by all threads,
 * but counts may be {@linkplain #raise raised} only while no write is under way.
 */
public final class WriteLedger {
  /** The count where nothing has been written. */
  public static final int NO_WRITES = Byte.MAX_VALUE;

  private static final int SECTION_BITS = 10;
  private static final int SECTIONS = 1 << SECTION_BITS;
  private static final int SECTION_SHIFT = Long.SIZE - SECTION_BITS;

  /** Room for keys, and for those of a connection that has waited before. */
  private static final int LITTLE_BYTES = 2 << 10;

  private static final int AMPLE_BYTES = 1 << 20;
  private static final long KEY_OVERHEAD_BYTES = 80;

  /** A key or a section with its counts. */
  public static final class Entry {
    private final @Nullable Key key;
    private final int section;
    private int stored;
    private int synced;

    private Entry(@Nullable Key key, int section, int stored, int synced) {
      this.key = key;
      this.section = section;
      this.stored = stored;
      this.synced = synced;
    }

    /** How many owners are known to have stored its writes, or to have synced them. */
    public int owners(boolean onDisk) {
      return onDisk ? synced : stored;
    }

    private long sizeBytes() {
      return KEY_OVERHEAD_BYTES + (key == null ? 0 : key.bytes().length);
    }
  }

  private final Coordinator coordinator;
  private final ArrayDeque<Entry> latest = new ArrayDeque<>(1);
  private volatile long latestBytes;
  private long budgetBytes = LITTLE_BYTES;

  /**
   * For each section how many have stored, then how many have synced; empty until one is needed.
   */
  private volatile byte[] sections = {};

  /** The N of each keyspace that was written to; replaced, never changed. */
  private volatile BitSet copies = new BitSet();

  /** The N of the keyspace that was last noted. */
  private volatile int latestCopies;

  /** No section has a higher count, and none is known to be synced: there is nothing to note. */
  private volatile int mostAnywhere = NO_WRITES;

  /** How many entries have become sections since all of these were last looked at. */
  private int folded;

  public WriteLedger(Coordinator coordinator) {
    this.coordinator = coordinator;
  }

  /** A write of these keys has ended; to be called before its client is answered. */
  public void note(List<Key> keys, Result<?> result) {
    int owners = Math.min(result.owners(), NO_WRITES - 1);
    for (int i = 0; i < keys.size() && owners != Result.NOT_WRITTEN; i++) {
      Key key = keys.get(i);
      int n = coordinator.keyspaceOf(key).n();
      if (owners >= mostAnywhere && n == latestCopies) {
        continue;
      }
      int section = (int) (key.position() >>> SECTION_SHIFT);
      // Without the lock: while writes are under way counts only fall, so an old one does no harm.
      byte[] counts = sections;
      boolean isCovered =
          counts.length > 0 && counts[2 * section] <= owners && counts[2 * section + 1] == 0;
      if (!isCovered || !copies.get(n)) {
        add(new Entry(key, section, owners, 0), n);
      }
    }
  }

  private synchronized void add(Entry entry, int n) {
    if (!copies.get(n)) {
      BitSet more = (BitSet) copies.clone();
      more.set(n);
      copies = more;
    }
    latestCopies = n;
    latest.add(entry);
    latestBytes += entry.sizeBytes();
    shrinkTo(budgetBytes);
  }

  private synchronized void shrinkTo(long bytes) {
    while (latestBytes > bytes) {
      if (sections.length == 0) {
        byte[] fresh = new byte[2 * SECTIONS];
        Arrays.fill(fresh, (byte) NO_WRITES);
        sections = fresh;
      }
      Entry oldest = latest.remove();
      latestBytes -= oldest.sizeBytes();
      int at = 2 * oldest.section;
      sections[at] = (byte) Math.min(sections[at], oldest.stored);
      sections[at + 1] = (byte) Math.min(sections[at + 1], oldest.synced);
      if (++folded == SECTIONS / 2) {
        folded = 0;
        spread(oldest.stored);
      }
    }
  }

  /**
   * Once half of all sections are down to a count, so are the others: a wait then takes twice as
   * long at most, and a write need not look at its section any more.
   */
  private void spread(int owners) {
    byte[] counts = sections;
    int down = 0;
    for (int at = 0; at < counts.length; at += 2) {
      down += counts[at] <= owners && counts[at + 1] == 0 ? 1 : 0;
    }
    if (down >= SECTIONS / 2) {
      for (int at = 0; at < counts.length; at += 2) {
        counts[at] = (byte) Math.min(counts[at], owners);
        counts[at + 1] = 0;
      }
      mostAnywhere = Math.min(mostAnywhere, owners);
    }
  }

  /**
   * The connection has waited, and will probably do so again.
   *
   * @param isContent whether it got what it wanted, so that the keys so far are of little use
   */
  public synchronized void onWaited(boolean isContent) {
    budgetBytes = AMPLE_BYTES;
    if (isContent) {
      shrinkTo(LITTLE_BYTES);
    }
  }

  /**
   * Keeps fewer keys by name, which only makes the next wait longer.
   *
   * @param isIdle whether no wait can be under way; otherwise the next write drops the keys
   */
  public synchronized void onMemoryShort(boolean isIdle) {
    budgetBytes = LITTLE_BYTES;
    if (isIdle) {
      shrinkTo(LITTLE_BYTES);
    }
  }

  /** The fewest owners known to have stored, or synced, any write; or {@link #NO_WRITES}. */
  public synchronized int fewestOwners(boolean onDisk) {
    int fewest = NO_WRITES;
    for (Entry entry : latest) {
      fewest = Math.min(fewest, entry.owners(onDisk));
    }
    byte[] counts = sections;
    for (int at = onDisk ? 1 : 0; at < counts.length; at += 2) {
      fewest = Math.min(fewest, counts[at]);
    }
    return fewest;
  }

  /** The least N of the keyspaces that were written to; without writes that of the default one. */
  public int leastCopies() {
    return copies.isEmpty() ? coordinator.keyspaceOf(Key.EMPTY).n() : copies.nextSetBit(0);
  }

  /** What fewer than so many owners are known to hold, the worst first. */
  public synchronized List<Entry> below(int owners, boolean onDisk) {
    List<Entry> below = new ArrayList<>();
    latest.stream().filter(entry -> entry.owners(onDisk) < owners).forEach(below::add);
    byte[] counts = sections;
    for (int at = 0; at < counts.length; at += 2) {
      if (counts[onDisk ? at + 1 : at] < owners) {
        below.add(new Entry(null, at / 2, counts[at], counts[at + 1]));
      }
    }
    below.sort(Comparator.comparingInt(entry -> entry.owners(onDisk)));
    return below;
  }

  /** The keys that an entry may stand for. */
  public List<Coordinator.Span> spansOf(Entry entry) {
    if (entry.key != null) {
      return List.of(Coordinator.Span.of(entry.key, coordinator.keyspaceOf(entry.key).n()));
    }
    StorageKey from = StorageKey.startOf(entry.section, SECTIONS);
    StorageKey to = StorageKey.endOf(entry.section, SECTIONS);
    return copies.stream().mapToObj(n -> new Coordinator.Span(from, to, n, null)).toList();
  }

  /**
   * So many owners hold all of an entry, and nothing was noted since {@link #below} returned it.
   */
  public synchronized void raise(Entry entry, int owners, boolean onDisk) {
    entry.stored = Math.max(entry.stored, owners);
    entry.synced = Math.max(entry.synced, onDisk ? owners : 0);
    if (entry.key == null) {
      mostAnywhere = NO_WRITES;
      sections[2 * entry.section] = (byte) entry.stored;
      sections[2 * entry.section + 1] = (byte) entry.synced;
    }
  }

  /** What it takes beyond the few kilobytes that every connection may. */
  public long extraBytes() {
    return Math.max(0, latestBytes - LITTLE_BYTES);
  }
}
