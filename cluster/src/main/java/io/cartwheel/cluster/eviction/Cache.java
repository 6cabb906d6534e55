package io.cartwheel.cluster.eviction;

import com.codahale.metrics.Counter;
import io.cartwheel.cluster.replica.eviction.SegmentStore;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.HybridClock;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One cache keyspace at this node, for as long as the same keys belong to it. On the home shard's
 * loop, except for the final fields other than the queue, and where noted.
 */
final class Cache {
  /** Eviction frees one part in this many of the limit at a time, so that it works in batches. */
  private static final int BATCH_PARTS = 50;

  private static final long MAX_BATCH_BYTES = 4 << 20;

  /** The queue is compacted once it has so many entries per key, and this many besides. */
  private static final int MAX_ENTRIES_PER_KEY = 3;

  private static final int MIN_OBSOLETE_ENTRIES = 4_096;

  final String path;
  final CacheSize size = new CacheSize();
  final ReferenceBits references;
  final KeyQueue queue;
  final Counter hits = new Counter();
  final Counter misses = new Counter();

  /** For each shard, and on its loop: the partitions below this number are being counted. */
  final int[] countedBelow;

  private final SegmentStore store;
  private final long createdMillis;

  /** The keys that the survey has found, by the logarithm of the time since their last write. */
  private final SortedMap<Integer, KeyQueue> byAge = new TreeMap<>();

  private int shardsToSurvey;
  private volatile long limitBytes;
  private volatile boolean isRetired;

  /** The limit or, until the cache has first come down to it, the least size so far. */
  private long baselineBytes = Long.MAX_VALUE;

  /** Of the victims whose deletion this replica has missed. Repair frees them, not a delay. */
  long staleBytes;

  /** Whether writers are delayed; read by all threads. */
  volatile boolean isOverfull;

  /** Until when, by the monotonic clock, a peer has asked to delay them. */
  long overfullElsewhereNanos = Long.MIN_VALUE;

  /** No pass begins before this time. */
  long restsUntilNanos = Long.MIN_VALUE;

  Cache(String path, Shard home, SegmentStore store, ReferenceBits references) {
    this.path = path;
    this.store = store;
    this.references = references;
    this.queue = new KeyQueue(store);
    this.shardsToSurvey = home.share().shards();
    this.countedBelow = new int[shardsToSurvey];
    this.createdMillis = home.hybrid().nowMillis();
  }

  /** From any thread. */
  long limitBytes() {
    return limitBytes;
  }

  void limitTo(long bytes) {
    limitBytes = bytes;
  }

  void addWritten(QueuedKey key) {
    if (!isRetired) {
      queue.add(key);
    }
  }

  void addSurveyed(QueuedKey key) {
    if (!isRetired) {
      long ageMillis = Math.max(1, createdMillis - HybridClock.millisOf(key.version()));
      int magnitude = Math.getExponent((double) ageMillis * ageMillis);
      byAge.computeIfAbsent(magnitude, any -> new KeyQueue(store)).add(key);
    }
  }

  void onShardSurveyed() {
    if (--shardsToSurvey == 0) {
      for (KeyQueue older : byAge.values()) {
        older.spill();
        queue.prepend(older);
      }
      byAge.clear();
    }
  }

  /** Whether all its keys are counted and queued. */
  boolean isReady() {
    return shardsToSurvey == 0 && !isRetired;
  }

  boolean isOverLimit() {
    return size.bytes() > limitBytes;
  }

  /** How much a pass is to free. */
  long excessBytes() {
    return size.bytes() - limitBytes + Math.min(MAX_BATCH_BYTES, limitBytes / BATCH_PARTS);
  }

  boolean isMostlyObsolete() {
    return queue.size() > MAX_ENTRIES_PER_KEY * size.keys() + MIN_OBSOLETE_ENTRIES;
  }

  /**
   * By what share of the limit writers have outrun eviction. The excess from lowering the limit
   * does not count, so writers go on while that is evicted.
   */
  double measureOverrun() {
    if (!isReady()) {
      return 0;
    }
    long bytes = size.bytes();
    baselineBytes = Math.max(limitBytes, Math.min(baselineBytes, bytes));
    staleBytes = bytes > limitBytes ? staleBytes : 0;
    return (double) (bytes - staleBytes - baselineBytes) / limitBytes;
  }

  /** From any thread. */
  boolean isRetired() {
    return isRetired;
  }

  /** Its limit is gone, or another object takes over because other keys belong to it. */
  void retire() {
    isRetired = true;
    byAge.values().forEach(KeyQueue::clear);
  }
}
