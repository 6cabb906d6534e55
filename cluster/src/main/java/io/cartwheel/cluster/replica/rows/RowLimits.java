package io.cartwheel.cluster.replica.rows;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.memory.CacheMemory;
import io.cartwheel.cluster.replica.rows.cache.LargeRowCache;
import io.cartwheel.cluster.replica.rows.cache.RowCache;
import io.cartwheel.cluster.version.BlockLayout;

/**
 * What a {@code RowStore} keeps in memory.
 *
 * @param waiting how many of peers' reads and updates may wait for cold rows at once
 * @param cacheBytes about how many bytes are kept on the heap of recently used rows, and of what is
 *     known of others; 0 for none
 * @param versionCacheBytes as many more for rows without their values
 * @param growthBytes as many more for whole rows, while {@code caches} has them to spare
 * @param merges room for what peers send to be merged, from its arrival until it is committed;
 *     shared by all shards
 * @param loaded room for rows that were read from the disk, until the loop takes them; shared by
 *     all shards
 * @param fetched room for the elements that commands have read from the disk, and for snapshots;
 *     shared by all shards
 * @param siblingBytes no merge of a peer's siblings makes a row larger than this
 * @param packing which collections are stored as one record
 * @param blocks which values are large
 * @param caches of all shards
 */
public record RowLimits(
    int waiting,
    long cacheBytes,
    long versionCacheBytes,
    long growthBytes,
    ByteBudget merges,
    ByteBudget loaded,
    ByteBudget fetched,
    long siblingBytes,
    Pack.Limits packing,
    BlockLayout blocks,
    CacheMemory caches) {
  /** One part in this many of the bytes for the cache is for {@link StoredIds}. */
  private static final int IDS_SHARE = 8;

  /** Conflicts are counted even where the cache is turned off. */
  private static final int MIN_CONFLICT_BYTES = 256 << 10;

  /** How many bytes the indexes of collections may keep besides. */
  public long indexBytes() {
    return cacheBytes / 2;
  }

  /** How many of the bytes are for {@link StoredIndexes}. */
  public long indexFilterBytes() {
    return cacheBytes / 64;
  }

  /** How many bytes the index of keys with siblings may keep besides. */
  public long conflictBytes() {
    return Math.max(MIN_CONFLICT_BYTES, cacheBytes / 8);
  }

  /** How many of the bytes are for {@link StoredIds}. */
  public long idBytes() {
    return cacheBytes / IDS_SHARE;
  }

  /** The ceiling for whole rows. */
  public long wholeRowBytes() {
    return RowCache.wholeRowBytes(rowCacheBytes()) + growthBytes;
  }

  private long rowCacheBytes() {
    return cacheBytes - idBytes() - indexFilterBytes();
  }

  /** The cache of a node whose shards all have these limits. */
  public LargeRowCache newLargeRowCache(int shards) {
    return new LargeRowCache(blocks, wholeRowBytes() * shards, caches);
  }

  RowCache newCache(LargeRowCache large) {
    return new RowCache(rowCacheBytes(), versionCacheBytes, growthBytes, large);
  }
}
