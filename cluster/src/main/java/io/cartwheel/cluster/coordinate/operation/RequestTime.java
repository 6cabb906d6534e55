package io.cartwheel.cluster.coordinate.operation;

import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.LocalRows;
import io.cartwheel.cluster.shard.PeerHealth;
import io.cartwheel.cluster.shard.Shard;

/**
 * The time by which a coordinator waits for peers, and for its own disk. See {@link
 * PauseAwareClock} for when it runs more slowly than the machine's. On the shard's loop only.
 */
public final class RequestTime implements Deadline.Time {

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
  @Override
  public long nanos() {
    return nanosAt(machineNanos());
  }

  /** The same for a reading of {@link #machineNanos} that has been taken in this turn. */
  @Override
  public long nanosAt(long machineNanos) {
    return pauseAwareClock.at(machineNanos, shard.health().isWhole());
  }

  /** When the loop began what it is doing, by the machine's clock: to measure how long it takes. */
  @Override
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

  /** A deadline that starts now. */
  public Deadline deadlineIn(long timeoutNanos) {
    return new Deadline(this, timeoutNanos);
  }

  /** A deadline one request timeout from now. */
  public Deadline deadline() {
    return deadlineIn(settings.requestTimeoutNanos());
  }

  /** Whether a wait that began then has lasted so many request timeouts. */
  @Override
  public boolean isOutOfPatience(long begunMachineNanos, int timeouts) {
    return machineNanos() - begunMachineNanos >= timeouts * settings.requestTimeoutNanos();
  }

  /**
   * Whether a node that has not answered is only busy: no member has failed, and something has come
   * from this one within an attempt timeout. A node that is paused or cut off fails this test well
   * before it counts as unreachable.
   */
  public boolean isBusy(NodeName node) {
    long silentNanos = node.equals(shard.self()) ? 0 : shard.health().silentNanos(node);
    long limitNanos = (long) (settings.attemptTimeoutNanos() * pauseAwareClock.patience());
    boolean wasDeaf = pauseAwareClock.resumedNanos() > machineNanos() - limitNanos;
    return (silentNanos < limitNanos || (wasDeaf && silentNanos != Long.MAX_VALUE))
        && shard.health().isReachable(node)
        && shard.health().isHealthy();
  }

  /**
   * The one rule for extending deadlines. While no peer has failed, a request that has reached its
   * deadline gets more time: a silent peer is then only busy, and will answer. It gets none while
   * this node's own engine has taken no writes for long, because waiting would not help.
   *
   * @param neededNodes size of the quorum; waiting does not help if fewer nodes are reachable
   * @param mayAwaitDisk whether it also gets more time while this node's own disk is slow
   */
  @Override
  public boolean grantsMoreTime(long begunMachineNanos, int neededNodes, boolean mayAwaitDisk) {
    PeerHealth health = shard.health();
    boolean willPeersAnswer =
        health.isWhole() || (neededNodes <= 1 + health.reachable().size() && health.isHealthy());
    return (willPeersAnswer || (mayAwaitDisk && rows.isDiskSlow()))
        && !rows.isStalledForLong()
        && !isOutOfPatience(begunMachineNanos, BUSY_TIMEOUTS);
  }

  /** Moves a deadline that has passed into the future, by steps of at most a request timeout. */
  @Override
  public long extended(long deadlineNanos, long timeoutNanos) {
    long stepNanos =
        Math.min(
            Math.max(timeoutNanos, settings.replicaTimeoutNanos()), settings.requestTimeoutNanos());
    return deadlineNanos + ((nanos() - deadlineNanos) / stepNanos + 1) * stepNanos;
  }

  /** Whether a request that began then may go on waiting for a lock. */
  public boolean mayAwaitLock(long begunMachineNanos) {
    return waitedMillis(begunMachineNanos) < MAX_WAIT_MILLIS;
  }

  /** How long a request that began then has waited. */
  @Override
  public long waitedMillis(long begunMachineNanos) {
    return (machineNanos() - begunMachineNanos) / CoordinatorSettings.NANOS_PER_MILLI;
  }
}
