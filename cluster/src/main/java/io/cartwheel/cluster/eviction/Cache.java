package io.cartwheel.cluster.eviction;

import io.cartwheel.cluster.replica.eviction.SegmentStore;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.HybridClock;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One cache keyspace at this node, for as long as the same keys belong to it. On the home shard's
 * loop, except for the final fields other than the queues, and where noted.
 */
final class Cache extends CacheUse {
  /** Eviction frees one part in this many of the limit at a time, so that it works in batches. */
  private static final int BATCH_PARTS = 50;

  private static final long MAX_BATCH_BYTES = 4 << 20;

  /** A queue is compacted once it has so many entries per key, and this many besides. */
  private static final int MAX_ENTRIES_PER_KEY = 3;

  private static final int MIN_OBSOLETE_ENTRIES = 4_096;

  final CacheSize size;

  /** Every write of a key, the oldest first. */
  final KeyQueue probation;

  /** The keys that have been used during their probation. */
  final KeyQueue main;

  /** The collections that have expired. */
  final KeyQueue expired;

  /** The victims that have not been found gone yet. */
  final KeyQueue requested;

  /** For each shard. */
  final List<DeletedCollections> deleted;

  /** For each shard, and on its loop: the partitions below this number are being counted. */
  final int[] countedBelow;

  private final SegmentStore store;
  private final long createdMillis;

  /** The keys that the survey has found, by the logarithm of the time since their last write. */
  private final SortedMap<Integer, KeyQueue> byAge = new TreeMap<>();

  private int shardsToSurvey;

  private int copies = 1;
  private volatile boolean isRetired;

  /** The limit or, until the cache has first come down to it, the least size so far. */
  private long baselineBytes = Long.MAX_VALUE;

  /** Of the victims whose deletion this replica has missed. Repair frees them, not a delay. */
  long staleBytes;

  /** No pass begins before this time. */
  long restsUntilNanos = Long.MIN_VALUE;

  /** Whether it waits for the sweeps of deleted collections. */
  boolean isSweeping;

  /** How often it has waited for sweeps since the last pass, without getting below its limit. */
  int sweepRounds;

  Cache(String path, List<EvictionPorts> shards, SegmentStore store, UseCounts counts) {
    super(path, counts);
    Shard home = shards.get(0).shard();

    this.store = store;

    this.size = new CacheSize(shards.size());
    this.probation = new KeyQueue(store);
    this.main = new KeyQueue(store);
    this.expired = new KeyQueue(store);
    this.requested = new KeyQueue(store);
    this.deleted = shards.stream().map(DeletedCollections::new).toList();
    this.shardsToSurvey = home.share().shards();
    this.countedBelow = new int[shardsToSurvey];
    this.createdMillis = home.hybrid().expiry().nowMillis();
  }

  @Override
  long storedBytes() {
    return size.bytes();
  }

  @Override
  void configure(long maxBytes, int n) {
    super.configure(maxBytes, n);
    copies = n;
  }

  /** Adds an entry to one of its queues. */
  void add(KeyQueue queue, QueuedKey key) {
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
        probation.prepend(older);
      }
      byAge.clear();
    }
  }

  /** Whether all its keys are counted and queued. */
  boolean isReady() {
    return shardsToSurvey == 0 && !isRetired;
  }

  boolean isOverLimit() {
    return size.bytes() > limitBytes();
  }

  /** How far below the limit eviction goes. */
  long headroomBytes() {
    return Math.min(MAX_BATCH_BYTES, limitBytes() / BATCH_PARTS);
  }

  /**
   * How much one pass may free. Each replica takes only its part of the excess, because the others
   * may be choosing other victims at the same time.
   */
  long quotaBytes(int nodes) {
    long excessBytes = Math.max(0, size.bytes() - limitBytes());
    return 1 + excessBytes / Math.min(copies, nodes) + limitBytes() / BATCH_PARTS;
  }

  boolean isMainOverItsShare() {
    return main.bytes() > (1 - ghosts.probationShare()) * limitBytes();
  }

  private List<KeyQueue> queues() {
    return List.of(probation, main, expired, requested);
  }

  /** A queue that is due for compaction, if any. */
  @Nullable KeyQueue mostlyObsoleteQueue() {
    long maxEntries = MAX_ENTRIES_PER_KEY * size.keys() + MIN_OBSOLETE_ENTRIES;
    for (KeyQueue queue : queues()) {
      if (queue.size() > maxEntries) {
        return queue;
      }
    }
    return null;
  }

  /** Once it is retired and has no pass. */
  void clearQueues() {
    queues().forEach(KeyQueue::clear);
  }

  /**
   * By what share of the limit writers have outrun eviction. The excess from lowering the limit
   * does not count, so writers go on while that is evicted.
   */
  @Override
  double measureOverrun() {
    if (!isReady()) {
      return 0;
    }
    long bytes = size.bytes();
    baselineBytes = Math.max(limitBytes(), Math.min(baselineBytes, bytes));
    staleBytes = bytes > limitBytes() ? staleBytes : 0;
    return (double) (bytes - staleBytes - baselineBytes) / limitBytes();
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

  /** Of a cache that is ready, and has no pass. */
  void write(ByteWriter out) {
    size.write(out);
    queues().forEach(queue -> queue.write(out));
  }

  /** In place of a survey. */
  void read(ByteReader in) {
    size.read(in);
    queues().forEach(queue -> queue.read(in));
    Arrays.fill(countedBelow, Integer.MAX_VALUE);
    shardsToSurvey = 0;
  }
}
