package io.cartwheel.cluster.eviction;

/**
 * Work on the queues of one cache, in batches. A cache has one pass at a time. On the home shard's
 * loop only.
 */
interface Pass {
  void runBatch(Runnable done);

  boolean hasMore();

  /** Returns the entries that it holds to their queue. */
  void end();
}
