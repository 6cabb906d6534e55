package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Consistency;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Members and two gateways, for tests of what their subscribers receive. */
@NullMarked
abstract class MessageFixture extends GatewayFixture {
  /** Both ends have noticed a silent link by then, and have told their peers. */
  static final int DETECTION_MILLIS = 2_000;

  private static final Pattern PAYLOAD = Pattern.compile("\\$7 message \\S+ \\S+ \\S+ (\\S+)");

  void startWithGateways(int members, Consistency level) {
    start(members, level);
    startGateway();
    startGateway();
    pass(DETECTION_MILLIS);
  }

  SimulatedNode gateway(int index) {
    return simulation.gateways.all.get(index);
  }

  List<SimulatedNode> allNodes() {
    return Stream.concat(simulation.nodes.stream(), simulation.gateways.all.stream()).toList();
  }

  InlineClient subscribe(SimulatedNode node, String channel) {
    return at(node).expect("SUBSCRIBE " + channel, "*3");
  }

  InlineClient subscribeToSets(SimulatedNode node) {
    at(node).expect("CONFIG SET notify-keyspace-events E$", "+OK");
    return subscribe(node, "__keyevent@0__:set");
  }

  void muteBothWays(SimulatedNode one, SimulatedNode other) {
    simulation.network.mute(one.address, other.address);
    simulation.network.mute(other.address, one.address);
  }

  /**
   * The messages that a subscriber has received since the last call; it must still be connected.
   */
  List<String> payloads(InlineClient subscriber) {
    pass(50);
    assertTrue(subscriber.isOpen(), "the subscriber was closed");
    return PAYLOAD.matcher(subscriber.reply()).results().map(one -> one.group(1)).toList();
  }

  /**
   * Publishes on the channel {@code c} at all these nodes at once, before, during and after a
   * fault.
   */
  void assertNothingIsLost(
      List<SimulatedNode> nodes, Runnable fault, long faultMillis, Runnable repair) {
    List<InlineClient> subscribers = nodes.stream().map(node -> subscribe(node, "c")).toList();
    List<InlineClient> publishers = nodes.stream().map(this::at).toList();
    List<String> round = IntStream.range(0, nodes.size()).mapToObj(Integer::toString).toList();
    long endMillis = simulation.time.wallMillis() + faultMillis + DETECTION_MILLIS;
    // The fault strikes while the first messages are in transit.
    simulation.time.after(300_000, fault);
    simulation.time.afterMillis(faultMillis, repair);
    while (simulation.time.wallMillis() < endMillis) {
      for (int i = 0; i < publishers.size(); i++) {
        publishers.get(i).send("PUBLISH c " + i);
      }
      long waitedMillis =
          millisOf(() -> publishers.forEach(one -> assertEquals(':', one.reply().charAt(0))));
      assertTrue(waitedMillis < DETECTION_MILLIS, "publishers waited " + waitedMillis + " ms");
      subscribers.forEach(one -> assertEquals(round, payloads(one).stream().sorted().toList()));
    }
  }
}
