package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.request.ClusterBus;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.push.KeyEvent;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Subscribers that have missed messages are closed, and no others. */
@NullMarked
@Tag("slow")
class MissedMessagesTest extends MessageFixture {
  enum Outage {
    KILLED,
    PAUSED,
    ISOLATED,
    CUT_FROM_MEMBERS
  }

  @BeforeEach
  void startCluster() {
    startWithGateways(3, Consistency.EVENTUAL);
  }

  @ParameterizedTest
  @EnumSource(Outage.class)
  void failureOfAMember_closesNoSubscriberElsewhere(Outage outage) {
    InlineClient events = subscribeToSets(gateway(0));
    for (SimulatedNode victim : simulation.nodes) {
      assertNothingIsLost(
          allNodes().stream().filter(node -> node != victim).toList(),
          () -> begin(outage, victim),
          7_000,
          () -> end(outage, victim));
      pass(DETECTION_MILLIS);
    }
    assertTrue(events.isOpen());
  }

  @ParameterizedTest
  @EnumSource(names = {"PAUSED", "ISOLATED", "CUT_FROM_MEMBERS"})
  void keyThatExpiresDuringAMembersLongOutage_closesNoSubscriberElsewhere(Outage outage) {
    List<SimulatedNode> owners = ownersOf("k");
    at(owners.get(1)).expect("CONFIG SET notify-keyspace-events Ex", "+OK");
    InlineClient subscriber = subscribe(owners.get(1), "__keyevent@0__:expired");
    at(owners.get(0)).expect("SET k v EX 14 W 3", "+OK");

    during(
        outage,
        owners.get(0),
        () -> {
          pass(14_000);
          assertEquals(List.of("k"), payloads(subscriber));
        });

    assertTrue(subscriber.isOpen());
  }

  private void begin(Outage outage, SimulatedNode victim) {
    switch (outage) {
      case KILLED -> victim.kill();
      case PAUSED -> victim.setPaused(true);
      case ISOLATED -> allNodes().forEach(node -> muteBothWays(victim, node));
      case CUT_FROM_MEMBERS -> silence(victim);
    }
  }

  private void end(Outage outage, SimulatedNode victim) {
    switch (outage) {
      case KILLED -> victim.start();
      case PAUSED -> victim.setPaused(false);
      case ISOLATED, CUT_FROM_MEMBERS -> simulation.network.heal();
    }
  }

  private void during(Outage outage, SimulatedNode victim, Runnable action) {
    begin(outage, victim);
    pass(DETECTION_MILLIS);
    action.run();
    end(outage, victim);
    pass(2 * DETECTION_MILLIS);
  }

  @ParameterizedTest
  @CsvSource({"PAUSED,1,0", "PAUSED,1,4", "PAUSED,3,0", "ISOLATED,3,0", "ISOLATED,3,4"})
  void nodeThatReturns_closesTheSubscribersOfTheMissedChannels(
      Outage outage, int away, int source) {
    SimulatedNode node = allNodes().get(away);
    List<InlineClient> affected =
        List.of(
            subscribe(node, "news"),
            at(node).expect("PSUBSCRIBE n*", "*3"),
            at(node).expect("SSUBSCRIBE shard", "*3"));
    List<InlineClient> others =
        List.of(
            subscribe(node, "quiet"),
            subscribeToSets(node),
            at(node),
            subscribe(member(2), "news"));

    during(
        outage,
        node,
        () ->
            at(allNodes().get(source))
                .expect("PUBLISH news m", ":1")
                .expect("SPUBLISH shard m", ":0"));

    assertTrue(affected.stream().noneMatch(InlineClient::isOpen));
    assertTrue(others.stream().allMatch(InlineClient::isOpen));
    assertEquals(affected.size(), node.total("notices.subscribers-closed"));
  }

  @Test
  void missedNotification_closesOnlyTheSubscribersOfNotifications() {
    List<InlineClient> affected =
        List.of(subscribeToSets(gateway(0)), at(gateway(0)).expect("PSUBSCRIBE *", "*3"));
    InlineClient other = at(gateway(0)).expect("PSUBSCRIBE _x*", "*3");

    during(Outage.ISOLATED, gateway(0), () -> at(member(0)).expect("SET k v", "+OK"));

    assertTrue(affected.stream().noneMatch(InlineClient::isOpen));
    assertTrue(other.isOpen());
  }

  @Test
  void notificationsForWhichAGatewayHasNoMemory_closeTheirSubscribersEverywhere() {
    List<InlineClient> affected = List.of(subscribeToSets(gateway(0)), subscribeToSets(member(0)));
    InlineClient other = subscribe(gateway(0), "c");
    ClusterBus source = gateway(1).process().node().notices();
    Key key = new Key(0, new byte[60_000]);

    for (int i = 0; i < 500; i++) {
      source.raise(key, KeyEvent.SETRANGE.number());
    }
    pass(DETECTION_MILLIS);

    assertTrue(gateway(1).total("notices.dropped") > 0);
    assertTrue(affected.stream().noneMatch(InlineClient::isOpen));
    assertTrue(other.isOpen());
  }

  @Test
  void moreChannelsThanAReportHolds_closeAllSubscribers() {
    InlineClient subscriber = subscribe(gateway(0), "c299");
    InlineClient publisher = at(member(0));

    during(
        Outage.PAUSED,
        gateway(0),
        () -> IntStream.range(0, 300).forEach(i -> publisher.expect("PUBLISH c" + i + " m", ":0")));

    assertFalse(subscriber.isOpen());
  }

  @ParameterizedTest
  @EnumSource(names = {"PAUSED", "ISOLATED"})
  void gatewayThatWasForgotten_closesItsSubscribers(Outage outage) {
    InlineClient subscriber = subscribe(gateway(0), "c");

    during(
        outage,
        gateway(0),
        () -> {
          pass(40_000);
          at(member(0)).expect("PUBLISH c m", ":0");
        });

    assertFalse(subscriber.isOpen());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 4})
  void nodeThatIsCutOff_failsItsPublisher_andClosesNobodyElse(int source) {
    SimulatedNode node = allNodes().get(source);
    InlineClient subscriber = subscribe(gateway(0), "c");

    begin(Outage.ISOLATED, node);
    at(node).expect("PUBLISH c lost", "-NOQUORUM this node is cut off");
    simulation.network.heal();
    pass(DETECTION_MILLIS);

    at(node).expect("PUBLISH c m", ":1");
    assertEquals(List.of("m"), payloads(subscriber));
  }

  @Test
  void gatewayThatKnowsItIsCutOff_publishesNothing() {
    InlineClient subscriber = subscribe(gateway(0), "c");

    during(
        Outage.ISOLATED,
        gateway(0),
        () ->
            at(gateway(0))
                .expect("PUBLISH c m", "-NOQUORUM this node is cut off; the message was not"));

    assertTrue(subscriber.isOpen());
    assertFalse(subscriber.hasReply());
  }

  @Test
  void memberThatStaysAlone_answersItsPublishers_andReportsTheGap() {
    InlineClient subscriber = subscribe(member(1), "c");

    during(
        Outage.ISOLATED,
        member(0),
        () -> {
          pass(11_000);
          at(member(0)).expect("PUBLISH c m", ":0");
        });

    assertFalse(subscriber.isOpen());
  }
}
