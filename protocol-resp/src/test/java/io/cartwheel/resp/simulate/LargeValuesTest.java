package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.ring.Consistency;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands at the higher levels on keys whose values together exceed a transaction's memory. */
class LargeValuesTest {
  private static final int LIMIT_BYTES = 512 << 10;
  private static final String VALUE = "v".repeat(LIMIT_BYTES / 8);

  /** Transactional and linearizable, in many slots and in one. */
  private static final List<String> PREFIXES = List.of("t", "l", "t{k}");

  Simulation simulation;

  @BeforeEach
  void start(@TempDir Path directory) {
    simulation = Simulation.start(new Setup(1, 4, 1, Set.of(), true), directory);
    for (SimulatedNode node : simulation.nodes) {
      node.kill();
      node.nodeLimits =
          TestSettings.limits(
              1 << 20, 10, 100, 86_400_000, 5_000, 64 << 20, 16 << 20, 64 << 20, LIMIT_BYTES);
      node.start();
    }
    simulation.awaitConvergence();
    simulation.setLevel("t", Consistency.TRANSACTIONAL);
    simulation.setLevel("l", Consistency.LINEARIZABLE);
  }

  @AfterEach
  void stop() {
    simulation.allNodes().forEach(SimulatedNode::close);
  }

  @Test
  void commandsThatNeedNoValues_neitherLoadNorSendThem() {
    for (String prefix : PREFIXES) {
      List<String> keys = fill(prefix);
      assertTrue(
          simulation
              .query(List.of(new Call("MGET", keys).orError("ERR transaction exceeds")))
              .isRefused());
      assertCheap("12", "EXISTS", keys);
      assertCheap("12", "DEL", keys);
      assertCheap("0", "TOUCH", keys);
      assertCheap(
          "OK", "MSET", fill(prefix).stream().flatMap(key -> Stream.of(key, "short")).toList());
    }
  }

  @Test
  void transactionsAndScripts_fetchOnlyTheValuesThatTheyRead() {
    String script =
        "local v = redis.call('GET', ARGV[12]) return {v, redis.call('DEL', unpack(ARGV))}";
    for (String prefix : PREFIXES) {
      List<String> keys = fill(prefix);
      List<Call> commands =
          List.of(
              new Call("TTL", keys.get(0)),
              new Call("APPEND", keys.get(0), "w"),
              new Call("DEL", keys.subList(1, 12)));
      assertEquals(
          List.of("-1", "" + (VALUE.length() + 1), "11"),
          simulation.query(Call.transaction(commands)).texts());
      assertEquals(List.of(VALUE + "w"), simulation.query("GET", keys.get(0)).texts());
      assertEquals(
          List.of(VALUE, "12"),
          simulation.query("EVAL", script + " --" + prefix, 12, fill(prefix), keys).texts());
      assertEquals(List.of(VALUE, "12"), simulation.query("EVAL", script, 0, fill(prefix)).texts());
    }
  }

  @Test
  void lengths_areKnownWithoutTheValues() {
    String script =
        "local n = 0 for _, k in ipairs(ARGV) do n = n + redis.call('STRLEN', k) end return n";
    for (String prefix : PREFIXES) {
      List<String> keys = fill(prefix);
      List<Call> lengths = keys.stream().map(key -> new Call("STRLEN", key)).toList();
      assertEquals(
          Collections.nCopies(12, "" + VALUE.length()),
          simulation.query(Call.transaction(lengths)).texts());
      assertEquals(
          List.of("" + 12 * VALUE.length()), simulation.query("EVAL", script, 0, keys).texts());
    }
  }

  @Test
  void partsOfATransactionalString_areReadAndEditedWithoutTheRest() {
    int length = 3 * VALUE.length();
    simulation.query("SET", "t", "v".repeat(length));

    assertCheap("0", "SETBIT", "t", 7, 1);
    assertCheap("118", "BITFIELD", "t", "SET", "u8", 8 * 100_000, 65);
    assertCheap("" + (length + 1), "APPEND", "t", "!");
    assertCheap("1", "EXPIRE", "t", 1_000);
    assertCheap("1", "PERSIST", "t");
    List<Call> commands =
        List.of(
            new Call("SETRANGE", "t", 9_000, "w"),
            new Call("APPEND", "t", "x"),
            new Call("GETRANGE", "t", 8_999, 9_001),
            new Call("BITCOUNT", "t", -1, -1));
    assertEquals(
        List.of("" + (length + 1), "" + (length + 2), "vwv", "4"),
        simulation.query(Call.transaction(commands)).texts());

    StringBuilder expected = new StringBuilder("v".repeat(length)).append("!x");
    expected.setCharAt(0, 'w');
    expected.setCharAt(9_000, 'w');
    expected.setCharAt(100_000, 'A');
    assertEquals(List.of(expected.toString()), simulation.query("GET", "t").texts());
  }

  @Test
  void commandOnTheWholeValue_seesTheEarlierEditsOfItsTransaction() {
    String edited = "w" + VALUE + "x";
    simulation.query("SET", "t1", VALUE + "v");
    List<Call> commands =
        List.of(
            new Call("SETRANGE", "t1", 0, "w"),
            new Call("APPEND", "t1", "x"),
            new Call("COPY", "t1", "t2"),
            new Call("SETRANGE", "t1", 1, "y"),
            new Call("GETRANGE", "t1", 0, 2));

    List<String> replies = simulation.query(Call.transaction(commands)).texts();

    assertEquals("wyv", replies.get(4));
    assertEquals(List.of(edited), simulation.query("GET", "t2").texts());
    assertEquals(List.of("wy" + edited.substring(2)), simulation.query("GET", "t1").texts());
  }

  @Test
  void shortScript_fetchesOnlyTheBlocksThatItTouches() {
    String call = "return redis.call(ARGV[1], KEYS[1], unpack(ARGV, 2))";
    int length = 3 * VALUE.length();
    simulation.query("SET", "t", "v".repeat(length));

    assertCheap("" + length, "EVAL", call, 1, "t", "STRLEN");
    assertCheap("0", "EVAL", call, 1, "t", "SETBIT", 7, 1);
    assertCheap("wv", "EVAL", call, 1, "t", "GETRANGE", 0, 1);
    assertCheap("1", "EVAL", call, 1, "t", "DEL");
  }

  @Test
  void shortScript_thatTurnsOutToNeedTheWholeValue_editsItOnce() {
    String script =
        "redis.call('APPEND', KEYS[1], 'x') redis.pcall('COPY', KEYS[1], KEYS[2], 'REPLACE')"
            + " return redis.call('GET', KEYS[2])";
    Supplier<Call> call = () -> new Call("EVAL", script, 2, "t{k}1", "t{k}2");
    simulation.query("SET", "t{k}1", VALUE + "v");

    assertEquals(List.of(VALUE + "vx"), simulation.query(List.of(call.get())).texts());
    assertEquals(
        List.of(VALUE + "vxx"), simulation.query(Call.transaction(List.of(call.get()))).texts());
    assertEquals(
        List.of(VALUE + "vxxxx"), simulation.query(List.of(call.get(), call.get())).texts());
    assertEquals(List.of(VALUE + "vxxxx"), simulation.query("GET", "t{k}2").texts());
  }

  @Test
  void shortScript_fetchesItsWholeValuesTogether() {
    List<String> keys = List.of("t{k}1", "t{k}2", "t{k}3");
    keys.forEach(key -> simulation.query("SET", key, VALUE + "v"));

    for (SimulatedNode node : simulation.allNodes()) {
      assertEquals(roundsToRead(keys.subList(0, 1), node), roundsToRead(keys, node));
    }
  }

  private long roundsToRead(List<String> keys, SimulatedNode node) {
    String script = "for _, key in ipairs(KEYS) do redis.call('GET', key) end return 1";
    Call call = new Call("EVAL", script, keys.size(), keys);
    long before = node.count("transaction.rounds");
    assertEquals(
        List.of("1"), simulation.query(new Connection(simulation, node), List.of(call)).texts());
    return node.count("transaction.rounds") - before;
  }

  private List<String> fill(String prefix) {
    List<String> keys = IntStream.range(0, 12).mapToObj(i -> prefix + i).toList();
    keys.forEach(key -> simulation.query("SET", key, VALUE));
    return keys;
  }

  private void assertCheap(String reply, Object... words) {
    double bytes =
        simulation
            .meter
            .measure(() -> assertEquals(List.of(reply), simulation.query(words).texts()))
            .get(CostMeter.Cost.BYTES);
    assertTrue(bytes < VALUE.length(), words[0] + " sends " + bytes + " bytes");
  }
}
