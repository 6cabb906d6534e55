package io.cartwheel.server.console;

import io.cartwheel.cluster.state.NodeState;
import io.cartwheel.cluster.state.Severity;
import io.cartwheel.server.console.Reports.GatewayStatus;
import io.cartwheel.server.console.Reports.NodeStatus;
import io.cartwheel.server.console.Reports.StatusReport;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One gateway as the console shows it: one that holds a lease, or one that is lost.
 *
 * @param address the IP address of its machine, with its port for clients
 * @param status null unless it has answered
 * @param problem null if it serves all requests
 * @param lostMillis for how long it has been lost; null unless it is
 */
@NullMarked
record ClusterGateway(
    String name,
    @Nullable String address,
    boolean reachable,
    long requestsPerSecond,
    @Nullable NodeStatus status,
    @Nullable Problem problem,
    @Nullable Long lostMillis) {

  /**
   * @param label for a badge
   * @param summary completes "The gateway is"
   */
  record Problem(String label, String summary) {
    static final Problem LOST = new Problem("Lost", "gone without a clean stop");
    static final Problem SILENT = new Problem("Silent", "silent");
    static final Problem SLOW = new Problem("No answer", "slow to answer");

    static @Nullable Problem of(NodeState state) {
      return state.conditions().stream()
          .filter(condition -> condition.severity().compareTo(Severity.DEGRADED) >= 0)
          .findFirst()
          .map(condition -> new Problem(condition.label(), condition.summary()))
          .orElse(null);
    }
  }

  /** In order of their names. */
  static List<ClusterGateway> all(List<GatewayStatus> holders, Collection<StatusReport> ofMembers) {
    Map<String, ClusterGateway> byName = new TreeMap<>();
    List<GatewaySightings> sightings =
        ofMembers.stream().map(StatusReport::gateways).filter(Objects::nonNull).toList();
    for (GatewaySightings.Lost lost : GatewaySightings.lostByAll(sightings)) {
      byName.put(
          lost.name(),
          new ClusterGateway(
              lost.name(), lost.address(), false, 0, null, Problem.LOST, lost.agoMillis()));
    }
    holders.forEach(holder -> byName.put(holder.name(), of(holder)));
    return List.copyOf(byName.values());
  }

  private static ClusterGateway of(GatewayStatus holder) {
    StatusReport report = holder.report();
    NodeStatus status = report == null ? null : report.status();
    Problem problem =
        !holder.reachable()
            ? Problem.SILENT
            : status == null ? Problem.SLOW : Problem.of(status.state());
    return new ClusterGateway(
        holder.name(),
        holder.address(),
        holder.reachable(),
        holder.requestsPerSecond(),
        status,
        problem,
        null);
  }

  /** The name, and the address if it is known. */
  String description() {
    return address == null ? name : name + " at " + address;
  }
}
