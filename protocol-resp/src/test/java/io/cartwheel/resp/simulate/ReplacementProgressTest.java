package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.message.StreamMessages.FetchPage;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What commands report while the replacement of a dead member has yet to fetch its rows. */
@NullMarked
@Tag("slow")
class ReplacementProgressTest extends GatewayFixture {
  private static final int KEYS = 200;

  private SimulatedNode gateway;
  private boolean arePagesLost = true;

  private void startWithADeadMember(int founders, int waiting) {
    prepare(founders + waiting);
    simulation.nodes.forEach(node -> node.founders = founders);
    simulation.nodes.subList(0, founders).forEach(SimulatedNode::start);
    pass(2_000);
    simulation.nodes.forEach(SimulatedNode::start);
    pass(5_000);
    gateway = startGateway();
    InlineClient client = at(gateway);
    IntStream.range(0, KEYS).forEach(i -> client.expect("SET k" + i + " v", "+OK"));
    pass(1_000);
    member(2).kill();
    pass(5_000);
    simulation.network.setWeather((from, to, message, drawnNanos) ->
        new VirtualNetwork.Passage(
            arePagesLost && message instanceof FetchPage ? List.of() : List.of(drawnNanos), false));
  }

  private void replaceMember() {
    startWithADeadMember(3, 1);
    at(member(0)).expect("RING REPLACE n2 n3", "+OK").expect("RING COMMIT", "+OK");
  }

  private String transfers() {
    return at(member(0)).send("RING TRANSFERS").reply();
  }

  private boolean haveTransfersEnded() {
    String transfers = transfers();
    return transfers.contains("partitions-to-move=0 ") && !transfers.contains("fetching=");
  }

  private void assertRefillGoesOn(int millis) {
    for (int passed = 0; passed < millis; passed += 20) {
      assertFalse(haveTransfersEnded(), "ended after " + passed + " ms");
      for (SimulatedNode node : List.of(member(0), member(1), gateway)) {
        assertEquals(":" + KEYS, at(node).send("DBSIZE").reply(), "at " + node);
      }
      pass(20);
    }
  }

  private void assertRefillEnds() {
    arePagesLost = false;
    simulation.await("the end of the refill", () -> member(3).count("stream.rows") > 0);
    for (int seconds = 0; !haveTransfersEnded(); seconds++) {
      assertTrue(seconds < 60, transfers());
      pass(1_000);
    }
    at(gateway).expect("DBSIZE", ":" + KEYS);
  }

  @Test
  void replacement_isUnfinishedFromTheCommitOn_andCountsNoKeys() {
    replaceMember();

    assertRefillGoesOn(2_000);

    at(member(3)).expect("DBSIZE", ":" + KEYS);
    assertRefillEnds();
  }

  @Test
  void silentReplacement_isUnfinished() {
    replaceMember();
    Runnable resume = member(3).pause();
    pass(5_000);

    assertRefillGoesOn(100);
    assertTrue(transfers().matches("(?s).*fetching=n3 .* reachable=no.*"), transfers());

    resume.run();
    assertRefillEnds();
  }

  /** A small partition moves between two heartbeats, and only its first owner has these keys. */
  @Test
  void keysWithOneCopy_areCountedThroughoutAJoin() {
    assertCountedThroughoutAJoin(startWithKeysOfOneCopy());
  }

  private InlineClient startWithKeysOfOneCopy() {
    prepare(4);
    simulation.nodes.forEach(node -> node.founders = 3);
    simulation.nodes.subList(0, 3).forEach(SimulatedNode::start);
    pass(2_000);
    member(3).start();
    pass(5_000);
    at(member(0)).expect("RING KEYSPACE SET one: N 1 R 1 W 1", "+OK");
    pass(5_000);
    gateway = startGateway();
    InlineClient client = at(gateway);
    IntStream.range(0, KEYS).forEach(i -> client.expect("SET one:" + i + " v", "+OK"));
    return client;
  }

  private void assertCountedThroughoutAJoin(InlineClient client) {
    at(member(0)).expect("RING JOIN n3", "+OK").expect("RING COMMIT", "+OK");

    for (int passed = 0; passed < 3_000; passed += 10) {
      assertEquals(":" + KEYS, client.send("DBSIZE").reply(), "after " + passed + " ms");
      pass(10);
    }
    assertTrue(haveTransfersEnded(), transfers());
  }

  /** The giver refuses a count by the old table, and the other owners lack these keys. */
  @Test
  void keysWithOneCopy_areCountedByAGatewayThatHearsOfMovesLate() {
    InlineClient client = startWithKeysOfOneCopy();
    simulation.network.setWeather((from, to, message, nanos) -> {
      boolean isNews = to.equals(gateway.address) && message instanceof Control;
      return new VirtualNetwork.Passage(List.of(isNews ? 50_000_000L : nanos), false);
    });

    assertCountedThroughoutAJoin(client);
  }

  /** Each survivor has some partitions and lacks others. */
  @Test
  void survivorsOfARemoval_countOnlyThePartitionsThatTheyHave() {
    startWithADeadMember(5, 0);
    at(member(0)).expect("RING REMOVE n2", "+OK").expect("RING COMMIT", "+OK");

    assertRefillGoesOn(2_000);

    assertRefillEnds();
  }

  @Test
  void deadMemberThatHadFetchedAll_holdsUpNoWait() {
    startWithADeadMember(3, 0);

    assertTrue(haveTransfersEnded(), transfers());
  }
}
