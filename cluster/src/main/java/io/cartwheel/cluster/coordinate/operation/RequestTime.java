package io.cartwheel.cluster.coordinate.operation;

import io.cartwheel.cluster.shard.LocalRows;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.Shard;

/**
 * The time by which a coordinator waits for peers, and for its own disk. See {@link
 * PauseAwareClock} for when it runs more slowly than the machine's. On the shard's loop only.
 */
public final class RequestTime {
  /** In a busy cluster a request may take up to this many request timeouts. */
  private static final int BUSY_TIMEOUTS = 8;

  /** Peers usually answer within the replica timeout divided by this. */
  private static final int USUAL_SHARE = 3;

  private final Shard shard;
  private final LocalRows rows;
  private final CoordinatorSettings settings;
  private final PauseAwareClock pauseAwareClock;

  RequestTime(Shard shard, LocalRows rows, CoordinatorSettings settings) {
    this.shard = shard;
    this.rows = rows;
    this.settings = settings;
    this.pauseAwareClock = new PauseAwareClock(settings.replicaTimeoutNanos() / USUAL_SHARE);
    shard.calls().listen(pauseAwareClock::onAnswered);
  }

  /** The time for all timeouts of requests. */
  public long nanos() {
    return nanosAt(machineNanos());
  }

  /** The same for a reading of {@link #machineNanos} that has been taken in this turn. */
  public long nanosAt(long machineNanos) {
    return pauseAwareClock.at(machineNanos, shard.ring().isWhole());
  }

  /** When the loop began what it is doing, by the machine's clock: to measure how long it takes. */
  public long machineNanos() {
    return shard.nanos();
  }

  /** The time that decides whether a write is too late; it goes on while the loop is held up. */
  public long exactMachineNanos() {
    return shard.clock().monotonicNanos();
  }

  /** As {@link Shard#readClockAgain}. */
  public void readAgain() {
    shard.readClockAgain();
  }

  boolean isWatched() {
    return pauseAwareClock.isWatched();
  }

  /** Says whether it is read every {@link PauseAwareClock#WATCH_MILLIS} from now on. */
  void watch(boolean yes) {
    if (yes) {
      nanos();
    }
    pauseAwareClock.watch(yes);
  }

  /**
   * The next deadline of a request that has reached its last one. While no peer has failed, the
   * request gets more time again and again, up to a limit: a silent peer is then only busy, and
   * will answer. It gets none while this node's own engine has taken no writes for long, because
   * waiting would not help.
   *
   * @param begunMachineNanos when the request began
   * @return the same deadline if the request should be given up
   */
  public long deadlineAfter(long deadlineNanos, long begunMachineNanos) {
    return deadlineAfter(deadlineNanos, begunMachineNanos, 1, false);
  }

  /**
   * The same, for a request with a quorum of its own.
   *
   * @param neededNodes size of the quorum; waiting does not help if fewer nodes are reachable
   * @param mayAwaitDisk whether it also gets more time while this node's own disk is slow
   */
  public long deadlineAfter(
      long deadlineNanos, long begunMachineNanos, int neededNodes, boolean mayAwaitDisk) {
    Ring ring = shard.ring();
    boolean willPeersAnswer =
        ring.isWhole() || (neededNodes <= 1 + ring.reachable().size() && ring.isHealthy());
    long tookNanos = machineNanos() - begunMachineNanos;
    boolean isBusy =
        (willPeersAnswer || (mayAwaitDisk && rows.isDiskSlow()))
            && !rows.isStalledForLong()
            && tookNanos < BUSY_TIMEOUTS * settings.requestTimeoutNanos();
    if (!isBusy) {
      return deadlineNanos;
    }
    // Nobody may have looked for longer than that.
    long missed = Math.max(0, nanos() - deadlineNanos) / settings.requestTimeoutNanos();
    return deadlineNanos + (missed + 1) * settings.requestTimeoutNanos();
  }

  /** How long a request that began then has waited. */
  public long waitedMillis(long begunMachineNanos) {
    return (machineNanos() - begunMachineNanos) / CoordinatorSettings.NANOS_PER_MILLI;
  }
}
