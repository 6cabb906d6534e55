package io.cartwheel.cluster.memory;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.environment.Footprint;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Gives the caches the part of a node's total that the budgets do not use. Requests take from a
 * headroom, which the caches then restore on their event loops. Safe for use by all threads.
 */
public final class CacheMemory {
  /** The caches, of which each shard has one. */
  public enum Kind {
    /** Whole rows. */
    ROWS,
    /** The versions of evicted rows; a hash table that cannot shrink. */
    VERSIONS,
    /** The indexes of collections. */
    INDEXES
  }

  /** One part in this many of the total is headroom; ordinary load may take another such part. */
  private static final int HEADROOM_SHARE = 8;

  /** However short memory is, the caches keep one part in this many of the total. */
  private static final int MIN_SHARE = 32;

  private record Cache(Kind kind, CacheStats stats) {}

  private record Shrinker(EventLoop loop, BooleanSupplier step, AtomicBoolean isScheduled) {
    void schedule() {
      if (isScheduled.compareAndSet(false, true)) {
        loop.execute(this::run);
      }
    }

    private void run() {
      if (step.getAsBoolean()) {
        // A timer, unlike a task, lets the loop read its sockets first.
        loop.schedule(1, this::run);
      } else {
        isScheduled.set(false);
      }
    }
  }

  private final long totalBytes;
  private final long rowGrowthBytes;
  private final LongSupplier budgetBytes;
  private final Footprint footprint;
  private volatile List<Cache> caches = List.of();
  private volatile List<Shrinker> shrinkers = List.of();

  CacheMemory(long totalBytes, long rowGrowthBytes, LongSupplier budgetBytes, Footprint footprint) {
    this.footprint = footprint;
    this.totalBytes = totalBytes;
    this.rowGrowthBytes = rowGrowthBytes;
    this.budgetBytes = budgetBytes;
  }

  public synchronized void register(Kind kind, CacheStats stats) {
    caches = Stream.concat(caches.stream(), Stream.of(new Cache(kind, stats))).toList();
  }

  /**
   * Adds a shard.
   *
   * @param shrink evicts a bounded amount beyond the limits, and returns whether there may be more
   */
  public synchronized void addShard(EventLoop loop, BooleanSupplier shrink) {
    Shrinker added = new Shrinker(loop, shrink, new AtomicBoolean());
    shrinkers = Stream.concat(shrinkers.stream(), Stream.of(added)).toList();
  }

  /** How far the row caches together may outgrow their configured size. */
  public long rowGrowthBytes() {
    return rowGrowthBytes;
  }

  /** What one shard's rows and indexes may take together now. */
  public long shardLimitBytes() {
    return limitBytes() / Math.max(1, shrinkers.size());
  }

  /** What an array of this length takes on the heap. */
  public long footprintOf(long arrayBytes) {
    return footprint.ofArray().applyAsLong(arrayBytes);
  }

  /** What the rows and indexes of all shards may take together now. */
  public long limitBytes() {
    long headroomBytes = totalBytes / HEADROOM_SHARE;
    long requestBytes = headroomBytes + Math.max(headroomBytes, budgetBytes.getAsLong());
    return Math.max(totalBytes / MIN_SHARE, totalBytes - fixedBytes() - requestBytes);
  }

  /** Whether a burst has used up the headroom, and the row caches are yet to shrink. */
  boolean isOverdue() {
    return sum(Kind.ROWS, CacheStats::sizeBytes) > limitBytes() + totalBytes / HEADROOM_SHARE;
  }

  /** What cannot be reclaimed. */
  long fixedBytes() {
    return sum(Kind.VERSIONS, CacheStats::sizeBytes);
  }

  /** Has the shards shrink their caches, if these exceed their limit. */
  public void reclaim() {
    if (sum(Kind.ROWS, CacheStats::sizeBytes) + sum(Kind.INDEXES, CacheStats::sizeBytes)
        > limitBytes()) {
      shrinkAll();
    }
  }

  /** Has each shard shrink its caches to their own limits. */
  public void shrinkAll() {
    shrinkers.forEach(Shrinker::schedule);
  }

  long sum(Kind kind, ToLongFunction<CacheStats> figure) {
    long sum = 0;
    for (Cache cache : caches) {
      sum += cache.kind == kind ? figure.applyAsLong(cache.stats) : 0;
    }
    return sum;
  }
}
