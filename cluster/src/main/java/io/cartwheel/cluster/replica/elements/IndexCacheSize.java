package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.memory.CacheMemory;
import io.cartwheel.cluster.memory.CacheStats;
import io.cartwheel.cluster.replica.rows.cache.RecordCache;

/**
 * How much of the heap a shard's indexes take, and how much they may. A hit is a use of a key that
 * is open, or whose root is cached. On the shard's loop, except for the figures.
 */
final class IndexCacheSize implements CacheStats {
  /** The node's limit is read again after so much growth. */
  private static final int CHECK_EVERY_BYTES = 256 << 10;

  private final long maxBytes;
  private final RecordCache roots;
  private final CacheMemory caches;
  private long limitBytes;
  private long openBytes;
  private long uncheckedBytes;
  private long openHits;

  IndexCacheSize(long maxBytes, RecordCache roots, CacheMemory caches) {
    this.maxBytes = maxBytes;
    this.limitBytes = maxBytes;
    this.roots = roots;
    this.caches = caches;
    roots.limitTo(() -> limitBytes / 2);
  }

  /** When memory is short, indexes leave half of the shard's part to rows. */
  void updateLimit() {
    uncheckedBytes = 0;
    limitBytes = Math.min(maxBytes, caches.shardLimitBytes() / 2);
  }

  long limitBytes() {
    return limitBytes;
  }

  /** The open keys have grown, or shrunk if the change is negative. */
  void add(long changeBytes) {
    openBytes += changeBytes;
    uncheckedBytes += Math.max(0, changeBytes);
    if (uncheckedBytes >= CHECK_EVERY_BYTES) {
      updateLimit();
      caches.reclaim();
    }
  }

  /** Negative below the limit. */
  long excessBytes() {
    return sizeBytes() - limitBytes;
  }

  void onOpenHit() {
    openHits++;
  }

  @Override
  public long sizeBytes() {
    return openBytes + roots.sizeBytes();
  }

  @Override
  public long hits() {
    return openHits + roots.hits();
  }

  @Override
  public long misses() {
    return roots.misses();
  }
}
