package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Consistency;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Commands on keys of the higher levels, on three whole nodes in virtual time. */
@ParameterizedClass
@EnumSource(names = {"TRANSACTIONAL", "LINEARIZABLE"})
class ConsistencyLevelsTest {
  private final Consistency level;
  private Simulation simulation;

  ConsistencyLevelsTest(Consistency level) {
    this.level = level;
  }

  @BeforeEach
  void start(@TempDir Path directory) {
    simulation = Simulation.start(new Setup(1, 3, 2, Set.of(), true), directory);
    simulation.setLevel("default", level);
  }

  @AfterEach
  void stop() {
    simulation.nodes.forEach(SimulatedNode::close);
  }

  private Call begin(String line) {
    Call call = new Call(List.of(line.split(" "))).orError("ERR");
    simulation.connect().send(call, () -> {});
    return call;
  }

  private String replyTo(Call call) {
    simulation.await("reply to " + call, () -> call.reply != null);
    return String.join(" ", call.texts());
  }

  private String ask(String line) {
    return replyTo(begin(line));
  }

  @Test
  void commandsOnSeveralKeys_areAtomic() {
    List<Call> reads = new ArrayList<>();
    List<Call> counts = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      begin("MSET a " + i + " b " + i + " c " + i);
      reads.add(begin("MGET a b c a"));
      counts.add(begin(i % 3 == 0 ? "DEL a b c" : "EXISTS a b c"));
      simulation.time.advanceMillis(2);
    }

    reads.forEach(
        read -> assertTrue(replyTo(read).matches("|(\\d+) \\1 \\1 \\1"), read.toString()));
    assertEquals(Set.of("0", "3"), counts.stream().map(this::replyTo).collect(Collectors.toSet()));
  }

  @Test
  void combinedRead_seesAllItsKeys() {
    ask("PFADD a x y");
    ask("PFADD b y z");

    assertEquals("3", ask("PFCOUNT a b"));
  }

  @Test
  void blockedClients_areServedInOrder_withoutPolling() {
    ask("XGROUP CREATE s g 0 MKSTREAM");
    List<Call> waiting = new ArrayList<>();
    for (String line :
        List.of(
            "BLPOP other q 0",
            "BLMOVE q taken LEFT LEFT 0",
            "BLPOP q 0",
            "XREAD BLOCK 0 STREAMS s $",
            "XREADGROUP GROUP g ann BLOCK 0 STREAMS s >")) {
      waiting.add(begin(line));
      simulation.time.advanceMillis(100);
    }
    assertTrue(ask("XINFO CONSUMERS s g").contains("ann"));

    ask("RPUSH q 1 2 3");
    ask("XADD s 1-1 f v");
    simulation.time.advanceMillis(300);

    assertEquals(
        List.of("q 1", "2", "q 3", "s 1-1 f v", "s 1-1 f v"),
        waiting.stream().map(call -> String.join(" ", call.texts())).toList());
    assertEquals("2", ask("LRANGE taken 0 -1"));
    assertEquals("", ask("BLPOP q 0.1"));
  }

  @Test
  void blockingPop_prefersItsFirstKey_whenOneTransactionFillsBoth() {
    for (int i = 0; i < 12; i++) {
      String high = (i % 3 == 0 ? "{q}high" : "high") + i;
      String low = "{q}low" + i;
      List<Call> workers =
          Stream.generate(() -> block("BLPOP " + high + " " + low + " 0"))
              .limit(1 + i % 2)
              .toList();

      simulation.query(
          Call.transaction(
              List.of(new Call("RPUSH", low, "x"), new Call("RPUSH", high, "x", "x"))));

      workers.forEach(worker -> assertEquals(high + " x", replyTo(worker)));
    }
  }

  @Test
  void blockingPop_leavesItsFirstKeyToAnOlderClient() {
    for (int i = 0; i < 12; i++) {
      Call older = block("BZPOPMIN high" + i + " 0");
      Call younger = block("BZPOPMIN high" + i + " low" + i + " 0");

      simulation.query(
          Call.transaction(
              List.of(new Call("ZADD", "low" + i, 1, "x"), new Call("ZADD", "high" + i, 1, "x"))));
      simulation.time.advanceMillis(200);

      assertEquals(List.of("low" + i, "x"), younger.texts());
      assertEquals(List.of("high" + i, "x"), older.texts());
    }
  }

  private Call block(String line) {
    Call call = begin(line);
    simulation.time.advanceMillis(20);
    return call;
  }

  @Test
  void expiredField_isRemovedByATransaction() {
    ask("HSET h f v");
    ask("HPEXPIRE h 100 FIELDS 1 f");

    simulation.await("removal", () -> ask("DBSIZE").equals("0"));
  }

  @Test
  @Tag("long")
  @Tag("simulation")
  void commandsOfSeveralSteps_runInOne() {
    List<Integer> items = IntStream.range(0, 40_000).boxed().toList();
    assertEquals("40000", replyTo(simulation.query("RPUSH", "{a}1", items)));

    assertEquals("OK", ask("RENAME {a}1 {a}2"));
    assertEquals("OK", replyTo(simulation.query("RESTORE", "copy", 0, ask("DUMP {a}2"))));
    assertEquals("OK", ask("LTRIM copy 30000 -1"));

    assertEquals(10_000, simulation.query("LRANGE", "copy", 0, -1).items().size());
  }

  @Test
  void writeWithAToken_isRefusedUnderConflictsNewest() {
    simulation.setKeyspace("default", "CONFLICTS", "newest");
    ask("SET k old");
    String token =
        simulation.query("GET", "k", "CONTEXT").texts().stream()
            .max(Comparator.comparingInt(String::length))
            .orElseThrow();

    assertTrue(
        ask("SET k new CONTEXT " + token)
            .startsWith("-ERR CONTEXT needs a keyspace with consistency eventual"));
    assertEquals("old", ask("GET k"));
  }
}
