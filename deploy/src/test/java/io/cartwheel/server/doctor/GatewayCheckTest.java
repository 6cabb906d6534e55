package io.cartwheel.server.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.format.DataFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class GatewayCheckTest {
  private static final int NEWEST = DataFormat.SUPPORTED.newest();
  private static final String DOWN =
      " is down, frozen or cut off, so its applications are not served";

  @Test
  void gatewayInContactWithAll_isCountedWithoutAFinding() {
    Survey survey =
        survey(member("a", gateway("yes", NEWEST)), member("b", gateway("yes", NEWEST)));

    assertEquals(List.of(), problemsOf(survey));
    assertTrue(survey.summary().endsWith("2 of 2 nodes answered; gateways: 1"), survey.summary());
  }

  @Test
  void membersThatMissAGateway_areNamed() {
    Survey survey =
        survey(
            member("a", gateway("yes", NEWEST)), member("b", gateway("no", NEWEST)), member("c"));

    assertEquals(List.of("gateway g is out of contact with b, c"), problemsOf(survey));
  }

  @Test
  void gatewayOfAnEarlierRelease_isNamedOnce() {
    Fields old = gateway("yes", NEWEST - 1);

    assertEquals(
        List.of("gateway g does not support cluster version " + NEWEST),
        problemsOf(survey(member("a", old), member("b", old))));
  }

  @Test
  void gatewayThatNoMemberReaches_isOneFailure() {
    Survey survey = survey(member("a", gateway("no", NEWEST)), member("b"));

    assertEquals(List.of("gateway g" + DOWN), problemsOf(survey));
    assertEquals(
        Finding.Severity.FAILURE, GatewayCheck.examine(survey, Set.of()).getFirst().severity());
  }

  @Test
  void lostGateway_isNamedWithItsAddress_unlessAnotherMemberKnowsBetter() {
    NodeReport bereft = memberWith("a", "lost_gateway0", "name=g,address=10.0.0.7:6379,lost-ms=5");

    assertEquals(
        List.of("gateway g at 10.0.0.7:6379" + DOWN), problemsOf(survey(bereft, member("b"))));
    assertEquals(List.of(), problemsOf(survey(bereft, memberWith("b", "stopped_gateways", "f,g"))));
    assertEquals(
        List.of("gateway g is out of contact with a"),
        problemsOf(survey(bereft, member("b", gateway("yes", NEWEST)))));
  }

  private static NodeReport memberWith(String name, String field, String value) {
    return new NodeReport(
        new Fields(Map.of("node_name", name, field, value)),
        new Fields(Map.of()),
        List.of(),
        List.of());
  }

  private static Fields gateway(String reachable, int version) {
    return new Fields(Map.of("name", "g", "reachable", reachable, "newest-version", "" + version));
  }

  private static NodeReport member(String name, Fields... gateways) {
    return new NodeReport(
        new Fields(Map.of("node_name", name)), new Fields(Map.of()), List.of(), List.of(gateways));
  }

  private static Survey survey(NodeReport... members) {
    return new Survey(
        Stream.of(members).map(member -> new Fields(Map.of("name", member.name()))).toList(),
        List.of(members),
        Map.of(),
        GatewaySurvey.NONE);
  }

  private static List<String> problemsOf(Survey survey) {
    return GatewayCheck.examine(survey, Set.of()).stream().map(Finding::problem).toList();
  }
}
