package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.TransactionMessages.Apply;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Key;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Removals from large collections while old writes may be in transit, or seem to be. */
@Tag("slow")
class ImpairedRemovalsTest extends RemovalFixture {
  private static final int SIZE = 1_000;

  /** The trim is sent as the fault begins, and again once it has lasted. */
  @ParameterizedTest
  @CsvSource({
    "FULL_DISK, false",
    "FULL_DISK, true",
    "STALLED_DISK, false",
    "DEAD, true",
    "FROZEN, true"
  })
  void oneImpairedMemberOfFive_leavesATrimAtomic(Impairment impairment, boolean isOwner) {
    start(5, Consistency.TRANSACTIONAL, SMALL_BYTES);
    List<String> keys = List.of("{log}first", "{log}second");
    keys.forEach(key -> fillList(key, SIZE));
    List<SimulatedNode> owners = ownersOf(keys.get(0));
    impairment.begin(simulation, isOwner ? owners.get(0) : othersThan(owners).get(0));

    for (String key : keys) {
      assertEquals(List.of("1001", "OK"), send(cap(key)));
      assertEquals(List.of("e998", "e999", "new"), ask("LRANGE", key, 0, -1));
      pass(6_000);
    }
  }

  @Test
  void membersThatLagInOtherPartitions_doNotCount() {
    start(5, Consistency.TRANSACTIONAL, SMALL_BYTES);
    fillList("log", SIZE);
    othersThan(ownersOf("log")).forEach(node -> node.setDiskFull(true));
    pass(3_000);
    assertEquals(List.of("1001", "OK"), send(cap("log")));
  }

  @Test
  void twoLaggingOwners_ruleOutARewrite() {
    startSloppy(5, SMALL_BYTES);
    fillList("log", SIZE);
    ownersOf("log").subList(0, 2).forEach(node -> node.setDiskFull(true));
    pass(3_000);
    assertRefused(TOO_LARGE, Call.transaction(List.of(new Call("LTRIM", "log", -3, -1))));
  }

  @Test
  void withoutTheProof_loneDeletesTakeSeveralTransactions_andOverwritesAreRefused() {
    startSloppy(5, SMALL_BYTES);
    List<String> keys = IntStream.range(0, 4).mapToObj(i -> "{log}" + i).toList();
    keys.forEach(key -> fillList(key, SIZE));
    List<SimulatedNode> owners = ownersOf(keys.get(0));
    othersThan(owners).forEach(SimulatedNode::kill);
    // The next write begins another actor, which cannot vouch for the earlier writes.
    restart(owners.get(0));

    assertRefused(TOO_LARGE, List.of(new Call("SET", keys.get(0), "value")));
    assertRefused(TOO_LARGE, Call.transaction(List.of(new Call("DEL", keys.get(0)))));
    assertEquals(List.of("1000"), ask("LLEN", keys.get(0)));

    assertEquals(List.of("1"), ask("DEL", keys.get(0)));
    assertEquals(List.of("2"), ask("UNLINK", keys.get(1), "{log}absent", keys.get(2)));
    assertEquals(List.of("1"), ask("EXISTS", keys));
  }

  @Test
  void delete_sparesWhatOnlyTheCommitRecordHas() {
    startSloppy(7, 4 << 20);
    // The witnesses are owners of a transaction's first key.
    String first =
        IntStream.range(0, 1_000)
            .mapToObj(i -> "first" + i)
            .filter(key -> Collections.disjoint(ownersOf(key), ownersOf("log")))
            .findFirst()
            .orElseThrow();
    List<String> items = Collections.nCopies(SIZE, "x".repeat(200));
    loseMessages(ImpairedRemovalsTest::isLaterSlice);
    new Connection(simulation, gateway)
        .send(
            Call.transaction(List.of(new Call("GET", first), new Call("RPUSH", "log", items))),
            () -> {});
    pass(100);
    // The witnesses have the record, but must not turn it into hints.
    othersThan(ownersOf("log")).forEach(node -> node.setDiskFull(true));
    pass(1_500);
    gateway.kill();
    pass(20_000);
    InlineClient client = at(ownersOf("log").get(0));
    long seen = Long.parseLong(client.send("LLEN log").reply().substring(1));
    assertTrue(seen > 0 && seen < SIZE, seen + " items");

    client.expect("DEL log", ":1");

    loseMessages(message -> false);
    pass(10_000);
    client.expect("LLEN log", ":" + (SIZE - seen));
  }

  private static boolean isLaterSlice(Message message) {
    if (message instanceof Message.Batch batch) {
      return batch.messages().stream().anyMatch(ImpairedRemovalsTest::isLaterSlice);
    }
    return message instanceof Apply apply
        && !apply.slice().rows().isEmpty()
        && !(apply.slice().rows().get(0).entry() instanceof Key);
  }

  private void loseMessages(Predicate<Message> isLost) {
    simulation.network.setWeather((from, to, message, drawnNanos) ->
        new VirtualNetwork.Passage(
            isLost.test(message) ? List.of() : List.of(CostMeter.DELAY_NANOS), false));
  }

  @Test
  void gatewayAtALinkedSite_overwritesALargeKey_andFlushesOneBehindACut() {
    Simulation second = startLinkedSites();
    fillList("{log}old", SIZE);
    restart(ownersOf("{log}").get(0));

    assertEquals(List.of("OK"), ask("SET", "{log}old", "value"));

    second.nodes.forEach(SimulatedNode::kill);
    fillList("{log}recent", SIZE);
    restart(ownersOf("{log}").get(0));
    assertRefused(TOO_LARGE, List.of(new Call("SET", "{log}recent", "value")));
    assertEquals(List.of("OK"), ask("FLUSHALL"));
    assertEquals(List.of("0"), ask("DBSIZE"));
  }

  /** The link works, but the other site's latest report is older than the elements. */
  @Test
  void keyThatWasJustFilledAtALinkedSite_isOverwritten() {
    startLinkedSites();
    // Each owner writes as an actor of its own, which cannot vouch for the others' writes.
    for (SimulatedNode owner : ownersOf("log")) {
      Call push = new Call("RPUSH", "log", Collections.nCopies(SIZE / 4, "x"));
      assertTrue(
          simulation.query(new Connection(simulation, owner), List.of(push)).isAcknowledged());
    }

    assertEquals(List.of("OK"), ask("SET", "log", "value"));

    assertEquals(List.of("value"), ask("GET", "log"));
  }

  /** Returns the site that is not the home. */
  private Simulation startLinkedSites() {
    prepareFallible(3, SMALL_BYTES);
    Simulation second =
        new Simulation(new Setup(1, 3, 1, Set.of(), true, 1), directory, false, simulation);
    for (Simulation site : simulation.sites) {
      site.nodes.forEach(node -> node.hasSitePort = true);
      site.startAt(Consistency.TRANSACTIONAL);
    }
    new LinkedSites(simulation, second).link();
    addGateway();
    pass(2_000);
    return second;
  }

  private static List<Call> cap(String key) {
    return Call.transaction(List.of(new Call("RPUSH", key, "new"), new Call("LTRIM", key, -3, -1)));
  }

  private List<SimulatedNode> othersThan(List<SimulatedNode> owners) {
    return simulation.nodes.stream().filter(node -> !owners.contains(node)).toList();
  }

  private void restart(SimulatedNode member) {
    member.kill();
    member.start();
    pass(5_000);
  }
}
