package io.cartwheel.cluster.eviction;

import com.codahale.metrics.Counter;
import org.jspecify.annotations.NullMarked;

/**
 * What the clients of a node do with one cache keyspace, for as long as the same keys belong to it.
 * A gateway has no more of a cache than this. On the home shard's loop, except for the final
 * fields, and where noted.
 */
@NullMarked
class CacheUse {
  final String path;
  final UseCounts counts;
  final Ghosts ghosts = new Ghosts();
  final Counter hits = new Counter();
  final Counter misses = new Counter();

  /** Whether writers are delayed; read by all threads. */
  volatile boolean isOverfull;

  /** Until when, by the monotonic clock, a peer has asked to delay them. */
  long overfullElsewhereNanos = Long.MIN_VALUE;

  private volatile long limitBytes;

  CacheUse(String path, UseCounts counts) {
    this.path = path;
    this.counts = counts;
  }

  void configure(long maxBytes, int n) {
    limitBytes = maxBytes;
  }

  /** The cache's {@code max-size}, which any thread may read. */
  final long limitBytes() {
    return limitBytes;
  }

  /** How much live data of the cache this node holds; from any thread. */
  long storedBytes() {
    return 0;
  }

  /** The excess that this node has not yet evicted, as a share of the limit. */
  double measureOverrun() {
    return 0;
  }
}
