package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.ring.Consistency;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The round trips and the order of blocking pops, on three whole nodes in virtual time. */
@Tag("long")
@Tag("simulation")
@ParameterizedClass
@EnumSource(Consistency.class)
class BlockingPopsTest {
  private static final long ROUND_TRIP_NANOS = 2_000_000;
  private static final long CLIENT_NANOS = 1_000;
  private static final List<String> LISTS = List.of("a", "b", "c", "d");

  /**
   * For 60 workers, who would need 120 or more one by one. The linearizable count includes syncs.
   */
  private static final Map<Consistency, Integer> WAVE_ROUND_TRIPS =
      Map.of(Consistency.EVENTUAL, 6, Consistency.TRANSACTIONAL, 12, Consistency.LINEARIZABLE, 30);

  private final Consistency level;
  private Simulation simulation;
  private String lostStep = "";
  private String deafNode = "";

  BlockingPopsTest(Consistency level) {
    this.level = level;
  }

  @BeforeEach
  void start(@TempDir Path directory) {
    simulation = Simulation.start(new Setup(1, 3, 2, Set.of(), true), directory);
    if (level != Consistency.EVENTUAL) {
      simulation.setLevel("default", level);
    }
    simulation.time.advanceMillis(5_000);
    simulation.network.setWeather((from, to, message, drawnNanos) ->
        new VirtualNetwork.Passage(
            FaultSchedule.isOfStep(message, lostStep) || to.equals(deafNode)
                ? List.of()
                : List.of(ROUND_TRIP_NANOS / 2),
            false));
  }

  @AfterEach
  void stop() {
    simulation.nodes.forEach(SimulatedNode::close);
  }

  private Connection connect(int node) {
    return connect(node, node % 2);
  }

  private Connection connect(int node, int loop) {
    return new Connection(simulation, simulation.nodes.get(node), CLIENT_NANOS, loop);
  }

  private Call begin(Connection connection, Object... words) {
    Call call = new Call(words).orError("WRONGTYPE");
    connection.send(call, () -> {});
    return call;
  }

  private Call ask(Connection connection, Object... words) {
    Call call = begin(connection, words);
    simulation.await("reply to " + call, () -> call.reply != null);
    simulation.time.advanceMillis(20);
    return call;
  }

  private static long roundTrips(long fromNanos, long toNanos) {
    return (toNanos - fromNanos) / ROUND_TRIP_NANOS;
  }

  private static long roundTrips(Call call) {
    return roundTrips(call.beganNanos, call.endedNanos);
  }

  private static List<Integer> items(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  /** Workers that block one after the other, each at the node that the function names. */
  private List<Call> block(int count, IntUnaryOperator node, Object... words) {
    List<Call> workers = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      workers.add(begin(connect(node.applyAsInt(i), i / 3 % 2), words));
      simulation.time.advanceMillis(2);
    }
    simulation.time.advanceMillis(50);
    return workers;
  }

  /** The oldest workers have an item each, and no other has any. */
  private void assertOldestServed(List<Call> workers, int count) {
    simulation.await(
        "items", () -> workers.stream().filter(one -> one.reply != null).count() >= count);
    simulation.time.advanceMillis(50);
    assertEquals(
        items(count),
        items(workers.size()).stream().filter(i -> workers.get(i).reply != null).toList());
    assertEquals(count, workers.stream().limit(count).map(Call::texts).distinct().count());
  }

  @Test
  void emptyLists_addOneRoundTripInAll() {
    long added = 0;
    for (int node = 0; node < simulation.nodes.size(); node++) {
      Connection worker = connect(node);
      for (String full : LISTS) {
        ask(worker, "RPUSH", full, "x", "y");
        long alone = roundTrips(ask(worker, "BRPOP", full, 1));

        Call pop = ask(worker, "BRPOP", LISTS, 1);

        assertEquals(List.of(full, "x"), pop.texts());
        added += roundTrips(pop) - alone;
        assertTrue(
            level == Consistency.LINEARIZABLE || roundTrips(pop) <= alone + 1, pop::toString);
      }
    }
    // The syncs of a linearizable pop take random times, so only its mean is bounded.
    assertTrue(added <= (long) simulation.nodes.size() * LISTS.size(), added + " round trips");
  }

  @Test
  void backlogInTheFirstList_addsNoRoundTrip_untilItIsGone() {
    Connection worker = connect(0);
    ask(worker, "RPUSH", "a", items(40));
    ask(worker, "RPUSH", "d", "x", "y");
    long alone = roundTrips(ask(worker, "BRPOP", "a", 1));
    ask(worker, "BRPOP", LISTS, 1);

    Call next = ask(worker, "BRPOP", LISTS, 1);
    assertTrue(level == Consistency.LINEARIZABLE || roundTrips(next) == alone, next::toString);

    ask(worker, "DEL", "a");
    assertEquals(List.of("d", "y"), ask(worker, "BRPOP", LISTS, 1).texts());
  }

  @Test
  void keys_areTriedInTheCommandsOrder() {
    Connection worker = connect(1);
    ask(worker, "ZADD", "d", 1, "low");
    ask(worker, "SET", "c", "text");
    ask(worker, "ZADD", "b", 2, "high");

    assertEquals(List.of("b", "high"), ask(worker, "BZPOPMIN", LISTS, 1).texts().subList(0, 2));
    assertTrue(ask(worker, "BZPOPMIN", LISTS, 1).texts().get(0).startsWith("-WRONGTYPE"));
  }

  @Test
  void nodeThatHasMissedAWrite_doesNotPassOverThatKey() {
    Assumptions.assumeTrue(
        level == Consistency.LINEARIZABLE, "only linearizable keys promise this");
    ask(connect(0), "RPUSH", "d", "low");
    deafNode = "n2";
    ask(connect(0), "RPUSH", "a", "high");
    ask(connect(0), "SET", "b", "text");
    deafNode = "";

    Call typed = begin(connect(2), "BRPOP", "b", "d", 1);
    Call preferred = ask(connect(2), "BRPOP", "a", "d", 1);

    simulation.await("the error", () -> typed.reply != null);
    assertEquals(List.of("a", "high"), preferred.texts());
    assertTrue(typed.texts().get(0).startsWith("-WRONGTYPE"), typed::toString);
  }

  @Test
  void workerOnEmptyLists_isWokenWheneverThePushComes() {
    Connection producer = connect(0);
    Connection worker = connect(1);
    for (int delayMillis = 0; delayMillis < 12; delayMillis++) {
      Call pop = begin(worker, "BRPOP", LISTS, 0);
      simulation.time.advanceMillis(delayMillis);

      Call push = ask(producer, "RPUSH", LISTS.get(delayMillis % LISTS.size()), "x");

      simulation.await("item", () -> pop.reply != null);
      assertTrue(roundTrips(push.endedNanos, pop.endedNanos) <= 12, pop + " after " + push);
    }
  }

  @Test
  void manyWorkers_theOldestAreServedInAFewRoundTrips() {
    // Most of the oldest are at one node, so shares by the nodes' numbers of workers would be
    // unfair.
    List<Call> workers = block(120, i -> i < 50 && i % 10 > 1 ? 0 : i % 3, "BRPOP", "jobs", 0);

    Call push = ask(connect(2), "RPUSH", "jobs", items(60));

    assertOldestServed(workers, 60);
    long lastNanos =
        workers.stream().limit(60).mapToLong(one -> one.endedNanos).max().orElseThrow();
    long roundTrips = roundTrips(push.endedNanos, lastNanos);
    assertTrue(roundTrips <= WAVE_ROUND_TRIPS.get(level), roundTrips + " round trips");
    ask(connect(2), "RPUSH", "jobs", "next");
    assertOldestServed(workers, 61);
  }

  private static List<Integer> itemsOf(List<Call> workers) {
    return workers.stream().map(one -> Integer.valueOf(one.texts().get(1))).toList();
  }

  @Test
  void manyWorkersOfOneNode_getTheItemsInTheirOrder() {
    List<Call> workers = block(24, i -> 1, "BLPOP", "jobs", 0);

    ask(connect(0), "RPUSH", "jobs", items(24));

    assertOldestServed(workers, 24);
    assertEquals(items(24), itemsOf(workers));
  }

  @Test
  void manyWorkersOfAllNodes_getTheItemsInTheirOrder_orNodeByNodeInTransactions() {
    for (int first = 0; first < 3; first++) {
      int shift = first;
      List<Call> workers = block(24, i -> (i + shift) % 3, "BLPOP", "jobs", 0);

      ask(connect(0), "RPUSH", "jobs", items(24));

      assertOldestServed(workers, 24);
      assertEquals(
          items(24).stream().map(i -> level.isTransactional() ? i % 3 * 8 + i / 3 : i).toList(),
          itemsOf(workers));
    }
  }

  @Test
  void manyWorkersThatTakeSeveralItems_leaveThemToTheOldest() {
    for (int first = 0; first < 3; first++) {
      int shift = first;
      List<Call> workers =
          block(18, i -> (i + shift) % 3, "BLMPOP", 0, 1, "jobs" + first, "LEFT", "COUNT", 10);

      ask(connect(0), "RPUSH", "jobs" + first, items(35));

      assertOldestServed(workers, 4);
      assertEquals(
          List.of(11, 11, 11, 6),
          workers.stream().limit(4).map(one -> one.texts().size()).toList());
    }
  }

  @Test
  void workersThatBlockedAtOnce_workOffABacklogTogether() {
    List<Call> taken = new ArrayList<>();
    IntStream.range(0, 24).forEach(i -> keepWorking(connect(i % 3), taken));
    simulation.time.advanceMillis(50);

    Call push = ask(connect(0), "RPUSH", "jobs", items(240));

    simulation.await("all jobs", () -> taken.size() == 240);
    long roundTrips = roundTrips(push.endedNanos, Call.last(taken).endedNanos);
    assertTrue(roundTrips <= 9 * WAVE_ROUND_TRIPS.get(level), roundTrips + " round trips");
    assertEquals(240, taken.stream().map(Call::texts).distinct().count());
  }

  private void keepWorking(Connection worker, List<Call> taken) {
    Call pop = new Call("BRPOP", "jobs", 0);
    worker.send(
        pop,
        () -> {
          taken.add(pop);
          keepWorking(worker, taken);
        });
  }

  @Test
  void manyMoves_takeEachItemOnce_beforeANewcomer() {
    List<Call> workers = block(30, i -> i % 3, "BRPOPLPUSH", "jobs", "active", 0);
    Connection producer = connect(0);

    begin(producer, "RPUSH", "jobs", items(30));
    Call newcomer = begin(producer, "BRPOPLPUSH", "jobs", "active", 0);

    assertOldestServed(workers, 30);
    assertNull(newcomer.reply);
    assertEquals(List.of("30"), simulation.query("LLEN", "active").texts());
  }

  @Test
  void manyWorkers_preferTheirFirstKey_whenOneTransactionFillsBoth() {
    for (int low : new int[] {5, 20}) {
      List<String> keys = List.of("{" + low + "}high", "{" + low + "}low");
      List<Call> workers = block(24, i -> i % 3, "BRPOP", keys, 0);

      simulation.query(
          Call.transaction(
              List.of(
                  new Call("RPUSH", keys.get(1), items(low)),
                  new Call("RPUSH", keys.get(0), items(24)))));

      assertOldestServed(workers, 24);
      assertEquals(List.of("" + low), simulation.query("LLEN", keys.get(1)).texts());
    }
  }

  @Test
  void messagesOfAWaveAreLost_allWorkersAreServedAnyway() {
    for (String step : List.of("Admit", "Admitted")) {
      List<Call> workers = block(30, i -> i % 3, "BRPOP", step, 0);
      lostStep = step;

      Call push = ask(connect(0), "RPUSH", step, items(30));

      assertOldestServed(workers, 30);
      workers.forEach(
          one -> assertTrue(one.endedNanos - push.endedNanos < 4_000_000_000L, one::toString));
    }
  }
}
