package io.cartwheel.server.doctor;

import io.cartwheel.cluster.format.DataFormat;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Checks the gateways by what the members say of them, since they listen only on their machines.
 */
@NullMarked
final class GatewayCheck {
  private GatewayCheck() {}

  static List<Finding> examine(Survey survey) {
    List<Finding> findings = new ArrayList<>();
    List<String> members = survey.members().stream().map(line -> line.text("name")).toList();
    for (String gateway : survey.gatewayNames()) {
      List<String> missing =
          survey.nodes().stream()
              .filter(node -> members.contains(node.name()) && !reaches(node, gateway))
              .map(NodeReport::name)
              .toList();
      if (!missing.isEmpty()) {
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
        .map(
            gateway ->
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
