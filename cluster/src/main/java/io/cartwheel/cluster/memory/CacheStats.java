package io.cartwheel.cluster.memory;

/** The figures of one shard's cache. Any thread may read them, and may see slightly old values. */
public interface CacheStats {
  long sizeBytes();

  long hits();

  long misses();
}
