package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.resp.protocol.Reply;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Commands on keys of one slot that are too large for one step. With short values a step holds few
 * bytes, so a few long elements exceed it. One of the four nodes owns none of the keys.
 * Transactional keys also have two gateways.
 */
@Tag("slow")
class LargeCommandsTest {
  private static final int MAX_VALUE_BYTES = 64 << 10;
  private static final int COUNT = 80;
  private static final String PADDING = "x".repeat(60_000);
  private static final String ALL = Integer.toString(COUNT);

  @TempDir Path directory;
  private Simulation simulation;

  private void start(Consistency level, long transactionBytes) {
    simulation = Simulation.prepare(new Setup(1, 4, 1, Set.of(), false), directory);
    for (SimulatedNode node : simulation.nodes) {
      node.config.maxValueSizeBytes = MAX_VALUE_BYTES;
      node.nodeLimits =
          TestSettings.limits(
              MAX_VALUE_BYTES,
              10,
              100,
              86_400_000,
              5_000,
              64 << 20,
              0,
              256 << 20,
              transactionBytes);
    }
    simulation.startAt(level);
    if (level == Consistency.TRANSACTIONAL) {
      simulation.gateways.startTwo();
    }
  }

  private void start(Consistency level) {
    start(level, 100 << 20);
  }

  @AfterEach
  void stop() {
    simulation.allNodes().forEach(SimulatedNode::close);
  }

  @Test
  void commandsThatStore_runAsTransactions_atOwnersAndOtherNodes() {
    start(Consistency.EVENTUAL);
    checkStores();
  }

  @Tag("long")
  @Tag("simulation")
  @ParameterizedTest
  @EnumSource(names = {"TRANSACTIONAL", "LINEARIZABLE"})
  void commandsThatStore_workAtTheHigherLevels(Consistency level) {
    start(level);
    checkStores();
  }

  private void checkStores() {
    fillList("{t}list");
    for (SimulatedNode node : simulation.allNodes()) {
      String copy = "{t}" + node;
      assertTransaction(List.of(ALL), node, new Call("SORT", "{t}list", "BY", "no", "STORE", copy));
      assertEquals(List.of(element(COUNT - 1)), simulation.query("LINDEX", copy, -1).texts());
    }
  }

  @ParameterizedTest
  @EnumSource(Consistency.class)
  void queries_runAsTransactions(Consistency level) {
    start(level);
    simulation.query("SADD", "{t}set", PADDING);
    for (SimulatedNode node : simulation.allNodes()) {
      Call draw = new Call("SRANDMEMBER", "{t}set", -COUNT);
      assertTransaction(Collections.nCopies(COUNT, PADDING), node, draw);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"EVENTUAL", "TRANSACTIONAL"})
  void largeCommand_keepsItsPlaceInAPipeline_inMulti_andInAScript(Consistency level) {
    start(level);
    fillList("{t}list");
    List<Call> pipeline = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      pipeline.add(new Call("RPUSH", "{t}copy", "before"));
      pipeline.add(new Call("LLEN", "{t}copy"));
    }
    pipeline.add(new Call("SORT", "{t}list", "BY", "no", "STORE", "{t}copy"));
    pipeline.add(new Call("RPUSH", "{t}copy", "after"));
    assertEquals(List.of("" + (COUNT + 1)), simulation.query(pipeline).texts());

    Call store = new Call("SORT", "{t}list", "BY", "no", "STORE", "{t}multi");
    assertEquals(List.of(ALL), simulation.query(Call.transaction(List.of(store))).texts());
    String script = "return redis.call('SORT', KEYS[1], 'BY', 'no', 'STORE', KEYS[2])";
    assertEquals(List.of(ALL), simulation.query("EVAL", script, 2, "{t}list", "{t}eval").texts());
  }

  @ParameterizedTest
  @EnumSource(names = {"EVENTUAL", "TRANSACTIONAL"})
  void commandsOnManyLongStrings_runAsTransactions(Consistency level) {
    start(level);
    List<String> keys = IntStream.range(0, COUNT).mapToObj(i -> "{t}" + i).toList();
    List<String> pairs = keys.stream().flatMap(key -> Stream.of(key, PADDING)).toList();
    for (SimulatedNode node : simulation.allNodes()) {
      simulation.query("DEL", keys);
      assertTransaction(List.of("1"), node, new Call("MSETNX", pairs));
      assertTransaction(List.of("60000"), node, new Call("BITOP", "AND", "{t}all", keys));
    }
    assertEquals(List.of(PADDING), simulation.query("GET", "{t}all").texts());
  }

  @Test
  void msetThatFitsNeitherAStepNorATransaction_goesKeyByKey() {
    start(Consistency.EVENTUAL, 300_000);
    List<String> keys = IntStream.range(0, COUNT).mapToObj(i -> "{t}" + i).toList();
    keys.forEach(key -> simulation.query("SET", key, PADDING));
    String value = "y".repeat(3_000);
    Call mset = new Call("MSET", keys.stream().flatMap(key -> Stream.of(key, value)).toList());
    assertTransaction(List.of("OK"), simulation.nodes.get(0), mset);
    assertEquals(List.of(value), simulation.query("GET", "{t}7").texts());
  }

  @ParameterizedTest
  @EnumSource(names = {"EVENTUAL", "TRANSACTIONAL"})
  void blockingPop_takesAllThatItAsksFor_atOnceAndAfterWaiting(Consistency level) {
    start(level);
    fillSortedSet("{t}ready");
    Call atOnce = simulation.query("BZMPOP", 0, 1, "{t}ready", "MIN", "COUNT", COUNT);
    assertEquals(1 + COUNT, atOnce.texts().size());
    assertEquals(List.of("0"), simulation.query("EXISTS", "{t}ready").texts());

    fillSortedSet("{t}next");
    Call large = waitFor(0, new Call("BZMPOP", 0, 1, "{t}queue", "MIN", "COUNT", COUNT - 1));
    Call small = waitFor(1, new Call("BZPOPMIN", "{t}queue", 0));
    simulation.query("RENAME", "{t}next", "{t}queue");
    simulation.await("both pops", () -> large.reply != null && small.reply != null);
    assertEquals(COUNT, large.texts().size());
    assertEquals(element(COUNT - 1), small.texts().get(1));
  }

  @Test
  void blockingPopThatExceedsAStepWhileItFindsNothing_timesOut_orIsServedLater() {
    start(Consistency.EVENTUAL);
    List<String> keys = IntStream.range(0, 25).mapToObj(i -> "{t}" + element(i)).toList();

    Call inVain = waitFor(0, new Call("BLPOP", keys, "0.05"));
    simulation.time.advanceMillis(300);
    assertEquals(Reply.NULL, inVain.reply);

    Call served = waitFor(0, new Call("BLPOP", keys, 0));
    simulation.query("RPUSH", keys.get(7), "job");
    simulation.time.advanceMillis(500);
    assertEquals(List.of(keys.get(7), "job"), served.texts());
  }

  private Call waitFor(int node, Call pop) {
    new Connection(simulation, simulation.nodes.get(node)).send(pop, () -> {});
    simulation.time.advanceMillis(100);
    return pop;
  }

  @Test
  void rename_isOneTransaction_butCopyTakesSteps() {
    start(Consistency.EVENTUAL);
    fillList("{t}a");
    SimulatedNode node = simulation.nodes.get(0);
    assertTransaction(List.of("OK"), node, new Call("RENAME", "{t}a", "{t}b"));
    long before = transactions();
    assertEquals(List.of("1"), simulation.query("COPY", "{t}b", "{t}c").texts());
    assertEquals(before, transactions());
    assertEquals(List.of("0"), simulation.query("EXISTS", "{t}a").texts());
    assertEquals(List.of(ALL), simulation.query("LLEN", "{t}c").texts());
  }

  @ParameterizedTest
  @EnumSource(names = {"EVENTUAL", "TRANSACTIONAL"})
  void largeBloomFilter_isRenamedAndCopied_withItsExpiry(Consistency level) {
    start(level);
    List<Integer> items = IntStream.range(0, 1_000).boxed().toList();
    simulation.query("BF.RESERVE", "{t}a", "0.001", 1_000_000);
    simulation.query("BF.MADD", "{t}a", items);
    simulation.query("EXPIRE", "{t}a", 1_000);
    List<String> expiry = simulation.query("PEXPIRETIME", "{t}a").texts();

    assertTransaction(List.of("OK"), simulation.nodes.get(0), new Call("RENAME", "{t}a", "{t}b"));
    assertEquals(List.of("1"), simulation.query("COPY", "{t}b", "{t}c").texts());

    assertEquals(List.of("0"), simulation.query("EXISTS", "{t}a").texts());
    for (String key : List.of("{t}b", "{t}c")) {
      assertEquals(expiry, simulation.query("PEXPIRETIME", key).texts());
      assertEquals(List.of("1000"), simulation.query("BF.CARD", key).texts());
      assertEquals(
          Collections.nCopies(items.size(), "1"),
          simulation.query("BF.MEXISTS", key, items).texts());
    }
  }

  @Test
  void beyondTheMemoryOfATransaction_renameTakesSteps_andOtherCommandsChangeNothing() {
    start(Consistency.EVENTUAL, 2 << 20);
    fillList("{t}a");
    assertEquals(List.of("OK"), simulation.query("RENAME", "{t}a", "{t}b").texts());
    assertEquals(List.of(ALL), simulation.query("LLEN", "{t}b").texts());
    Call store = new Call("SORT", "{t}b", "BY", "no", "STORE", "{t}a");
    assertTrue(simulation.query(List.of(store.orError("ERR transaction exceeds"))).isRefused());
    assertEquals(List.of("0"), simulation.query("EXISTS", "{t}a").texts());
  }

  @Test
  void restoreThatTakesStepsAlone_isAtomicInMulti() {
    start(Consistency.EVENTUAL);
    simulation.query("RPUSH", "{t}a", Collections.nCopies(12_000, "x"));
    String payload = simulation.query("DUMP", "{t}a").texts().get(0);
    List<Call> restore = List.of(new Call("RESTORE", "{t}b", 0, payload), new Call("LLEN", "{t}b"));
    assertEquals(List.of("OK", "12000"), simulation.query(Call.transaction(restore)).texts());
  }

  @Tag("long")
  @Tag("simulation")
  @ParameterizedTest
  @EnumSource(names = {"EVENTUAL", "TRANSACTIONAL"})
  void moreElementsThanAStepChanges_areStoredAndPopped(Consistency level) {
    start(level);
    for (int from = 0; from < 34_000; from += 1_000) {
      List<Integer> words = IntStream.range(2 * from, 2 * from + 2_000).boxed().toList();
      simulation.query("ZADD", "{t}" + from % 2_000, words);
    }
    assertEquals(
        List.of("34000"), simulation.query("ZUNIONSTORE", "{t}all", 2, "{t}0", "{t}1000").texts());
    assertEquals(
        1 + 34_000, simulation.query("ZMPOP", 1, "{t}all", "MIN", "COUNT", 40_000).texts().size());
  }

  private static String element(int index) {
    return index + PADDING;
  }

  private void fillList(String key) {
    IntStream.range(0, COUNT).forEach(i -> simulation.query("RPUSH", key, element(i)));
  }

  private void fillSortedSet(String key) {
    IntStream.range(0, COUNT).forEach(i -> simulation.query("ZADD", key, i, element(i)));
  }

  private long transactions() {
    return simulation.allNodes().stream().mapToLong(node -> node.samples("transaction.time")).sum();
  }

  private void assertTransaction(List<String> reply, SimulatedNode node, Call command) {
    long before = transactions();
    assertEquals(
        reply, simulation.query(new Connection(simulation, node), List.of(command)).texts());
    assertEquals(before + 1, transactions());
  }
}
