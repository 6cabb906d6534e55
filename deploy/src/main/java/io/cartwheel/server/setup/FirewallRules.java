package io.cartwheel.server.setup;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** All connections that the machines of a plan must accept, as a table. */
final class FirewallRules {
  private FirewallRules() {}

  /**
   * @param site null unless the cluster is a site
   */
  static String of(ClusterPlan plan, @Nullable SitePlan site) {
    List<PlannedNode> members = plan.members();
    List<PlannedNode> scraped =
        plan.nodes().stream().filter(node -> !node.isMember() && plan.servesHttps(node)).toList();
    return row("At", "Port", "From")
        + rule("members", members, node -> node.peerAddress().port(), "members, gateways")
        // The doctor, install and the backups run on the cluster's machines, and ask every member.
        + rule("members", members, PlannedNode::port, "members, gateways, operators")
        + rule("members", members, PlannedNode::httpPort, "operators, Prometheus")
        + rule("gateways", scraped, PlannedNode::httpPort, "Prometheus")
        + (site == null
            ? ""
            : rule(
                "members", members, node -> site.addressOf(node).port(), "members of other sites"));
  }

  private static String rule(
      String at, List<PlannedNode> nodes, ToIntFunction<PlannedNode> port, String from) {
    return nodes.stream()
        .mapToInt(port)
        .distinct()
        .mapToObj(number -> row(at, Integer.toString(number), from))
        .collect(joining());
  }

  private static String row(String at, String port, String from) {
    return "%-9s %-6s %s\n".formatted(at, port, from);
  }
}
