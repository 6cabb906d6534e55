package io.cartwheel.server.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.site.Site;
import io.cartwheel.cluster.site.SiteAdmin;
import io.cartwheel.cluster.state.Condition;
import io.cartwheel.cluster.state.NodeState;
import io.cartwheel.server.console.ClusterHealth.Level;
import io.cartwheel.server.console.Reports.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ClusterHealthTest {
  private static final NodeStatus WELL = status(null, Map.of());

  private static NodeStatus status(String unavailable, Map<String, String> reasons) {
    return new NodeStatus(
        "1",
        1,
        unavailable,
        0,
        1,
        1,
        0,
        0,
        0,
        null,
        reasons,
        new Reports.ScrubStatus(0, 0, 0),
        null);
  }

  private static ClusterNode node(String name, String role, boolean isUp, boolean diskLow) {
    return new ClusterNode(name, "", role, isUp, diskLow, 1, 0, 0, 0, isUp ? WELL : null, null);
  }

  private static List<ClusterNode> nodes(int count, int down) {
    return new ArrayList<>(
        IntStream.range(0, count)
            .mapToObj(i -> node("n" + i, "member", i >= down, false))
            .toList());
  }

  @Test
  void nodeThatWaitsToJoin_isNoProblem() {
    List<ClusterNode> nodes = nodes(3, 0);
    nodes.add(node("new", ClusterNode.WAITING, false, false));

    assertEquals(
        new ClusterHealth(Level.OK, "The cluster is healthy: all 3 nodes are up.", List.of()),
        ClusterHealth.of(nodes, NodeState.OK));
  }

  @Test
  void cluster_isHealthyOnlyOnceTheDoctorHasFoundNoFailure() {
    ClusterHealth up = ClusterHealth.of(nodes(3, 0), NodeState.OK);
    ClusterHealth oneDown = ClusterHealth.of(nodes(3, 1), NodeState.OK);

    assertEquals(Level.UNKNOWN, up.judgedBy(null).level());
    assertEquals(up, up.judgedBy(new Checkup(0, 3, List.of())));
    assertEquals(
        new ClusterHealth(
            Level.WARNING, "All nodes are up, but the doctor finds 2 failures.", List.of()),
        up.judgedBy(new Checkup(2, 0, List.of())));
    assertEquals(oneDown, oneDown.judgedBy(null));
    assertEquals(
        new ClusterHealth(Level.WARNING, oneDown.summary(), List.of("The doctor finds 1 failure.")),
        oneDown.judgedBy(new Checkup(1, 0, List.of())));
  }

  @Test
  void siteThatLags_isAWarning() {
    Site west = new Site(1, "west", 1, 0, Site.State.ACTIVE, List.of());
    ClusterHealth health =
        ClusterHealth.of(List.of(nodeWith(Condition.SITE_LAGGING)), NodeState.OK)
            .with(List.of(new SiteAdmin.Link(west, 0, 31_000, 0, 0, true, null)));

    assertEquals(Level.WARNING, health.level());
    assertEquals(List.of("Site west is 31.0 s behind."), health.findings());
  }

  @Test
  void fewNodesAreNamed_andManyCounted() {
    String rest = " down, but the others serve all requests.";
    assertEquals("Node n0 is" + rest, ClusterHealth.of(nodes(3, 1), NodeState.OK).summary());
    assertEquals(
        "Nodes n0, n1 and n2 are" + rest, ClusterHealth.of(nodes(100, 3), NodeState.OK).summary());
    assertEquals(
        "4 of 100 nodes are" + rest, ClusterHealth.of(nodes(100, 4), NodeState.OK).summary());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"DRAINED | drained for maintenance.", "WARMING_UP | warming up after a start."})
  void drainedNode_isAWarning_atItselfAndAtOthers(Condition condition, String text) {
    NodeStatus drained = status("why", Map.of(condition.code(), "why"));
    List<ClusterNode> nodes = nodes(2, 0);
    nodes.add(new ClusterNode("n2", "", "member", true, false, 1, 0, 0, 0, drained, null));
    ClusterHealth expected = new ClusterHealth(Level.WARNING, "Node n2 is " + text, List.of());

    assertEquals(expected, ClusterHealth.of(nodes, NodeState.OK));
    assertEquals(expected, ClusterHealth.of(nodes, drained.state()));
  }

  @Test
  void gravestProblem_isTheSummary() {
    List<ClusterNode> nodes = nodes(2, 2);
    nodes.add(node("self", "member", true, true));

    assertEquals(
        new ClusterHealth(
            Level.CRITICAL,
            "This node cannot serve all requests: no quorum.",
            List.of(
                "Nodes n0 and n1 are down.",
                "Node self is low on disk space, and refusing new values.")),
        ClusterHealth.of(nodes, NodeState.OK.with(Condition.NO_QUORUM, "no quorum")));
  }

  private static ClusterNode nodeWith(Condition condition) {
    NodeStatus status = status(null, Map.of(condition.code(), "why"));
    return new ClusterNode("x", "", "member", true, false, 1, 0, 0, 0, status, null);
  }

  @ParameterizedTest
  @EnumSource(Condition.class)
  void everyCondition_isShown(Condition condition) {
    List<ClusterNode> nodes = nodes(2, 0);
    nodes.add(nodeWith(condition));

    assertEquals(
        new ClusterHealth(Level.WARNING, "Node x is " + condition.summary() + ".", List.of()),
        ClusterHealth.of(nodes, NodeState.OK));
    assertEquals(
        new NodeBadge(condition.label(), List.of("why")), NodeBadge.of(nodes.get(2).state()));
  }

  @Test
  void degradedCluster_isNotSaidToServeAllRequests() {
    List<ClusterNode> nodes = nodes(4, 2);
    nodes.add(nodeWith(Condition.KEYS_WITHOUT_QUORUM));

    assertEquals("Nodes n0 and n1 are down.", ClusterHealth.of(nodes, NodeState.OK).summary());
  }

  private static Reports.StatusReport report(NodeStatus status, GatewaySightings gateways) {
    return new Reports.StatusReport(
        status, Traffic.NONE, Map.of(), false, false, List.of(), gateways, List.of());
  }

  private static Reports.StatusReport memberThatHasLost(String name, String... accountedFor) {
    GatewaySightings.Lost lost = new GatewaySightings.Lost(name, "10.0.0.1:6379", 5);
    return report(WELL, new GatewaySightings(List.of(lost), List.of(accountedFor)));
  }

  @Test
  void gateway_isLostUnlessAnotherMemberAccountsForIt() {
    List<ClusterGateway> gateways =
        ClusterGateway.all(
            List.of(),
            List.of(memberThatHasLost("a"), memberThatHasLost("b", "a"), report(WELL, null)));

    assertEquals(
        new ClusterHealth(
            Level.WARNING, "Gateway b at 10.0.0.1:6379 is gone without a clean stop.", List.of()),
        ClusterHealth.of(nodes(3, 0), NodeState.OK).withGateways(gateways));
  }

  @Test
  void gatewayThatCannotServe_isAProblem() {
    NodeStatus cutOff = status("why", Map.of(Condition.NO_QUORUM.code(), "why"));
    List<ClusterGateway> gateways =
        ClusterGateway.all(
            List.of(
                new Reports.GatewayStatus("a", "h:1", true, 0, report(cutOff, null)),
                new Reports.GatewayStatus("b", "h:2", true, 0, report(WELL, null)),
                new Reports.GatewayStatus("c", null, false, 0, null)),
            List.of());

    assertEquals("No quorum", gateways.get(0).problem().label());
    assertEquals(
        List.of("Gateway a at h:1 is cut off from a quorum.", "Gateway c is silent."),
        ClusterHealth.of(nodes(3, 1), NodeState.OK).withGateways(gateways).findings());
  }
}
