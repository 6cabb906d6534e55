package io.cartwheel.server.rotation;

import io.cartwheel.server.client.Logins;
import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.ReportedCredentials;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.setup.ClusterPlan;
import io.cartwheel.server.setup.InstalledSettings;
import io.cartwheel.server.setup.PlannedNode;
import io.cartwheel.server.setup.PlannedNode.Role;
import io.cartwheel.server.setup.RecoveredPlan;
import io.cartwheel.server.setup.SetupDirectory;
import io.cartwheel.server.support.Address;
import io.cartwheel.server.support.Fingerprint;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Writes a lost directory again on a member's machine. The secret and the password come from the
 * installed files; the cluster only tells which machines it has.
 */
public final class Recovery {
  private static final String SECOND_PASSWORD =
      """

      The cluster accepts a second password, so a change of the password may have been under way.
      The directory has only this member's. Change the password anew before the CA, and finish that
      with --force.
      """;

  private final RecoveredPlan files;
  private final InstalledSettings installed;
  private final Logins logins;

  private Recovery(RecoveredPlan files, InstalledSettings installed, Logins logins) {
    this.files = files;
    this.installed = installed;
    this.logins = logins;
  }

  /**
   * @param gateways those to be listed although they are not connected
   * @return the operator's next steps
   */
  public static String run(
      Path settings, SetupDirectory target, List<PlannedNode> gateways, Logins logins)
      throws IOException {
    RecoveredPlan files = RecoveredPlan.read(settings);
    Recovery recovery =
        new Recovery(files, InstalledSettings.find(settings, warning -> {}).orElseThrow(), logins);
    MemberReport first = recovery.firstReadyMember();
    String steps = target.recover(recovery.plan(first, gateways), files);
    return first.passwords().size() > 1 ? steps + SECOND_PASSWORD : steps;
  }

  private ClusterPlan plan(MemberReport first, List<PlannedNode> given) throws IOException {
    List<PlannedNode> nodes = new ArrayList<>();
    List<MemberReport> reports = new ArrayList<>();
    for (Map<String, String> line : first.ring()) {
      PlannedNode member =
          PlannedNode.parse(
              Role.MEMBER, line.getOrDefault("resp", ""), line.getOrDefault("rack", ""));
      nodes.add(member);
      if (!"no".equals(line.get("reachable"))) {
        tryToAsk(member.address()).ifPresent(reports::add);
      }
    }
    nodes.addAll(given);
    for (MemberReport.Gateway gateway : ClusterNodes.connectedGateways(reports).values()) {
      // A member that has left also serves as a gateway, but has no such folder.
      if ("gateway".equals(gateway.settings().get("node.role"))
          && Address.isValid(gateway.address())) {
        PlannedNode node =
            PlannedNode.parse(
                Role.GATEWAY, gateway.address(), gateway.settings().getOrDefault("node.rack", ""));
        if (nodes.stream().noneMatch(other -> other.address().equals(node.address()))) {
          nodes.add(node);
        }
      }
    }
    if (nodes.stream().allMatch(PlannedNode::isMember)) {
      nodes.add(PlannedNode.ANY_GATEWAY);
    }
    List<ReportedCredentials> credentials =
        reports.stream()
            .flatMap(report -> ReportedCredentials.ofInfo(report.info()).stream())
            .toList();
    // Of two passwords that both work, nothing tells which is the old one.
    List<String> dropped =
        credentials.stream()
            .map(ReportedCredentials::password)
            .filter(password -> !password.isEmpty() && !first.passwords().contains(password))
            .toList();
    ClusterPlan plan = files.toPlan(nodes, dropped);
    String secret = Fingerprint.ofSecret(plan.credentials().secret().current());
    String old = Fingerprint.ofSecret(plan.credentials().secret().old());
    if (!credentials.stream().allMatch(has -> List.of(secret, old).contains(has.secret()))) {
      throw new UserError(
          UserError.OTHER,
          "another member has a secret that this machine's settings lack; run this there");
    }
    return plan;
  }

  private MemberReport firstReadyMember() {
    List<String> problems = new ArrayList<>();
    for (Address address : installed.members()) {
      try {
        MemberReport report = ask(address);
        if ("ok".equals(report.info().get("state"))) {
          return report;
        }
        problems.add(address + ": " + report.info().get("state"));
      } catch (IOException e) {
        problems.add(address + ": " + e.getMessage());
      }
    }
    throw new UserError(
        UserError.OTHER,
        "no member is ready to list the cluster's machines; " + String.join("; ", problems));
  }

  private Optional<MemberReport> tryToAsk(Address member) {
    try {
      return Optional.of(ask(member));
    } catch (IOException down) {
      return Optional.empty();
    }
  }

  private MemberReport ask(Address member) throws IOException {
    ServerUrl url = new ServerUrl(member.host(), member.port(), null).withTls(installed.tls());
    try (NodeClient client =
        logins.connect(url, List.of(Objects.requireNonNullElse(installed.password(), "")))) {
      return MemberReport.read(client);
    }
  }
}
