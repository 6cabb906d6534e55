package io.cartwheel.cluster.coordinate.operation;

import io.cartwheel.cluster.environment.Backoff;
import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.version.BlockLayout;
import java.util.function.Supplier;

/**
 * The settings of a coordinator. Times are in milliseconds.
 *
 * @param requestTimeoutMillis every request is answered within this time
 * @param attemptTimeoutMillis a coordinator refuses an attempt at a write after this time
 * @param replicaTimeoutMillis a replica that is silent for longer is replaced by the next
 * @param rows the present limits of rows, which can change at a gateway
 * @param limits of the queues and maps
 * @param blocks how edited strings are stored
 */
public record CoordinatorSettings(
    long requestTimeoutMillis,
    long attemptTimeoutMillis,
    long replicaTimeoutMillis,
    Supplier<RowLimits> rows,
    Limits limits,
    BlockLayout blocks) {

  public static final long NANOS_PER_MILLI = 1_000_000;

  /** A coordinator answers a twentieth of the timeout before the node waiting for it gives up. */
  private static final int ANSWER_EARLY = 20;

  private static final int MAX_RESEND_FACTOR = 8;
  private static final int RETRIES_PER_TIMEOUT = 8;
  private static final int LOCK_POLLS_PER_TIMEOUT = 5;

  /** More than a message takes besides its rows. */
  private static final int MESSAGE_HEADER_BYTES = 4 << 10;

  /** Up to this size, all messages are equally quick. */
  private static final int SMALL_BYTES = 64 << 10;

  /**
   * What a shared network and disk can manage at the very least: a megabyte in a tenth of a second.
   */
  private static final int BYTES_PER_MILLI = 10_000;

  public CoordinatorSettings {
    if (requestTimeoutMillis < 1 || replicaTimeoutMillis < 1 || rows.get().siblingLimit() < 1) {
      throw new IllegalArgumentException("timeouts and limits must be 1 or more");
    }
    if (attemptTimeoutMillis < 1 || attemptTimeoutMillis * 2 >= requestTimeoutMillis) {
      throw new IllegalArgumentException(
          "attempt timeout "
              + attemptTimeoutMillis
              + " ms must be below half of the request timeout "
              + requestTimeoutMillis);
    }
  }

  /**
   * How much longer than a small message a long one may take to reach its receiver and the disk
   * there. Timeouts grow by this much. Otherwise a long message would be sent again while it is
   * still on its way, and take twice as long.
   */
  public static long transferMillis(long bytes) {
    return bytes <= SMALL_BYTES ? 0 : bytes / BYTES_PER_MILLI;
  }

  public int siblingLimit() {
    return rows.get().siblingLimit();
  }

  public long rowLimitBytes() {
    return rows.get().rowLimitBytes();
  }

  public long clockToleranceMillis() {
    return rows.get().clockToleranceMillis();
  }

  public long maxRowAgeMillis() {
    return rows.get().maxRowAgeMillis();
  }

  public long requestTimeoutNanos() {
    return requestTimeoutMillis * NANOS_PER_MILLI;
  }

  public long replicaTimeoutNanos() {
    return replicaTimeoutMillis * NANOS_PER_MILLI;
  }

  public long attemptTimeoutNanos() {
    return attemptTimeoutMillis * NANOS_PER_MILLI;
  }

  /** No attempt at a write may be executed later than this after it was sent. */
  public long longestAttemptMillis() {
    return Math.max(
        RequestTime.BUSY_TIMEOUTS * requestTimeoutMillis, requestTimeoutMillis(rowLimitBytes()));
  }

  /** When to send so many bytes again. More messages do not help a busy node, so it backs off. */
  public long resendNanos(long bytes, int timesResent) {
    long firstNanos = replicaTimeoutNanos(bytes);
    return Backoff.doubled(firstNanos, timesResent, MAX_RESEND_FACTOR * firstNanos);
  }

  /** The timeout of a replica that is sent this many bytes. */
  public long replicaTimeoutNanos(long bytes) {
    return replicaTimeoutNanos() + transferMillis(bytes) * NANOS_PER_MILLI;
  }

  /** The pause before what was refused as busy, or found the send queue full, is tried again. */
  public long retryPauseNanos() {
    return replicaTimeoutNanos() / RETRIES_PER_TIMEOUT;
  }

  /**
   * How long a request waits at a lock before it is sent back: well before anybody seems silent.
   */
  public long lockPollMillis() {
    return Math.max(1, replicaTimeoutMillis / LOCK_POLLS_PER_TIMEOUT);
  }

  /** How long the rows of one write may be together: a message holds two of the longest rows. */
  public long writeLimitBytes() {
    return Math.max(rowLimitBytes(), 2 * rowLimitBytes() - MESSAGE_HEADER_BYTES);
  }

  /** How long before its deadline a coordinator answers. */
  public long earlyNanos() {
    return requestTimeoutNanos() / ANSWER_EARLY;
  }

  /**
   * The timeout of one attempt at a write: its value travels to the coordinator, and on from there.
   */
  public long attemptTimeoutMillis(long valueBytes) {
    return attemptTimeoutMillis + 2 * transferMillis(valueBytes);
  }

  /** The timeout of a write with such a value: enough for two attempts. */
  public long requestTimeoutMillis(long valueBytes) {
    return requestTimeoutMillis + 4 * transferMillis(valueBytes);
  }

  /**
   * The limits that follow from the cluster-wide settings.
   *
   * @param siblingLimit how many live siblings a key may have; a write that would exceed it is
   *     refused
   * @param rowLimitBytes a write that would make a row of several siblings longer than this is
   *     refused. At most half of what a message may carry, so that the rows of two coordinators
   *     still fit into one when merged
   * @param clockToleranceMillis the nodes agree on the time to within this
   * @param maxRowAgeMillis what was read from peers longer ago than this is not stored: it may hold
   *     a value that has since been deleted, and whose tombstone has been reaped
   */
  public record RowLimits(
      int siblingLimit, long rowLimitBytes, long clockToleranceMillis, long maxRowAgeMillis) {}

  /**
   * The limits of one shard; requests beyond them are refused as busy. Nodes take no more from
   * their clients than can be answered in time, so a cluster that is merely busy stays below them.
   *
   * @param requestsInFlight client requests and peers' writes under way
   * @param writesPerKey writes of one key that wait for their turn
   * @param lingeringWrites answered writes that still wait for their last owners; beyond this,
   *     those owners are left to repair
   * @param budgets for their bytes
   */
  public record Limits(
      int requestsInFlight, int writesPerKey, int lingeringWrites, Budgets budgets) {
    /**
     * The most that dozens of client loops have under way at once, even if all of it is for one
     * key.
     */
    public static final Limits DEFAULTS = new Limits(65_536, 65_536, 16_384);

    /** Without a bound on bytes. */
    public Limits(int requestsInFlight, int writesPerKey, int lingeringWrites) {
      this(
          requestsInFlight,
          writesPerKey,
          lingeringWrites,
          new Budgets(
              ByteBudget.unlimited(),
              ByteBudget.unlimited(),
              ByteBudget.unlimited(),
              ByteBudget.unlimited(),
              ByteBudget.unlimited()));
    }

    /** The same limits with these rooms. */
    public Limits with(Budgets others) {
      return new Limits(requestsInFlight, writesPerKey, lingeringWrites, others);
    }
  }

  /**
   * Byte budgets, shared by all shards.
   *
   * @param writes that wait to be stamped or stored; when full, writes are refused as busy
   * @param lingering answered writes; when full, their last owners are left to repair
   * @param answers kept for duplicated messages; when full, a duplicate is told that its write may
   *     have taken effect
   * @param replies to peers' writes until they are sent; when full, writes are refused as busy and
   *     not executed
   * @param reads values held until enough replicas have answered; when full, values are dropped and
   *     read again at the end
   */
  public record Budgets(
      ByteBudget writes,
      ByteBudget lingering,
      ByteBudget answers,
      ByteBudget replies,
      ByteBudget reads) {}
}
