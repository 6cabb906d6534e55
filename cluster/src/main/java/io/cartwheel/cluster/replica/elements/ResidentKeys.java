package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackRecord;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.memory.CacheMemory;
import io.cartwheel.cluster.replica.rows.cache.RecordCache;
import io.cartwheel.cluster.ring.Key;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The cache of one shard's open keys and decoded packs, bounded in bytes. On the shard's loop only.
 */
final class ResidentKeys implements PinnedKey.Common {
  /**
   * A small collection is closed after this many other keys have been opened, unless it is busy.
   * Objects that die young cost the garbage collector nothing.
   */
  private static final int YOUNG_KEYS = 256;

  private static final int BUSY_USES = 16;

  final DecodedPacks decoded;
  final IndexCacheSize size;

  private final ElementPorts ports;
  private final Consumer<Key> onUnsettled;

  /** Least recently used first. */
  private final Map<Key, PinnedKey> open = new LinkedHashMap<>(16, 0.75f, true);

  private final ArrayDeque<PinnedKey> young = new ArrayDeque<>();

  /** Encoded roots of indexes, which take much less memory than open keys. */
  private final RecordCache roots;

  private final OpenKey.Caches shared;

  /** By partition, because the time must outlast the open key. */
  private final long[] departureTimes;

  private Set<PinnedKey> changed = new LinkedHashSet<>();
  private long lastName;
  private int openedSinceTrim;
  private boolean isTrimScheduled;

  ResidentKeys(
      ElementPorts ports,
      int partitions,
      long cacheBytes,
      CacheMemory caches,
      Consumer<Key> onUnsettled) {
    this.ports = ports;
    this.onUnsettled = onUnsettled;
    this.roots = new RecordCache(cacheBytes / 2);
    this.size = new IndexCacheSize(cacheBytes, roots, caches);
    this.decoded = new DecodedPacks(ports.rows().lookup().records(), cacheBytes / 8, size::add);
    this.shared = new OpenKey.Caches(roots, decoded, new PageJournal.Budget(cacheBytes / 2));
    this.departureTimes = new long[partitions];
    this.lastName = ports.shard().incarnation() >>> 1;
  }

  PinnedKey open(Key key) {
    PinnedKey held = openUncounted(key);
    if (held.uses++ > 0) {
      size.onOpenHit();
    }
    return held;
  }

  /** Opens a key without counting a use or a cache hit. */
  PinnedKey openUncounted(Key key) {
    PinnedKey held = open.get(key);
    if (held != null) {
      return held;
    }
    held = new PinnedKey(ports, key, shared, this);
    held.open.start();
    young.add(held);
    openedSinceTrim++;
    open.put(held.key(), held);
    count(held);
    return held;
  }

  /**
   * The key's current pack, {@link Pack#EMPTY} if it has neither a pack nor elements. The key is
   * opened only if the row cache does not tell.
   *
   * @return null if the key is unpacked, or is being read; it is open then
   */
  @Nullable Pack findPack(Key key) {
    PinnedKey held = ifOpen(key);
    if (held == null) {
      PackRecord cached = decoded.findPack(key);
      if (cached != null) {
        return cached.pack();
      }
      if (!ports.rows().lookup().records().mayBePacked(key) && !ports.indexes().mayHave(key)) {
        return Pack.EMPTY;
      }
      held = openUncounted(key);
    }
    held.open.load();
    PackRecord read = held.open.layout.pack();
    return read == null ? null : read.pack();
  }

  boolean isOpen(Key key) {
    return open.containsKey(key);
  }

  @Nullable PinnedKey ifOpen(Key key) {
    return open.isEmpty() ? null : open.get(key);
  }

  /** Whether the key is open and known to be unpacked. */
  boolean isUnpacked(Key key) {
    PinnedKey held = ifOpen(key);
    return held != null && held.open.layout.isUnpacked();
  }

  /** Whether the next commit writes the key's index, or waits for its form. */
  boolean isChanged(Key key) {
    PinnedKey held = changed.isEmpty() ? null : open.get(key);
    return held != null && held.open.isChanged();
  }

  /** Whether nobody needs the key to stay open. */
  boolean mayClose(Key key) {
    PinnedKey held = ifOpen(key);
    return held == null
        || (held.open.mayClose() && held.snapshots.isEmpty() && !held.peers.asksForSpent());
  }

  /** Forgets an unchanged key whose record is about to be replaced; false if it is in use. */
  boolean tryClose(Key key) {
    if (!mayClose(key)) {
      return false;
    }
    PinnedKey held = open.remove(key);
    if (held != null) {
      size.add(-held.countedBytes);
    }

    return true;
  }

  /** The open keys with uncommitted changes. */
  Set<PinnedKey> changed() {
    return changed;
  }

  Set<PinnedKey> takeChanged() {
    Set<PinnedKey> taken = changed;
    changed = new LinkedHashSet<>();
    return taken;
  }

  /** Notes that a live element has been dropped from this replica. */
  void onDeparture(Key key) {
    departureTimes[key.partition(departureTimes.length)] = ports.shard().hybrid().now();
  }

  boolean shrink() {
    size.updateLimit();
    trimIfDue();
    return roots.shrink();
  }

  /** Updates the cache's size after the key has grown or shrunk. */
  void count(PinnedKey held) {
    long bytes = held.open.sizeBytes();
    size.add(bytes - held.countedBytes);
    held.countedBytes = bytes;
    trimIfDue();
  }

  private void trimIfDue() {
    if ((size.excessBytes() > 0 || young.size() > YOUNG_KEYS) && !isTrimScheduled) {
      isTrimScheduled = true;
      ports.loop().atTurnEnd(EventLoop.Phase.FLUSH, this::trim);
    }
  }

  /** Runs at the end of a turn, because a step relies on the pages that it has just seen. */
  private void trim() {
    // A large transaction holds thousands of keys open, too many to look at in every turn.
    int surplus = Math.min(young.size() - YOUNG_KEYS, YOUNG_KEYS + 2 * openedSinceTrim);
    openedSinceTrim = 0;
    for (; surplus > 0; surplus--) {
      PinnedKey held = young.remove();
      if (held.uses >= BUSY_USES || held.open.pages.sizeBytes() > 0) {
        continue;
      }
      if (!held.open.mayClose()) {
        // With many requests under way, most are still in use by now.
        young.add(held);
      } else if (open.remove(held.key(), held)) {
        size.add(-held.countedBytes);
      }
    }

    for (Iterator<PinnedKey> oldest = open.values().iterator();
        oldest.hasNext() && size.excessBytes() > 0; ) {
      PinnedKey held = oldest.next();
      if (held.open.mayForgetPages()) {
        held.open.pages.forget(size.excessBytes());
        count(held);
      }
      if (size.excessBytes() > 0 && held.open.mayClose()) {
        oldest.remove();
        size.add(-held.countedBytes);
      }
    }
    isTrimScheduled = false;
  }

  @Override
  public void onChanged(PinnedKey key) {
    changed.add(key);
    ports.rows().onIndexChanged();
  }

  @Override
  public void onIdle(PinnedKey key) {
    count(key);
    long urgentBytes = size.excessBytes() - size.limitBytes() / 2;
    if (urgentBytes > 0 && key.open.mayForgetPages()) {
      // At the end of the turn the key may be waiting for the disk again.
      key.open.pages.forget(urgentBytes);
      count(key);
    }
  }

  @Override
  public long nextName() {
    return ++lastName;
  }

  @Override
  public long departureTime(Key key) {
    return departureTimes[key.partition(departureTimes.length)];
  }

  @Override
  public void onUnsettled(Key key) {
    onUnsettled.accept(key);
  }
}
