package io.cartwheel.cluster.replica.rows.commit;

import io.cartwheel.cluster.environment.Backoff;

/**
 * How long a shard's commit has waited for an engine that takes no writes, when to try it again,
 * and whether it is time to refuse new work. Time is an argument, in nanoseconds of a clock that
 * never goes back. Pure.
 *
 * <p>An engine that only slows writers down takes the batch a few milliseconds later. Those are
 * spent waiting, because a client would rather wait than be refused. Only as much comes in
 * meanwhile as the sockets bring in that time; after that, nothing more is taken.
 */
public final class WriteStall {
  /** Shorter stalls are not worth a refusal. */
  static final long GRACE_NANOS = 25_000_000;

  /** An engine that is only busy gets on sooner. */
  private static final long LONG_NANOS = 3_000_000_000L;

  private static final long FIRST_RETRY_MILLIS = 1;
  private static final long MAX_RETRY_MILLIS = 50;

  /** To find out whether others still come first takes next to nothing. */
  private static final long QUEUED_RETRY_MILLIS = 5;

  private final Backoff backoff = new Backoff(FIRST_RETRY_MILLIS, MAX_RETRY_MILLIS);
  private volatile boolean waiting;
  private boolean refuses;
  private volatile long sinceNanos;

  /**
   * The engine did not take the batch.
   *
   * @return after how many milliseconds to try again
   */
  long onRefused(long nowNanos) {
    begin(nowNanos);
    return backoff.nextMillis();
  }

  /**
   * The engine was not asked, since others have waited for longer.
   *
   * @return after how many milliseconds to try again
   */
  public long onQueued(long nowNanos) {
    begin(nowNanos);
    return QUEUED_RETRY_MILLIS;
  }

  private void begin(long nowNanos) {
    if (!waiting) {
      // In this order, for isLong on another thread.
      sinceNanos = nowNanos;
      waiting = true;
      backoff.reset();
    }
  }

  /** The engine has taken the batch. */
  void onTaken() {
    if (waiting) {
      waiting = false;
      refuses = false;
    }
  }

  /**
   * Whether the wait has just become too long.
   *
   * @return true once in each stall
   */
  boolean becomesLong(long nowNanos) {
    boolean becomes = waiting && !refuses && nowNanos - sinceNanos >= GRACE_NANOS;
    refuses |= becomes;
    return becomes;
  }

  /** Whether to refuse new work. */
  boolean refuses() {
    return refuses;
  }

  /**
   * Whether it has lasted for longer than anybody should wait for its end; from any thread.
   *
   * @param progressNanos when the engine last got on, with whatever shard's rows: while it does,
   *     this one's turn will come
   */
  public boolean isLong(long nowNanos, long progressNanos) {
    return waitedNanos(nowNanos) >= LONG_NANOS && nowNanos - progressNanos >= LONG_NANOS;
  }

  /** How long the commit has waited. */
  long waitedNanos(long nowNanos) {
    return waiting ? nowNanos - sinceNanos : 0;
  }
}
