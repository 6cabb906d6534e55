package io.cartwheel.cluster.coordinate.operation;

/**
 * When an operation gives up. In a healthy cluster it is extended as {@link RequestTime} allows, so
 * that load causes waiting and no errors. On the shard's loop only.
 */
public final class Deadline {
  /** The clocks, and the rule for extensions; {@link RequestTime} describes them. */
  interface Time {
    /** A healthy cluster that shows no progress gets this many request timeouts. */
    int BUSY_TIMEOUTS = 8;

    /** No request waits longer for a lock. */
    long MAX_WAIT_MILLIS = 60_000;

    long machineNanos();

    long nanosAt(long machineNanos);

    long nanos();

    long waitedMillis(long begunMachineNanos);

    boolean isOutOfPatience(long begunMachineNanos, int timeouts);

    boolean grantsMoreTime(long begunMachineNanos, int neededNodes, boolean mayAwaitDisk);

    long extended(long deadlineNanos, long timeoutNanos);
  }

  private final Time time;
  private final long timeoutNanos;
  private final long begunMachineNanos;
  private long restartedMachineNanos;
  private long dueNanos;
  private boolean isExtended;

  Deadline(Time time, long timeoutNanos) {
    this.time = time;
    this.timeoutNanos = timeoutNanos;
    this.begunMachineNanos = time.machineNanos();
    restart();
  }

  /** The operation has made progress, and gets its whole timeout again. */
  public void restart() {
    restartedMachineNanos = time.machineNanos();
    dueNanos = time.nanosAt(restartedMachineNanos) + timeoutNanos;
    isExtended = false;
  }

  /** Waiting for a lock is no sign of a fault. Returns false if it has lasted too long. */
  public boolean restartAfterLock() {
    restart();
    return waitedMillis() < Time.MAX_WAIT_MILLIS;
  }

  /** Leaves the operation at least this much time from now. */
  public void allow(long nanos) {
    dueNanos = Math.max(dueNanos, time.nanos() + nanos);
  }

  /** Whether the operation must give up; extends the deadline instead if it may. */
  public boolean hasPassed() {
    return hasPassed(1, false);
  }

  /** The same, with the arguments of {@link RequestTime#grantsMoreTime}. */
  public boolean hasPassed(int neededNodes, boolean mayAwaitDisk) {
    if (leftNanos() > 0) {
      return false;
    }
    if (!time.grantsMoreTime(restartedMachineNanos, neededNodes, mayAwaitDisk)) {
      return true;
    }
    dueNanos = time.extended(dueNanos, timeoutNanos);
    isExtended = true;
    return false;
  }

  /** Whether a healthy cluster would still be given more time. */
  public boolean isExtensible() {
    return !time.isOutOfPatience(restartedMachineNanos, Time.BUSY_TIMEOUTS);
  }

  /** Whether it has been extended: no node has failed then, and all are busy. */
  public boolean isExtended() {
    return isExtended;
  }

  /** Until it is due, without any further extension. */
  public long leftNanos() {
    return dueNanos - time.nanos();
  }

  public long begunMachineNanos() {
    return begunMachineNanos;
  }

  public long waitedMillis() {
    return time.waitedMillis(begunMachineNanos);
  }
}
