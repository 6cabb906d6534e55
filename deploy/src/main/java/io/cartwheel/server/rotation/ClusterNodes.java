package io.cartwheel.server.rotation;

import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.rotation.MemberReport.Gateway;
import io.cartwheel.server.setup.ClusterPlan;
import io.cartwheel.server.setup.PlannedNode;
import io.cartwheel.server.setup.PlannedNode.Role;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of one cluster: those of its directory, and those that only the members know of.
 *
 * @param sites how many sites are linked, with this one
 * @param passwords of each member in the majority, as in {@link MemberReport}
 * @param rejection why a member has not let the tool in, if none has; otherwise null
 */
record ClusterNodes(
    List<NodeView> nodes,
    long sites,
    Map<PlannedNode, List<String>> passwords,
    @Nullable String rejection) {
  /** A gateway's name has a random suffix for each start. */
  private static final String SUFFIX = "-\\p{XDigit}{8}$";

  /** Each of the plan's members is in one of the two maps. */
  static ClusterNodes of(
      ClusterPlan plan,
      Map<PlannedNode, MemberReport> reports,
      Map<PlannedNode, IOException> failures) {
    List<NodeView> nodes = new ArrayList<>();
    String rejection = null;
    for (PlannedNode member : plan.members()) {
      MemberReport report = reports.get(member);
      IOException failure = failures.get(member);
      String silence = failure == null ? "" : "was not reached (" + failure.getMessage() + ")";
      nodes.add(
          new NodeView(
              Role.MEMBER,
              member.folder(),
              member,
              report == null ? Map.of() : report.info(),
              silence));
      if (failure instanceof ErrorReplyException || failure instanceof SSLException) {
        rejection = "member " + member.folder() + " " + silence;
      }
    }
    nodes.addAll(unplannedMembers(plan, reports.values()));
    nodes.addAll(gateways(plan, reports.values()));
    long sites = reports.values().stream().mapToLong(MemberReport::sites).max().orElse(0);
    Map<PlannedNode, List<String>> passwords = new HashMap<>();
    reports.forEach((member, report) -> {
      if (report.isInMajority()) {
        passwords.put(member, report.passwords());
      }
    });
    return new ClusterNodes(nodes, sites, passwords, reports.isEmpty() ? rejection : null);
  }

  /** The tool never connects to these: a machine may have been removed because it is stolen. */
  private static List<NodeView> unplannedMembers(
      ClusterPlan plan, Collection<MemberReport> reports) {
    Set<String> planned = new TreeSet<>();
    plan.members().forEach(member -> planned.add(member.folder()));
    reports.forEach(report -> planned.add(report.info().getOrDefault("node_name", "")));
    return reports.stream()
        .flatMap(report -> report.ring().stream())
        .map(line -> line.get("name"))
        .filter(Objects::nonNull)
        .filter(name -> !planned.contains(name))
        .distinct()
        .map(name -> new NodeView(Role.MEMBER, name, null, Map.of(), "is not in the directory"))
        .toList();
  }

  static Map<String, Gateway> connectedGateways(Collection<MemberReport> reports) {
    Map<String, Gateway> connected = new TreeMap<>();
    for (MemberReport report : reports) {
      report
          .gateways()
          .forEach((name, gateway) ->
              connected.merge(name, gateway, (one, other) -> one.info().isEmpty() ? other : one));
    }
    return connected;
  }

  private static List<NodeView> gateways(ClusterPlan plan, Collection<MemberReport> reports) {
    List<PlannedNode> planned = plan.nodes().stream().filter(node -> !node.isMember()).toList();
    List<NodeView> views = new ArrayList<>();
    connectedGateways(reports)
        .forEach((name, gateway) -> {
          String machine = name.replaceFirst(SUFFIX, "");
          PlannedNode entry = entryOf(planned, machine, gateway);
          views.add(new NodeView(Role.GATEWAY, machine, entry, gateway.info(), "does not answer"));
        });
    for (PlannedNode gateway : planned) {
      // Nobody knows on which machines the shared folder is, or whether on any.
      boolean isExpected = !gateway.equals(PlannedNode.ANY_GATEWAY) || reports.isEmpty();
      if (isExpected && views.stream().noneMatch(view -> gateway.equals(view.planned()))) {
        views.add(
            new NodeView(Role.GATEWAY, gateway.folder(), gateway, Map.of(), "is not connected"));
      }
    }
    return views;
  }

  /** An operator may have edited a gateway's port, and the shared folder sets no name. */
  private static @Nullable PlannedNode entryOf(
      List<PlannedNode> planned, String name, Gateway gateway) {
    List<Predicate<PlannedNode>> matches =
        List.of(
            node -> node.address().toString().equals(gateway.address()),
            node -> node.equals(PlannedNode.ANY_GATEWAY) && node.host().equals(gateway.host()),
            node -> node.folder().equals(name));
    return matches.stream()
        .flatMap(match -> planned.stream().filter(match))
        .findFirst()
        .orElse(null);
  }

  /** The fingerprints of the passwords that any member in the majority accepts. */
  List<String> acceptedPasswords() {
    return passwords.values().stream().flatMap(List::stream).distinct().toList();
  }

  boolean doAllAccept(String fingerprint) {
    return passwords.values().stream().allMatch(accepted -> accepted.contains(fingerprint));
  }

  List<NodeView> members() {
    return nodes.stream().filter(node -> node.role() == Role.MEMBER).toList();
  }

  List<NodeView> majority() {
    return reached().stream().filter(member -> passwords.containsKey(member.planned())).toList();
  }

  /** The members that have answered. */
  List<NodeView> reached() {
    return members().stream().filter(NodeView::hasAnswered).toList();
  }
}
