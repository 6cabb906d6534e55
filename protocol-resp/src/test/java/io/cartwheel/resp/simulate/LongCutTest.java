package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Consistency;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A zone of one member and one gateway is cut off until members may forget a gateway. */
@NullMarked
@Tag("slow")
class LongCutTest extends MessageFixture {
  private static final int FORGOTTEN_MILLIS = 36_000;

  @BeforeEach
  void startCluster() {
    startWithGateways(3, Consistency.TRANSACTIONAL);
  }

  private List<SimulatedNode> zone() {
    return List.of(member(0), gateway(0));
  }

  private List<SimulatedNode> others() {
    return List.of(member(1), member(2), gateway(1));
  }

  /** The zone's member sends its own clients away when it loses the other members. */
  private List<SimulatedNode> servingNodes() {
    return allNodes().stream().filter(node -> node != member(0)).toList();
  }

  private void cutOffZone(int beforeMillis, Runnable action) {
    zone().forEach(inside -> others().forEach(outside -> muteBothWays(inside, outside)));
    pass(beforeMillis);
    action.run();
    pass(FORGOTTEN_MILLIS + DETECTION_MILLIS - beforeMillis);
    simulation.network.heal();
    pass(2 * DETECTION_MILLIS);
  }

  /** The nodes 0 and 3 are in the zone, and 3 and 4 are gateways. */
  @ParameterizedTest
  @CsvSource({"0,12000", "3,36000", "1,36000", "4,12000"})
  void missedMessage_closesTheSubscribersOfTheOtherSideOnly(int source, int afterMillis) {
    SimulatedNode publisher = allNodes().get(source);
    boolean isInZone = zone().contains(publisher);
    List<InlineClient> near =
        (isInZone ? List.of(gateway(0)) : others())
            .stream().map(node -> subscribe(node, "c")).toList();
    List<InlineClient> far =
        (isInZone ? others() : zone()).stream().map(node -> subscribe(node, "c")).toList();

    cutOffZone(afterMillis, () -> at(publisher).expect("PUBLISH c m", ":" + near.size()));

    near.forEach(subscriber -> assertEquals(List.of("m"), payloads(subscriber)));
    assertTrue(far.stream().noneMatch(InlineClient::isOpen));
    List<InlineClient> again = allNodes().stream().map(node -> subscribe(node, "d")).toList();
    at(publisher).expect("PUBLISH d m", ":5");
    pass(DETECTION_MILLIS);
    again.forEach(subscriber -> assertEquals(List.of("m"), payloads(subscriber)));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 5_000})
  void publisherAtTheZonesGateway_failsEarlyInTheCut_andClosesNoSubscriber(int afterMillis) {
    List<InlineClient> subscribers = others().stream().map(node -> subscribe(node, "c")).toList();
    InlineClient publisher = at(gateway(0));

    cutOffZone(afterMillis, () -> publisher.expect("PUBLISH c m", "-NOQUORUM"));

    publisher.expect("PUBLISH c later", ":" + subscribers.size());
    subscribers.forEach(subscriber -> assertEquals(List.of("later"), payloads(subscriber)));
  }

  @Test
  void notificationLateInTheCut_closesItsSubscribers() {
    List<InlineClient> subscribers = zone().stream().map(this::subscribeToSets).toList();

    cutOffZone(FORGOTTEN_MILLIS, () -> at(gateway(1)).expect("SET k v", "+OK"));

    assertTrue(subscribers.stream().noneMatch(InlineClient::isOpen));
    InlineClient again = subscribe(gateway(0), "__keyevent@0__:set");
    at(gateway(1)).expect("SET k w", "+OK");
    assertEquals(List.of("k"), payloads(again));
  }

  @Test
  void cutWithoutMessages_closesNoSubscriber() {
    List<InlineClient> subscribers = servingNodes().stream().map(this::subscribeToSets).toList();

    cutOffZone(0, () -> {});

    at(gateway(1)).expect("SET k v", "+OK");
    subscribers.forEach(subscriber -> assertEquals(List.of("k"), payloads(subscriber)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"ON", "ON BCAST"})
  void trackingClients_flushAtTheReturn_andHearOfLaterWrites(String mode) {
    at(gateway(1)).expect("SET k 1", "+OK");
    List<InlineClient> caches =
        servingNodes().stream()
            .map(node -> at(node).expect("HELLO 3", "%").expect("CLIENT TRACKING " + mode, "+OK"))
            .toList();
    caches.forEach(cache -> cache.expect("GET k", "$1 1"));

    cutOffZone(
        FORGOTTEN_MILLIS,
        () -> {
          at(gateway(1)).expect("SET k 2", "+OK");
          pass(100);
          caches.forEach(InlineClient::reply);
        });

    for (InlineClient cache : caches) {
      assertTrue(cache.hasReply() && cache.reply().contains("invalidate _"));
      cache.expect("GET k", "$1 2");
    }
    at(member(2)).expect("SET k 3", "+OK");
    pass(100);
    caches.forEach(cache -> assertTrue(cache.hasReply() && cache.reply().endsWith("$1 k")));
  }

  @Test
  void stepOfAGatewaysClock_closesNoSubscriber_evenBesideARestart() {
    InlineClient subscriber = subscribe(gateway(0), "c");

    gateway(0).clock.jumpTo(3_600_000);
    member(1).kill();
    pass(DETECTION_MILLIS);
    member(1).start();
    pass(12_000);

    at(gateway(1)).expect("PUBLISH c m", ":1");
    assertEquals(List.of("m"), payloads(subscriber));
  }

  @Test
  void suspendedGateway_closesItsSubscribers_althoughOnlyItsWallClockHasCounted() {
    InlineClient subscriber = subscribe(gateway(0), "c");

    gateway(0).setPaused(true);
    pass(5_000);
    gateway(0).clock.jumpTo(3_600_000);
    gateway(0).setPaused(false);
    pass(2 * DETECTION_MILLIS);

    assertFalse(subscriber.isOpen());
  }
}
