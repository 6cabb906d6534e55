package io.cartwheel.server.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.server.doctor.PeerSurvey.Report;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Member b asks; a is the other member, w waits to join, and g is a gateway. */
@NullMarked
class PeerSurveyTest implements PeerSurvey.Peers {
  private static final String RING =
      """
      name=a status=member reachable=yes self=no
      name=b status=member reachable=yes self=yes
      name=w status=waiting
      """;
  private static final List<Map<String, String>> REACHES_G =
      List.of(
          Map.of(
              "name", "g",
              "reachable", "yes",
              "newest-version", "" + DataFormat.SUPPORTED.newest()));

  private final Map<String, Report> answering = new TreeMap<>();
  private final Map<String, String> relays = new TreeMap<>();

  @Override
  public Collection<Report> ask(Set<String> nodes) {
    return answering.values().stream().filter(report -> nodes.contains(report.name())).toList();
  }

  @Override
  public Collection<Report> askThroughMembers(Map<String, String> memberByGateway) {
    relays.putAll(memberByGateway);
    return ask(memberByGateway.keySet());
  }

  private void answers(String name, List<Map<String, String>> gateways) {
    answering.put(name, new Report(name, Map.of("node_name", name), Map.of(), List.of(), gateways));
  }

  private Optional<Survey> take() {
    return PeerSurvey.take("b", RING, this);
  }

  private List<String> gatewayProblems() {
    return GatewayCheck.examine(take().orElseThrow(), Set.of()).stream()
        .map(Finding::problem)
        .toList();
  }

  @Test
  void silentMemberAndGateway_areNamed() {
    answers("b", REACHES_G);

    assertEquals(Set.of("a"), take().orElseThrow().silent().keySet());
    assertEquals(List.of("gateway g could not be checked (it did not answer)"), gatewayProblems());
  }

  @Test
  void gateway_isAskedOnTheOwnLink_orElseThroughAnotherMember() {
    answers("a", REACHES_G);
    answers("b", REACHES_G);
    answers("g", List.of());
    assertEquals(List.of(), gatewayProblems());
    assertEquals(Map.of("g", "b"), relays);

    answers("b", List.of());
    assertEquals(List.of("gateway g is out of contact with b"), gatewayProblems());
    assertEquals(Map.of("g", "a"), relays);
  }

  @Test
  void withoutTheOwnReport_thereIsNoSurvey() {
    answers("a", List.of());

    assertTrue(take().isEmpty());
  }
}
