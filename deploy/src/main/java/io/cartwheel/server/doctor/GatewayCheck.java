package io.cartwheel.server.doctor;

import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.state.Condition;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Checks the gateways by their own reports, and by what the members say of them. */
@NullMarked
final class GatewayCheck {
  private GatewayCheck() {}

  /**
   * @param clusterWide the settings that must be the same on all members
   */
  static List<Finding> examine(Survey survey, Set<String> clusterWide) {
    List<Finding> findings = new ArrayList<>(MissingGateways.examine(survey));
    findings.addAll(LockoutCheck.ofGateways(survey));
    findings.addAll(asSeenByMembers(survey));
    for (NodeReport gateway : survey.gateways().reports()) {
      findings.addAll(service(gateway));
      findings.addAll(SeedCheck.ofGateway(gateway, survey));
      findings.addAll(NodeChecks.descriptors(gateway));
      findings.addAll(NodeChecks.settingsFile(gateway));
      findings.addAll(NodeChecks.security(gateway));
      findings.addAll(OpenGatewayCheck.examine(gateway, survey));
      findings.addAll(UnsavedEventsCheck.examine(gateway));
      findings.addAll(settings(gateway, survey, clusterWide));
    }
    survey
        .gateways()
        .unchecked()
        .forEach((name, reason) ->
            findings.add(
                Finding.warning(
                    "gateway %s could not be checked (%s)".formatted(name, reason),
                    "Look at its log. The doctor needs the right to RING GATEWAYS, and members of its own release. Or run it at that gateway.")));
    return findings;
  }

  private static List<Finding> service(NodeReport gateway) {
    return Stream.of(Condition.NO_LEASE, Condition.NO_QUORUM)
        .filter(gateway.state()::has)
        .limit(1)
        .map(condition ->
            Finding.failure(
                "gateway %s cannot serve all requests: %s"
                    .formatted(gateway.name(), gateway.state().reason(condition)),
                condition.advice()))
        .toList();
  }

  private static List<Finding> settings(
      NodeReport gateway, Survey survey, Set<String> clusterWide) {
    Set<String> names = new TreeSet<>(clusterWide);
    // Without it, a gateway also talks in plain text to whoever does not ask for TLS.
    names.add("tls-cluster");
    // A gateway belongs to its members' site, whatever its own settings say.
    names.remove("site.name");
    List<Finding> findings = new ArrayList<>();
    for (String name : names) {
      String own = gateway.settings().text(name);
      List<String> atMembers =
          survey.nodes().stream().map(node -> node.settings().text(name)).toList();
      if (!atMembers.contains(own)) {
        findings.add(
            Finding.warning(
                "%s is '%s' at gateway %s, but '%s' at the members"
                    .formatted(name, own, gateway.name(), atMembers.get(0)),
                "Give the gateway the members' value, unless this is intended."));
      }
    }
    return findings;
  }

  private static List<Finding> asSeenByMembers(Survey survey) {
    List<Finding> findings = new ArrayList<>();
    List<String> members = survey.members().stream().map(line -> line.text("name")).toList();
    Set<String> down = MissingGateways.of(survey).keySet();
    for (String gateway : survey.gatewayNames()) {
      List<String> missing =
          survey.nodes().stream()
              .filter(node -> members.contains(node.name()))
              .filter(node -> !reaches(node, gateway))
              .map(NodeReport::name)
              .toList();
      if (!missing.isEmpty() && !down.contains(gateway)) {
        findings.add(
            Finding.warning(
                "gateway %s is out of contact with %s"
                    .formatted(gateway, String.join(", ", missing)),
                "Check its log, and its routes and firewall rules to the peer ports."));
      }
    }
    survey
        .gatewayLines()
        .filter(line -> line.number("newest-version") < DataFormat.SUPPORTED.newest())
        .map(line -> line.text("name"))
        .distinct()
        .map(gateway ->
            Finding.warning(
                "gateway %s does not support cluster version %d"
                    .formatted(gateway, DataFormat.SUPPORTED.newest()),
                "Upgrade it before RING UPGRADE FINALIZE, which would disconnect it."))
        .forEach(findings::add);
    return findings;
  }

  private static boolean reaches(NodeReport member, String gateway) {
    return member.gateways().stream()
        .anyMatch(
            line -> line.text("name").equals(gateway) && line.text("reachable").equals("yes"));
  }
}
