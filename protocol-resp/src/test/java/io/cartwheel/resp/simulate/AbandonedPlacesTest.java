package io.cartwheel.resp.simulate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.BlockingQueues;
import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Key;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Places that no release reaches go long before they would expire. */
@NullMarked
class AbandonedPlacesTest extends MessageFixture {
  @Test
  void nodeThatRestartsWithoutLosingItsRoute_losesItsPlaces() {
    start(3, Consistency.EVENTUAL);
    block(member(1), keyOf(member(0)));
    assertTrue(hasPlaces(member(0)));

    // The paused member's last report keeps a route to the dead process.
    Runnable resume = member(2).pause();
    member(1).kill();
    member(1).start();
    pass(500);
    resume.run();
    pass(DETECTION_MILLIS);

    assertFalse(hasPlaces(member(0)));
  }

  @Test
  void releaseThatABrokenLinkLoses_leavesNoPlace_andOtherClientsKeepTheirs() {
    start(3, Consistency.EVENTUAL);
    String key = keyOf(member(0));
    InlineClient leaving = block(member(1), key);
    InlineClient staying = block(member(1), "{" + key + "}:other");

    muteBothWays(member(0), member(1));
    leaving.reset();
    pass(100);
    simulation.network.cut(member(0).address, member(1).address);
    pass(100);
    simulation.network.heal();
    pass(DETECTION_MILLIS);

    at(member(0)).expect("LPUSH {" + key + "}:other job", ":1");
    pass(100);
    assertTrue(staying.hasReply());
    assertFalse(hasPlaces(member(0)));
  }

  @Test
  void ownerThatHasCoordinatedForAnother_dropsThePlacesThatHaveMovedBack() {
    startWithGateways(3, Consistency.EVENTUAL);
    String key = keyOf(member(0));
    member(0).kill();
    pass(DETECTION_MILLIS);
    InlineClient worker = block(gateway(0), key);
    assertTrue(hasPlaces(member(1)) || hasPlaces(member(2)));

    member(0).start();
    pass(5 * BlockingQueues.RENEWAL_MILLIS);

    assertFalse(hasPlaces(member(1)) || hasPlaces(member(2)));
    at(member(0)).expect("LPUSH " + key + " job", ":1");
    pass(100);
    assertTrue(worker.hasReply());
    assertEquals('*', worker.reply().charAt(0));
  }

  private InlineClient block(SimulatedNode node, String key) {
    InlineClient client = at(node).send("BRPOP " + key + " 0");
    pass(100);
    return client;
  }

  private static boolean hasPlaces(SimulatedNode node) {
    return NodeProbe.hasBlockedClients(node.process().node());
  }

  /** A key whose first owner is this member. */
  private static String keyOf(SimulatedNode member) {
    return IntStream.range(0, 100)
        .mapToObj(i -> "jobs" + i)
        .filter(key ->
            NodeProbe.ownersOf(member.process().node(), new Key(key.getBytes(UTF_8)))
                .first()
                .value()
                .equals(member.name))
        .findFirst()
        .orElseThrow();
  }
}
