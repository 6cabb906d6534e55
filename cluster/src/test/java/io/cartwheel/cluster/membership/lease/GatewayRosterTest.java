package io.cartwheel.cluster.membership.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.DepartedGateway;
import io.cartwheel.cluster.ring.NodeName;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GatewayRosterTest {
  private static final long SECOND = 1_000_000_000L;

  private final GatewayRoster roster = new GatewayRoster();
  private long nowNanos;

  private void start(String name, String host, int port) {
    roster.onLeaseBegun(new NodeName(name), host + ":0", "127.0.0.1:" + port, nowNanos += SECOND);
  }

  private void end(String name, boolean isClean) {
    nowNanos += SECOND;
    roster.onDisconnected(new NodeName(name), isClean, nowNanos, nowNanos);
  }

  private void lose(String name, String host) {
    start(name, host, 6379);
    end(name, false);
  }

  private List<String> lost() {
    return roster.departed().stream()
        .filter(DepartedGateway::isLost)
        .map(gateway -> gateway.name().value())
        .toList();
  }

  @Test
  void gatewayThatGoesWithoutACleanStop_isLostForADay() {
    start("clean-1", "10.0.0.1", 6379);
    end("clean-1", true);
    lose("shop-1", "[fd00::7]");

    roster.onTick(nowNanos + GatewayRoster.KEPT_NANOS - SECOND);
    assertEquals(
        List.of(new DepartedGateway(new NodeName("shop-1"), "[fd00::7]:6379", 86_399_000, true)),
        roster.departed());

    roster.onTick(nowNanos + GatewayRoster.KEPT_NANOS);
    assertEquals(List.of(), roster.departed());
  }

  @ParameterizedTest
  @CsvSource({
    "shop-1, 10.0.0.1, 6379, true",
    "shop-2, 10.0.0.1, 6379, true",
    "shop-2, 10.0.0.2, 6379, true",
    "renamed-2, 10.0.0.1, 6379, true",
    "shop-2, 10.0.0.1, 6380, false",
    "other-2, 10.0.0.2, 6379, false"
  })
  void onlyItsReturnOrItsSuccessor_endsTheLoss(String name, String host, int port, boolean ends) {
    lose("shop-1", "10.0.0.1");

    start(name, host, port);

    assertEquals(ends ? List.of() : List.of("shop-1"), lost());
  }

  @Test
  void gatewaysWithTheSameSettings_doNotHideEachOthersLoss() {
    start("shop-b", "10.0.0.2", 6379);
    start("shop-c", "10.0.0.3", 6379);
    lose("shop-a", "10.0.0.1");

    end("shop-b", true);
    start("shop-b2", "10.0.0.2", 6379);
    end("shop-c", false);
    start("shop-c", "10.0.0.3", 6379);
    end("shop-c", false);
    start("shop-c2", "10.0.0.3", 6379);

    assertEquals(List.of("shop-a"), lost());
  }

  @Test
  void successorThatComesBeforeTheOldLeaseEnds_counts_butNotATwinBehindTheSameAddress() {
    start("shop-1", "10.0.0.1", 6379);
    long lastHeardNanos = nowNanos;
    start("shop-2", "10.0.0.1", 6379);
    roster.onDisconnected(new NodeName("shop-1"), false, lastHeardNanos, nowNanos);
    assertEquals(List.of(), lost());

    start("shop-3", "10.0.0.1", 6379);
    end("shop-2", false);
    assertEquals(List.of("shop-2"), lost());
  }

  @Test
  void lostGateway_isDismissedByNameOrAddress_andIsLostAgainAfterAReturn() {
    lose("a-1", "10.0.0.1");
    lose("b-1", "10.0.0.2");
    start("c-1", "10.0.0.3", 6379);

    assertFalse(roster.dismiss("c-1"));
    assertTrue(roster.dismiss("a-1"));
    assertFalse(roster.dismiss("a-1"));
    assertEquals(List.of("b-1"), lost());
    assertTrue(roster.dismiss("10.0.0.2:6379"));
    assertEquals(List.of(), lost());

    lose("a-1", "10.0.0.1");
    assertEquals(List.of("a-1"), lost());
  }

  @Test
  void roster_isBounded_andDropsTheLostLast() {
    lose("first-1", "10.0.0.1");
    for (int i = 0; i < 2 * GatewayRoster.MAX_DEPARTED; i++) {
      start("job-" + i, "10.0.0.2", 6379);
      end("job-" + i, true);
    }
    assertEquals(GatewayRoster.MAX_DEPARTED, roster.departed().size());
    assertEquals(List.of("first-1"), lost());

    for (int i = 0; i < GatewayRoster.MAX_DEPARTED; i++) {
      lose("host" + i + "-1", "10.1.0." + i);
    }
    assertEquals(GatewayRoster.MAX_DEPARTED, roster.departed().size());
    assertFalse(lost().contains("first-1"));
  }
}
