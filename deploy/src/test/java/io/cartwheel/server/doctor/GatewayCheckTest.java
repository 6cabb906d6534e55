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
