package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.resp.simulate.CostMeter.Cost;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Counts the work of transactions at two sizes. It may grow no faster than their keys do. Even the
 * smaller ones write more than one chunk, which witnesses would merge without a delivery.
 */
@Tag("slow")
class TransactionGrowthTest {
  private static final int FACTOR = 4;

  /** Leaves room for a logarithm. Quadratic work would grow sixteenfold. */
  private static final double MAX_GROWTH = 1.5 * FACTOR;

  @TempDir Path directory;
  private Simulation simulation;

  Simulation start(int nodes, Consistency level) {
    return Simulation.startSteady(nodes, 1, level, directory);
  }

  /** At version 8, linearizable keys are locked one by one, before they are read. */
  private Simulation startLockingFirst() {
    Simulation old = Simulation.prepare(new Setup(1, 3, 1, Set.of(), true), directory);
    old.nodes.forEach(node -> node.build = Simulation.PREVIOUS_BUILD);
    old.startSteadyAt(Consistency.LINEARIZABLE);
    return old;
  }

  @AfterEach
  void stop() {
    simulation.allNodes().forEach(SimulatedNode::close);
  }

  @Test
  void sortBy_isLinear_andLocksHundredsOfKeysInARound() {
    checkSort(3, Consistency.EVENTUAL, 200);
  }

  @Tag("long")
  @Tag("simulation")
  @ParameterizedTest
  @CsvSource({"5, EVENTUAL", "3, LINEARIZABLE"})
  void sortBy_isLinear_alsoWhereKeysAreLockedOneByOne(int nodes, Consistency level) {
    checkSort(nodes, level, 30);
  }

  private void checkSort(int nodes, Consistency level, int keysPerRound) {
    simulation = start(nodes, level);
    int small = 1_000;
    Map<Cost, Double> large =
        assertLinear(
            small,
            size -> {
              simulation.query("SADD", "posts" + size, numbers(0, size));
              simulation.query(
                  "MSET",
                  numbers(0, size).stream()
                      .flatMap(i -> List.of(size + "votes:" + i, -i).stream())
                      .toList());
              return List.of(
                  new Call("SORT", "posts" + size, "BY", size + "votes:*", "LIMIT", 0, 1));
            },
            size -> List.of("" + (size - 1)));
    assertRounds(FACTOR * small / keysPerRound, large);
  }

  @Test
  void multiOnManyKeys_isLinear() {
    simulation = start(3, Consistency.EVENTUAL);
    Map<Cost, Double> large =
        assertLinear(
            2_000,
            size ->
                Call.transaction(
                    numbers(0, size).stream().map(i -> new Call("INCR", size + ":" + i)).toList()),
            size -> numbers(0, size).stream().map(i -> "1").toList());
    assertRounds(20, large);
  }

  @Test
  void unionOfTwoLargeKeys_isLinear() {
    simulation = start(3, Consistency.EVENTUAL);
    Map<Cost, Double> large =
        assertLinear(
            3_000,
            size -> {
              simulation.query("ZADD", "a" + size, numbers(0, size));
              simulation.query("ZADD", "b" + size, numbers(size, 2 * size));
              return List.of(new Call("ZUNIONSTORE", "c" + size, 2, "a" + size, "b" + size));
            },
            size -> List.of("" + size));
    assertRounds(25, large);
  }

  /**
   * The client's node lacks two in five of the keys, and none of them comes whole with its lock.
   */
  @ParameterizedTest
  @ValueSource(strings = {"SUNIONSTORE", "SINTERSTORE", "ZUNIONSTORE", "ZINTERSTORE"})
  void combinationOfManyKeys_fetchesThemTogether(String command) {
    simulation = start(5, Consistency.EVENTUAL);
    int members = 300;
    Map<Cost, Double> large =
        assertLinear(
            10,
            size -> {
              List<String> keys = numbers(0, size).stream().map(i -> size + ":" + i).toList();
              keys.forEach(key -> simulation.query("SADD", key, numbers(1_000, 1_000 + members)));
              List<Integer> count = command.startsWith("Z") ? List.of(size) : List.of();
              return List.of(new Call(command, "all" + size, count, keys));
            },
            size -> List.of("" + members));
    assertRounds(12, large);
  }

  /** Its keys wait for their turn for longer than any request may wait for an answer. */
  @Test
  void transactionThatLocksForLong_getsNoErrorFromAHealthyCluster() {
    simulation = startLockingFirst();
    simulation.query("RPUSH", "posts", numbers(0, 10_000));
    VirtualNetwork.Passage far = new VirtualNetwork.Passage(List.of(50_000_000L), false);
    simulation.network.setWeather((from, to, message, drawnNanos) -> far);

    Call sort = simulation.query("SORT", "posts", "BY", "votes:*", "LIMIT", 0, 1);

    assertEquals(List.of("0"), sort.texts());
    assertTrue(sort.endedNanos - sort.beganNanos > 10e9, "not long enough to show anything");
    assertEquals(
        0,
        simulation.allNodes().stream().mapToLong(node -> node.count("transaction.faults")).sum());
  }

  @Test
  void pipelinedTransactions_widenTheConcurrencyLimitOfAFreshNode() {
    simulation = start(3, Consistency.EVENTUAL);
    Connection client = CostLoad.connect(simulation, 0);
    double roundTrips = 0;
    for (int run = 0; run < 4; run++) {
      List<Call> calls = new ArrayList<>();
      for (int i = 0; i < 64; i++) {
        calls.addAll(
            Call.transaction(List.of(new Call("INCR", "a" + i), new Call("INCR", "b" + i))));
      }
      Call last = Call.last(calls);
      client.send(calls, () -> {});
      simulation.await("reply", () -> last.reply != null);
      roundTrips = (last.endedNanos - last.beganNanos) / (2.0 * CostMeter.DELAY_NANOS);
    }
    assertTrue(roundTrips < 3, roundTrips + " round trips");
  }

  private static List<Integer> numbers(int from, int to) {
    return IntStream.range(from, to).boxed().toList();
  }

  /**
   * @param prepare writes the data for a size, and returns the commands to be measured
   * @return the costs at the larger size
   */
  private Map<Cost, Double> assertLinear(
      int size, IntFunction<List<Call>> prepare, IntFunction<List<String>> reply) {
    Map<Cost, Double> small = measure(prepare.apply(size), reply.apply(size));
    Map<Cost, Double> large = measure(prepare.apply(FACTOR * size), reply.apply(FACTOR * size));
    System.out.println(small + " and " + large);
    for (Cost cost : List.of(Cost.MESSAGES, Cost.BYTES, Cost.ALLOCATED)) {
      assertTrue(
          large.get(cost) <= MAX_GROWTH * small.get(cost), cost + ": " + small + ", " + large);
    }
    return large;
  }

  private Map<Cost, Double> measure(List<Call> calls, List<String> reply) {
    Connection client = CostLoad.connect(simulation, 0);
    simulation.awaitConvergence();
    Map<Cost, Double> costs = simulation.meter.measure(() -> simulation.query(client, calls));
    assertEquals(reply, Call.last(calls).texts());
    return costs;
  }

  private static void assertRounds(int most, Map<Cost, Double> costs) {
    assertTrue(costs.get(Cost.ROUNDS) <= most, "more than " + most + " rounds: " + costs);
  }
}
