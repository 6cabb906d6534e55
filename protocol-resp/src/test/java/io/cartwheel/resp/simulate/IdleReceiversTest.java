package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.ClusterEvent;
import io.cartwheel.cluster.message.EventMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.Consistency;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Publishers do not wait for a node without subscribers, and its first subscriber misses nothing.
 */
@NullMarked
@Tag("slow")
class IdleReceiversTest extends MessageFixture {
  @BeforeEach
  void startCluster() {
    startWithGateways(3, Consistency.EVENTUAL);
  }

  @Test
  void frozenGatewayWhoseSubscribersHaveLeft_holdsUpNoPublisher() {
    subscribe(member(1), "c");
    subscribe(gateway(0), "c").expect("UNSUBSCRIBE", "*3");
    pass(7_000);

    gateway(0).setPaused(true);

    for (int round = 0; round < 20; round++) {
      for (SimulatedNode node : List.of(member(0), gateway(1))) {
        assertTrue(millisOf(() -> at(node).expect("PUBLISH c m", ":1")) < 20, "round " + round);
      }
      pass(100);
    }
  }

  @Test
  void relayThatFallsSilent_isReplacedBeforeItCountsAsFailed() {
    subscribe(gateway(0), "c");
    InlineClient publisher = at(gateway(1)).expect("PUBLISH c m", ":1");

    for (SimulatedNode member : simulation.nodes) {
      member.setPaused(true);
      pass(500);

      assertTrue(millisOf(() -> publisher.expect("PUBLISH c m", ":1")) < 20, member.name);
      member.setPaused(false);
      pass(DETECTION_MILLIS);
    }
  }

  @Test
  void relayThatFreezesAtAnyStep_isReplacedWithinHalfASecond_andTheCountStaysExact() {
    InlineClient subscriber = subscribe(gateway(0), "c");
    InlineClient publisher = at(gateway(1));

    for (long delayNanos = 0; delayNanos < 2_000_000; delayNanos += 100_000) {
      for (SimulatedNode member : simulation.nodes) {
        simulation.time.after(delayNanos, () -> member.setPaused(true));

        long millis = millisOf(() -> publisher.expect("PUBLISH c first", ":1"));
        millis += millisOf(() -> publisher.expect("PUBLISH c second", ":1"));
        pass(10);
        member.setPaused(false);
        pass(DETECTION_MILLIS);

        assertTrue(millis < 500, member.name + " held the publisher up for " + millis + " ms");
        assertEquals(List.of("first", "second"), payloads(subscriber));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 300_000})
  void replacedRelay_neitherServesNorClosesALaterSubscriber(int messageBytes) {
    String script = "return redis.call('PUBLISH', 'c', string.rep('o', " + messageBytes + "))";
    InlineClient publisher = at(gateway(1)).expect("PUBLISH c m", ":0");

    for (SimulatedNode member : simulation.nodes) {
      member.setPaused(true);
      publisher.expect("EVAL \"" + script + "\" 0", ":0");
      InlineClient subscriber = subscribe(gateway(0), "c");
      at(gateway(0)).expect("PUBLISH c new", ":1");
      member.setPaused(false);
      pass(DETECTION_MILLIS);

      assertEquals(List.of("new"), payloads(subscriber), member.name);
      subscriber.expect("UNSUBSCRIBE", "*3");
      pass(7_000);
    }
  }

  @Test
  void nodesWithoutSubscribers_areSentNothing() {
    subscribe(member(0), "c");
    simulation.network.setWeather((from, to, message, nanos) -> {
      assertFalse(message instanceof EventMessages.Notify, message::toString);
      return new VirtualNetwork.Passage(List.of(nanos), false);
    });

    at(member(0)).expect("PUBLISH c m", ":1");
    subscribe(member(0), "second");
  }

  @Test
  void firstSubscriber_waitsUntilAllPublishersKnow() {
    simulation.network.setWeather((from, to, message, nanos) ->
        new VirtualNetwork.Passage(
            List.of(message instanceof EventMessages.Notify ? 100_000_000 : nanos), true));

    for (SimulatedNode node : allNodes()) {
      subscribe(node, node.name);

      List<InlineClient> publishers =
          allNodes().stream().map(other -> at(other).send("PUBLISH " + node.name + " m")).toList();
      publishers.forEach(publisher -> assertEquals(":1", publisher.reply()));
    }
  }

  @Test
  void memberThatHasSleptThroughASubscription_stillSendsItsMessages() {
    InlineClient publisher = at(member(0)).expect("PING", "+PONG");
    member(0).setPaused(true);
    pass(DETECTION_MILLIS);
    InlineClient subscriber = subscribe(gateway(0), "c");

    // The gateway repeats its announcement when the member wakes, but that is lost.
    simulation.network.setWeather((from, to, message, nanos) ->
        new VirtualNetwork.Passage(isAnnouncement(message) ? List.of() : List.of(nanos), true));
    publisher.send("PUBLISH c m");
    member(0).setPaused(false);

    assertEquals(":0", publisher.reply());
    assertEquals(List.of("m"), payloads(subscriber));
  }

  private static boolean isAnnouncement(Message message) {
    if (message instanceof EventMessages.Routed routed) {
      return isAnnouncement(routed.message());
    }
    return message instanceof EventMessages.Notify batch
        && batch.notices().stream().anyMatch(ClusterEvent.Audience.class::isInstance);
  }
}
