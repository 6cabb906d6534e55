package io.cartwheel.resp.server.flow;

import io.cartwheel.cluster.threshold.Thresholds;

/**
 * How far ahead of one client this node works, and how busy all clients of a loop may keep it. How
 * much of its memory they may take is a setting: see {@link ClientBudget}.
 *
 * @param thresholds the sizes at which a session holds back, or takes another path
 * @param window how many commands of all connections of a loop are carried out at once; the others
 *     wait
 * @param stallMillis if none of those has ended for so long, they stop counting; 0 for never
 */
public record ServerLimits(
    Thresholds<SessionThreshold> thresholds, ConcurrencyLimiter.Limits window, long stallMillis) {

  /** Enough to share what a turn of a loop costs. */
  private static final int LEAST_UNDER_WAY = 16;

  /** What a loop has under way when it does 20,000 commands a second at 50 ms each. */
  private static final int MAX_UNDER_WAY = 1024;

  /**
   * A command may take one part in this many of the request timeout, on average: see {@link
   * ConcurrencyLimiter}.
   */
  private static final int LEAST_TARGET = 20;

  private static final int MAX_TARGET = 4;

  /** A full window counts as stalled after one part in this many of the request timeout. */
  private static final int STALL = 10;

  private static final long NANOS_PER_MILLI = 1_000_000;

  /**
   * The usual limits.
   *
   * @param requestTimeoutMillis after which a command that has begun fails
   */
  public static ServerLimits of(long requestTimeoutMillis) {
    long timeoutNanos = requestTimeoutMillis * NANOS_PER_MILLI;
    return with(
        new ConcurrencyLimiter.Limits(
            LEAST_UNDER_WAY, MAX_UNDER_WAY, timeoutNanos / LEAST_TARGET, timeoutNanos / MAX_TARGET),
        Math.max(1, requestTimeoutMillis / STALL));
  }

  /** The usual limits, with this window. */
  public static ServerLimits with(ConcurrencyLimiter.Limits window, long stallMillis) {
    return new ServerLimits(SessionThreshold.STANDARD, window, stallMillis);
  }

  public ServerLimits withThresholds(Thresholds<SessionThreshold> others) {
    return new ServerLimits(others, window, stallMillis);
  }
}
