package io.cartwheel.resp.server.flow;

/**
 * How far ahead of one client this node works, and how busy all clients of a loop may keep it. How
 * much of its memory they may take is a setting: see {@link ClientBudget}.
 *
 * @param pendingCommands how many commands of a connection may have no reply on its way yet; at the
 *     limit no more are parsed
 * @param pendingBytes how large these commands may be together; past it no more are parsed
 * @param untakenBytes how much of its replies a client may leave untaken; past it no more of its
 *     commands are parsed until less is left
 * @param aheadBytes as {@code untakenBytes}, if single replies are large: as many of them as fit
 *     are gathered while others leave
 * @param window how many commands of all connections of a loop are carried out at once; the others
 *     wait
 * @param stallMillis if none of those has ended for so long, they stop counting; 0 for never
 */
public record ServerLimits(
    int pendingCommands,
    long pendingBytes,
    long untakenBytes,
    long aheadBytes,
    ConcurrencyLimiter.Limits window,
    long stallMillis) {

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
    return new ServerLimits(256, 16 << 20, 256 << 10, 4 << 20, window, stallMillis);
  }
}
