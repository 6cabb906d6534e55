package io.cartwheel.server.console;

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
    @Nullable NodeStatus status) {

  static final String WAITING = "waiting";

  boolean isMember() {
    return !role.equals(WAITING);
  }
}
