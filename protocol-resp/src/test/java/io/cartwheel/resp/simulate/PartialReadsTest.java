package io.cartwheel.resp.simulate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.version.BlockLayout;
import io.cartwheel.resp.simulate.CostMeter.Cost;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Commands on a part of a large string, at four nodes of which one is no owner, and a gateway. */
@Tag("slow")
class PartialReadsTest {
  private static final int LENGTH = 1 << 20;
  private static final String KEY = "large";
  private static final String CALL = "return redis.call(unpack(ARGV))";

  /** With their replies, for a value of the letter a that ends in a z. */
  private static final List<Read> READS =
      List.of(
          new Read("" + LENGTH, "STRLEN", KEY),
          new Read("-1", "TTL", KEY),
          new Read("-1", "PEXPIRETIME", KEY),
          new Read("1", "EXISTS", KEY),
          new Read("string", "TYPE", KEY),
          new Read("1", "GETBIT", KEY, 4_000_001),
          new Read("aaz", "GETRANGE", KEY, -3, -1),
          new Read("30", "BITCOUNT", KEY, 500_000, 500_009),
          new Read("" + (3 * LENGTH + 2), "BITCOUNT", KEY),
          new Read("1", "BITPOS", KEY, 1),
          new Read("83", "BITPOS", KEY, 0, 81, -1, "BIT"),
          new Read("97 122", "BITFIELD_RO", KEY, "GET", "u8", 0, "GET", "u8", 8 * LENGTH - 8));

  private record Read(String reply, Call call) {
    Read(String reply, Object... words) {
      this(reply, new Call(words));
    }
  }

  @TempDir Path directory;
  private Simulation simulation;

  @AfterEach
  void stop() {
    simulation.allNodes().forEach(SimulatedNode::close);
  }

  @ParameterizedTest
  @EnumSource(Consistency.class)
  void readOfAPart_costsAboutABlock_atEveryNode(Consistency level) {
    simulation = Simulation.startSteady(4, 2, level, directory);
    if (level == Consistency.TRANSACTIONAL) {
      simulation.gateways.addMetered();
      simulation.gateways.startAll();
    }
    simulation.query("SET", KEY, "a".repeat(LENGTH - 1) + "z");
    // Above eventual, a script that may write is a transaction at the client's node.
    String eval = level == Consistency.EVENTUAL ? "EVAL" : "EVAL_RO";
    List<String> costly = new ArrayList<>();
    for (String state : List.of("set", "edited")) {
      for (SimulatedNode node : simulation.allNodes()) {
        for (Read read : READS) {
          List<String> words = read.call.words;
          Map<String, Supplier<List<Call>>> forms =
              Map.of(
                  "alone", () -> List.of(new Call(words)),
                  "in MULTI", () -> Call.transaction(List.of(new Call(words))),
                  "in a script", () -> List.of(new Call(eval, CALL, 1, KEY, words)));
          for (String form : List.of("alone", "in MULTI", "in a script")) {
            Map<Cost, Double> costs = costOf(node, forms.get(form), read.reply);
            if (costs.get(Cost.BYTES) > 4_096
                || costs.get(Cost.ALLOCATED) > LENGTH / 2.0
                || costs.get(Cost.READS) > 0) {
              costly.add(state + " " + words + " " + form + " at " + node + ": " + costs + "\n");
            }
          }
        }
      }
      simulation.query("SETRANGE", KEY, 300_000, "b");
    }
    assertEquals(List.of(), costly);
  }

  /** Of the second run: the first may have to load the value. */
  private Map<Cost, Double> costOf(SimulatedNode node, Supplier<List<Call>> calls, String reply) {
    Runnable run = () -> assertEquals(reply, at(node, calls.get()), calls.get().toString());
    run.run();
    return simulation.meter.measure(run);
  }

  private String at(SimulatedNode node, List<Call> calls) {
    return String.join(" ", simulation.query(new Connection(simulation, node), calls).texts());
  }

  /** A long field is cached as an object, which each kind of change must replace or remove. */
  @Test
  void longField_isNeverReadStale() {
    simulation = Simulation.startSteady(4, 1, Consistency.EVENTUAL, directory);
    String value = "a".repeat(LENGTH / 8);
    simulation.query("HSET", KEY, "other", 1);

    assertLengthAfter(value, value.length() + 1, "HSET", KEY, "f", value + "b");
    assertLengthAfter(value, 1, "HSET", KEY, "f", "b");
    assertLengthAfter(value, 0, "HDEL", KEY, "f");
    assertLengthAfter(value, 0, "HEXPIRE", KEY, 0, "FIELDS", 1, "f");
    assertLengthAfter(value, 0, "DEL", KEY);
  }

  private void assertLengthAfter(String cached, int length, Object... change) {
    simulation.query("HSET", KEY, "f", cached);
    assertLengthEverywhere(cached.length());
    simulation.query(change);
    assertLengthEverywhere(length);
  }

  private void assertLengthEverywhere(int length) {
    for (SimulatedNode node : simulation.nodes) {
      assertEquals(length, at(node, List.of(new Call("HGET", KEY, "f"))).length());
    }
  }

  @Test
  void manyEditsInOneRequest_copyBlocks_notTheValue() {
    simulation = Simulation.startSteady(4, 1, Consistency.EVENTUAL, directory);
    simulation.query("SET", KEY, "\0".repeat(LENGTH - 100));
    simulation.query("SETBIT", KEY, 0, 1);
    String script = "for i = 1, 700 do redis.call('SETBIT', KEYS[1], i * 11000, 1) end";
    List<Call> mixed = new ArrayList<>();
    for (int i = 1; i <= 100; i++) {
      mixed.add(new Call("SETRANGE", KEY, i * 10_000 + 1, "x"));
      mixed.add(new Call("EXPIRE", KEY, 1_000 + i));
      mixed.add(new Call("APPEND", KEY, "y"));
      mixed.add(new Call("GETBIT", KEY, i));
    }

    Map<Cost, Double> ofScript =
        simulation.meter.measure(() -> simulation.query("EVAL", script, 1, KEY));
    assertEquals(List.of("701"), simulation.query("BITCOUNT", KEY).texts());
    Map<Cost, Double> ofMulti =
        simulation.meter.measure(() -> simulation.query(Call.transaction(mixed)));

    assertEquals(List.of("" + LENGTH), simulation.query("STRLEN", KEY).texts());
    assertTrue(ofScript.get(Cost.ALLOCATED) < 60.0 * LENGTH, ofScript.toString());
    assertTrue(ofMulti.get(Cost.ALLOCATED) < 60.0 * LENGTH, ofMulti.toString());
  }

  @Test
  void randomRanges_ofAStringInTinyBlocks_agreeWithItsBits() {
    simulation = Simulation.startSteady(4, 1, Consistency.EVENTUAL, directory);
    for (SimulatedNode node : simulation.nodes) {
      node.kill();
      node.nodeLimits = node.nodeLimits.withBlocks(new BlockLayout(3, 6));
      node.start();
    }
    simulation.awaitConvergence();
    SplittableRandom random = new SplittableRandom(1);
    StringBuilder value = new StringBuilder();
    for (int round = 0; round < 25; round++) {
      String part =
          String.valueOf("\0\u00ff\u0010\u00f7".charAt(random.nextInt(4)))
              .repeat(1 + random.nextInt(4));
      simulation.query("APPEND", KEY, part);
      value.append(part);
      for (int i = 0; i < 12; i++) {
        Read read = randomRead(value.toString(), random);
        List<Call> calls = i % 2 == 0 ? List.of(read.call) : Call.transaction(List.of(read.call));
        assertEquals(read.reply, at(simulation.any(simulation.nodes), calls), read.call.toString());
      }
    }
  }

  private static Read randomRead(String value, SplittableRandom random) {
    byte[] bytes = value.getBytes(ISO_8859_1);
    int bits = 8 * bytes.length;
    int from = random.nextInt(bits);
    int to = from + random.nextInt(bits - from);
    int start = random.nextBoolean() ? from : from - bits;
    int end = to == bits - 1 ? bits + 100 : random.nextBoolean() ? to : to - bits;
    int bit = random.nextInt(2);
    int[] found =
        IntStream.rangeClosed(from, to)
            .filter(i -> (bytes[i / 8] >> (7 - i % 8) & 1) == bit)
            .toArray();
    return switch (random.nextInt(3)) {
      case 0 ->
          new Read("" + (found.length == 0 ? -1 : found[0]), "BITPOS", KEY, bit, start, end, "BIT");
      case 1 -> {
        int ones = bit == 1 ? found.length : to + 1 - from - found.length;
        yield new Read("" + ones, "BITCOUNT", KEY, start, end, "BIT");
      }
      default ->
          new Read(value.substring(from / 8, to / 8 + 1), "GETRANGE", KEY, start >> 3, end >> 3);
    };
  }
}
