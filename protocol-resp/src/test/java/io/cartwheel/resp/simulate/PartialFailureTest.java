package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.ring.Consistency;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Broken links, stalls and lost zones, at the moments at which they could lose or repeat a command.
 */
@NullMarked
@Tag("slow")
class PartialFailureTest extends GatewayFixture {
  private static final int KEYS = 24;

  @ParameterizedTest
  @EnumSource(Consistency.class)
  void gatewayThatReachesOneMember_losesNoJob(Consistency level) {
    start(3, level);
    SimulatedNode gateway = startGateway();
    at(gateway).expect("RPUSH jobs a b c", ":3");
    cut(gateway, member(1), member(2));
    pass(3_000);

    for (String pop : List.of("LMOVE jobs done LEFT LEFT", "LMPOP 2 jobs more LEFT")) {
      assertRefused(at(gateway).send(pop).reply());
    }

    at(member(0)).expect("LLEN jobs", ":3");
    simulation.nodes.forEach(node -> assertEquals(0, node.count("transaction.broken-locks")));
  }

  @Test
  void linksThatBreakAtAnyStageOfAPop_loseNoJob_whileAWitnessIsLeft() {
    prepare(3);
    SimulatedNode gateway = newGateway();
    gateway.rack = "no-witness";
    member(2).rack = gateway.rack;
    simulation.nodes.forEach(SimulatedNode::start);
    gateway.start();
    simulation.startAt(Consistency.TRANSACTIONAL);
    pass(1_000);
    forEachKey(i -> at(gateway).expect("RPUSH jobs" + i + " job", ":1"));
    List<InlineClient> workers = stagger(gateway, "LPOP jobs#");
    cut(gateway, member(1), member(2));

    Set<String> outcomes = new HashSet<>();
    forEachKey(i ->
        outcomes.add(
            workers.get(i).reply().split(" ", -1)[0]
                + at(member(0)).send("LLEN jobs" + i).reply()));

    assertEquals(Set.of("$3:0", "-NOQUORUM:1"), outcomes);
  }

  @ParameterizedTest
  @EnumSource(names = {"EVENTUAL", "TRANSACTIONAL"})
  void changeThatNeedsADeadOwner_isRefusedUnexecuted(Consistency level) {
    start(3, level);
    simulation.setKeyspace("all:", "CONSISTENCY", "eventual", "W", 3, "FORCE");
    InlineClient client =
        at(member(0)).expect("RPUSH all:jobs a", ":1").expect("SET all:n 1", "+OK");
    member(2).kill();
    pass(3_000);

    for (String change : List.of("LPOP all:jobs", "INCR all:n", "SET lock 1 NX W 3")) {
      assertRefused(client.send(change).reply());
    }

    client.expect("LLEN all:jobs", ":1").expect("GET all:n", "$1 1").expect("EXISTS lock", ":0");
  }

  @Test
  void memberThatStallsBesideAFrozenWitness_repeatsNoNumber() {
    start(5, Consistency.TRANSACTIONAL);
    assertStallsRepeatNoNumber(member(0));
  }

  @Test
  void gatewayThatStallsBesideAFrozenWitness_repeatsNoNumber() {
    start(3, Consistency.TRANSACTIONAL);
    assertStallsRepeatNoNumber(startGateway());
  }

  private void assertStallsRepeatNoNumber(SimulatedNode executor) {
    List<SimulatedNode> peers = simulation.nodes.stream().filter(node -> node != executor).toList();
    for (SimulatedNode frozen : peers) {
      // The stall falls between the two copies of a record: only the frozen node's has left.
      simulation.network.setWeather((from, to, message, nanos) -> {
        List<Long> ofRecord = to.equals(frozen.address) ? List.of(50_000_000L) : List.of();
        return new VirtualNetwork.Passage(
            FaultSchedule.isOfStep(message, "StoreRecord") ? ofRecord : List.of(nanos), false);
      });
      List<InlineClient> first = stagger(executor, "INCR " + frozen + ":#");
      frozen.setPaused(true);
      executor.setPaused(true);
      simulation.network.heal();
      pass(Consistency.MAX_STALL_MILLIS);
      executor.setPaused(false);
      List<InlineClient> second =
          stagger(peers.get(frozen == peers.get(0) ? 1 : 0), "INCR " + frozen + ":#");
      pass(5_000);
      frozen.setPaused(false);

      forEachKey(i ->
          assertEquals(
              List.of(":1", ":2"),
              Stream.of(first, second).map(clients -> clients.get(i).reply()).sorted().toList()));
      simulation.awaitConvergence();
      pass(1_000);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void locksOfAnExecutor_outlastAStall_butNotItsProcess(boolean isKilled) {
    start(3, Consistency.TRANSACTIONAL);
    SimulatedNode gateway = startGateway();
    stagger(gateway, "INCR k#");
    if (isKilled) {
      gateway.kill();
    } else {
      gateway.setPaused(true);
    }

    long millis = millisOf(() -> forEachKey(i -> at(member(0)).expect("INCR k" + i, ":")));

    assertTrue(isKilled ? millis < 500 : 2_000 < millis && millis < 3_200, millis + " ms");
  }

  @Test
  void coordinatorThatLosesOnlyItsPeers_failsNoOverwriteOrRead() {
    start(3, Consistency.EVENTUAL);
    SimulatedNode gateway = startGateway();
    gateway.config.maxClients = 2_000;
    for (SimulatedNode victim : simulation.nodes) {
      silence(victim);
      List<InlineClient> clients = new ArrayList<>();
      for (int i = 0; i < 150; i++) {
        for (String command : List.of("SET k# v", "HSET h# f v", "HGETALL g#")) {
          clients.add(at(gateway).send(command.replace("#", Integer.toString(i))));
        }
        pass(10);
      }
      clients.forEach(PartialFailureTest::assertSucceeds);
      simulation.network.heal();
      simulation.awaitConvergence();
    }
  }

  private static void assertSucceeds(InlineClient client) {
    String reply = client.reply();
    assertFalse(reply.startsWith("-"), reply);
  }

  @Test
  void zoneThatIsLostWithItsGateway_blocksNoKey() {
    prepare(3);
    simulation.nodes.forEach(node -> node.rack = "zone-" + node);
    simulation.startAt(Consistency.LINEARIZABLE);
    SimulatedNode gateway = newGateway();
    for (int zone = 0; zone < 3; zone++) {
      gateway.rack = member(zone).rack;
      gateway.start();
      awaitLease(gateway);
      pass(1_000);
      stagger(gateway, "INCR k#");
      gateway.kill();
      member(zone).kill();

      InlineClient survivor = at(member((zone + 1) % 3));
      forEachKey(i -> survivor.expect("INCR k" + i, ":"));
      member(zone).start();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"TRANSACTIONAL", "LINEARIZABLE"})
  void gatewayThatOutsleepsItsLease_runsEveryCommandOnce(Consistency level) {
    start(3, level);
    SimulatedNode gateway = startGateway();
    forEachKey(i -> at(gateway).expect("INCR k" + i, ":1"));
    List<InlineClient> inFlight = stagger(gateway, "INCR k#");
    gateway.setPaused(true);
    pass(6_000);
    List<InlineClient> later =
        Stream.of("INCR n", "GET k0", "PUBLISH c m", "DBSIZE")
            .map(line -> at(gateway).send(line))
            .toList();
    gateway.setPaused(false);

    assertTrue(millisOf(() -> later.forEach(PartialFailureTest::assertSucceeds)) < 1_500);
    inFlight.forEach(client -> assertEquals(":2", client.reply()));
    forEachKey(i -> at(member(0)).expect("GET k" + i, "$1 2"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void executorThatMissedTheVerdicts_runsAgainOnlyIfNoWitnessEverHadTheRecord(
      boolean hasCommitted) {
    start(3, Consistency.TRANSACTIONAL);
    SimulatedNode gateway = startGateway();
    InlineClient client = at(gateway).expect("INCR k", ":1");
    simulation.network.setWeather((from, to, message, nanos) ->
        new VirtualNetwork.Passage(
            FaultSchedule.isOfStep(message, hasCommitted ? "Verdict|AppliedAll" : "StoreRecord")
                ? List.of()
                : List.of(nanos),
            false));
    client.send("INCR k");
    pass(20);
    gateway.setPaused(true);
    simulation.network.heal();
    pass(5_000);
    for (int i = 0; i < 3 && hasCommitted; i++) {
      // The witnesses forget that they have delivered the record.
      member(i).kill();
      member(i).start();
      pass(1_000);
    }
    gateway.setPaused(false);

    String reply = client.reply();
    assertTrue(reply.endsWith(hasCommitted ? "may still take effect" : ":2"), reply);
    client.expect("GET k", "$1 2");
  }

  @Test
  void clientThatStopsSendingDuringAStall_getsAnErrorForEachDroppedCommand() {
    start(3, Consistency.EVENTUAL);
    InlineClient client = at(member(0)).expect("SET n 0", "+OK");
    member(0).setPaused(true);
    client.send("INCR n").send("MULTI").send("INCR n").send("EXEC").endOutput();
    pass(700);
    member(0).setPaused(false);
    pass(500);

    String reply = client.reply();
    assertTrue(reply.matches("(-E[^-]* the command was not run[^-]*){4}"), reply);
    assertFalse(client.isOpen());
    at(member(1)).expect("GET n", "$1 0");
  }

  /** Sends a command for each key, so that at the end one of them is at each stage of a commit. */
  private List<InlineClient> stagger(SimulatedNode node, String command) {
    long stepNanos = simulation.isLinearizable() ? 500_000 : 100_000;
    List<InlineClient> clients = new ArrayList<>();
    forEachKey(i ->
        simulation.time.after(
            i * stepNanos,
            () -> clients.add(at(node).send(command.replace("#", Integer.toString(i))))));
    assertTrue(simulation.time.runUntil(() -> clients.size() == KEYS, 100));
    return clients;
  }

  private void cut(SimulatedNode gateway, SimulatedNode... members) {
    Stream.of(members).forEach(member -> simulation.network.cut(gateway.address, member.address));
  }

  private static void forEachKey(IntConsumer action) {
    IntStream.range(0, KEYS).forEach(action);
  }

  private static void assertRefused(String reply) {
    assertTrue(reply.startsWith("-NOQUORUM") && !reply.contains("may still take effect"), reply);
  }
}
