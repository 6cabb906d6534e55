package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.ring.Consistency;
import java.lang.reflect.Field;
import java.util.concurrent.TimeUnit;

/**
 * The timeouts after which a node forgets something, or gives it up. They are read from the
 * product, so that the outages of a {@link MachineRun} keep outlasting them.
 */
enum Timeout {
  /** A node that wakes drops the commands of closed connections. */
  PAUSE(constant("resp.server.flow.PauseDetector", "PAUSE_NANOS")),
  /** A silent peer counts as failed. */
  HEARTBEAT(heartbeats(1)),
  /** Fallbacks take over from a silent owner of transactional keys. */
  STALL(Consistency.MAX_STALL_MILLIS),
  /** A gateway loses its lease. */
  LEASE(heartbeats(constant("cluster.membership.lease.GrantedLeases", "LEASE_TIMEOUTS"))),
  /** A silent link is closed. */
  LINK(heartbeats(constant("cluster.membership.health.Reachability", "RECONNECT_TIMEOUTS"))),
  /** An expired value is removed from its row. */
  EXPIRED_VALUE(TestSettings.LIMITS.clockToleranceMillis()),
  /** An owner breaks a lock, having waited for the executor and then for the witnesses. */
  LOCK(2 * constant("cluster.coordinate.transaction.lock.LockRecovery", "MIN_PATIENCE_NANOS")),
  /** A witness deletes a stored fence. */
  FENCE(constant("cluster.coordinate.transaction.commit.Fences", "BRIEF_MILLIS")),
  /** A node that is cut off stops sending its clients away. */
  SHEDDING(constant("resp.server.control.Shedding", "SHEDDING_SECONDS")),
  /** A node that is cut off stops failing its publishers. */
  RECENT_CUT(constant("cluster.bus.route.Routes", "RECENT_CUT_NANOS")),
  /** A member forgets a gateway's lease. */
  GATEWAY(constant("cluster.membership.lease.GrantedLeases", "FORGET_NANOS")),
  /** A member forgets its streams to a gateway, and the messages that the gateway has missed. */
  ROUTE(constant("cluster.bus.route.RouteMonitor", "FORGET_MILLIS")),
  /** A command stops waiting for a lock. */
  LOCK_WAIT(constant("cluster.coordinate.operation.Deadline$Time", "MAX_WAIT_MILLIS")),
  /** A coordinator forgets the messages of a write, which the client's node has not claimed. */
  RECEIPT(constant("cluster.bus.order.Receipts", "UNCLAIMED_MILLIS")),
  /** A lender drops the snapshot of a key, at the second sweep. */
  SNAPSHOT(2 * constant("cluster.replica.elements.Snapshots", "IDLE_MILLIS")),
  /** Hints are dropped, at the first pass after their maximum age. */
  HINT(MachineRun.HINT_AGE_MILLIS + constant("cluster.handoff.HandoffShard", "AGING_MILLIS"));

  final long millis;

  Timeout(long millis) {
    this.millis = millis;
  }

  private static long heartbeats(long timeouts) {
    return timeouts * TestSettings.TIMEOUTS.heartbeatTimeout();
  }

  /** The value of a private constant; in milliseconds if its name ends in a unit of time. */
  private static long constant(String className, String name) {
    try {
      Field field = Class.forName("io.cartwheel." + className).getDeclaredField(name);
      field.setAccessible(true);
      long value = field.getLong(null);
      if (name.endsWith("_NANOS")) {
        return TimeUnit.NANOSECONDS.toMillis(value);
      }
      return name.endsWith("_SECONDS") ? TimeUnit.SECONDS.toMillis(value) : value;
    } catch (ReflectiveOperationException moved) {
      throw new LinkageError(className + " has no constant " + name, moved);
    }
  }
}
