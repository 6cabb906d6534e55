package io.cartwheel.cluster.coordinate.operation;

/**
 * The time by which a shard waits for others. Silence is no sign of a fault in two cases, and own
 * time makes the shard more patient by as much:
 *
 * <ul>
 *   <li>The shard's own loop was held up, by garbage collection or by an overloaded machine: a loop
 *       that did not run has heard nobody. Own time stands still meanwhile.
 *   <li>Even the quicker of the peers' answers take long, though no peer is missing: everybody is
 *       busy. Own time then runs more slowly. What a single peer does changes little.
 * </ul>
 *
 * <p>While it is watched, a running loop reads it regularly. If two readings are further apart, the
 * loop was held up for the rest. The first quartile of the answer times is tracked in small steps,
 * up by one part and down by three (as in "Frugal Streaming for Estimating Quantiles", Ma,
 * Muthukrishnan and Sandler 2013).
 *
 * <p>For patience only. Whether a write may still take effect is decided by a clock that never
 * stands still, because other nodes go by it. Pure; a reading never goes back.
 */
final class PauseAwareClock {
  /** Time between two readings when the watch is punctual. */
  static final long WATCH_MILLIS = 5;

  /** The longest step that counts in full: a watch is a little late on any machine. */
  static final long GREATEST_STEP_NANOS = 2 * WATCH_MILLIS * 1_000_000;

  /** Own time never runs slower than by this factor, however long answers take. */
  static final int MAX_PATIENCE = 4;

  /** After a longer gap, what peers have sent meanwhile may still lie unread in the sockets. */
  private static final long PAUSE_NANOS = 5 * GREATEST_STEP_NANOS;

  private static final double UP = 1.04;
  private static final double DOWN = 1 / (UP * UP * UP);
  private static final double LEAST_QUICK_NANOS = 10_000;

  private final long usualNanos;
  private double quickNanos;
  private boolean watched;
  private boolean hasBeenRead;
  private long latestNanos;
  private long ownNanos;
  private long resumedNanos = Long.MIN_VALUE;

  /**
   * @param usualNanos the most that the quicker answers take, unless everybody is busy
   */
  PauseAwareClock(long usualNanos) {
    this.usualNanos = usualNanos;
    // Nothing is known yet; from here, a few slow answers are enough to slow down.
    this.quickNanos = usualNanos;
  }

  /**
   * Own time at this reading of the machine's monotonic clock; for one that is older than another
   * that it was given, as at that one.
   *
   * @param isWhole whether no peer is missing
   */
  long at(long machineNanos, boolean isWhole) {
    long step = machineNanos - latestNanos;
    if (step < 0 && hasBeenRead) {
      return ownNanos;
    }
    hasBeenRead = true;
    long counted = watched ? Math.min(step, GREATEST_STEP_NANOS) : step;
    resumedNanos = watched && step > PAUSE_NANOS ? machineNanos : resumedNanos;
    boolean slows = isWhole && quickNanos > usualNanos;
    ownNanos += slows ? (long) (counted / patience()) : counted;
    latestNanos = machineNanos;
    return ownNanos;
  }

  /** When the loop last went on after a pause, by the machine's clock. */
  long resumedNanos() {
    return resumedNanos;
  }

  /** How many times slower than the machine's clock own time runs, 1 or more. */
  double patience() {
    return Math.max(1, quickNanos / usualNanos);
  }

  /** A peer took this long to answer, by the machine's clock. */
  void onAnswered(long tookNanos) {
    double next = quickNanos * (tookNanos > quickNanos ? UP : DOWN);
    quickNanos = Math.max(LEAST_QUICK_NANOS, Math.min(MAX_PATIENCE * (double) usualNanos, next));
  }

  boolean isWatched() {
    return watched;
  }

  /** Says whether there will be a reading every {@link #WATCH_MILLIS} from the latest one on. */
  void watch(boolean yes) {
    watched = yes;
  }
}
