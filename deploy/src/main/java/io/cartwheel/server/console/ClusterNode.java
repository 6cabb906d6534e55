package io.cartwheel.server.console;

import io.cartwheel.cluster.state.Condition;
import io.cartwheel.cluster.state.NodeState;
import io.cartwheel.server.console.Reports.NodeStatus;
import org.jspecify.annotations.Nullable;

/**
 * One node as the console shows it. Its load is what it last said in a heartbeat.
 *
 * @param role {@code member}, {@code leaving}, or {@code waiting} to be joined
 * @param partitions of which it owns a copy
 * @param status null if it has not answered
 */
record ClusterNode(
    String name,
    String rack,
    String role,
    boolean reachable,
    boolean diskLow,
    int partitions,
    long keys,
    long bytes,
    long requestsPerSecond,
    @Nullable NodeStatus status,
    @Nullable NodeBadge badge) {

  static final String WAITING = "waiting";

  boolean isMember() {
    return !role.equals(WAITING);
  }

  NodeState state() {
    return stateOf(status, diskLow);
  }

  /** A heartbeat tells of a low disk also if the node gives no report. */
  static NodeState stateOf(@Nullable NodeStatus status, boolean diskLow) {
    NodeState reported = status == null ? NodeState.OK : status.state();
    return diskLow && !reported.has(Condition.DISK_LOW)
        ? reported.with(Condition.DISK_LOW, "is " + Condition.DISK_LOW.summary())
        : reported;
  }
}
