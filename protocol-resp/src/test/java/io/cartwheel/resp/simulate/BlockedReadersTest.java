package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.ring.Consistency;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Clients that block on streams, at each of three members and at a gateway, in virtual time. */
class BlockedReadersTest {
  private static final long HOP_NANOS = 2_000_000;
  private static final long CLIENT_NANOS = 1_000;

  /** Many round trips, but far less than the period at which places are renewed. */
  private static final long PROMPT_MILLIS = 200;

  @TempDir Path directory;
  private Simulation simulation;
  private int names;

  private void start(Consistency level) {
    simulation = Simulation.startSteady(3, 2, level, directory);
    simulation.gateways.add();
    simulation.gateways.startAll();
    VirtualNetwork.Passage hop = new VirtualNetwork.Passage(List.of(HOP_NANOS), false);
    simulation.network.setWeather((from, to, message, drawnNanos) -> hop);
  }

  @AfterEach
  void stop() {
    simulation.allNodes().forEach(SimulatedNode::close);
  }

  private Call begin(SimulatedNode node, Object... words) {
    Call call = new Call(words).orError("NOGROUP");
    new Connection(simulation, node, CLIENT_NANOS, 0).send(call, () -> {});
    return call;
  }

  private Call block(SimulatedNode node, Object... words) {
    Call call = begin(node, words);
    simulation.time.advanceMillis(PROMPT_MILLIS);
    assertNull(call.reply, call::toString);
    return call;
  }

  private void assertPromptly(List<String> expected, Call call) {
    simulation.time.advanceMillis(PROMPT_MILLIS);
    assertEquals(expected, call.texts(), () -> call + " at " + call.node);
  }

  /** Two lists of three new streams with a group each: in one slot, and in several. */
  private List<List<String>> newStreams() {
    List<List<String>> sets = new ArrayList<>();
    for (String prefix : List.of("{" + names++ + "}", names++ + ":")) {
      sets.add(List.of(prefix + "a", prefix + "b", prefix + "c"));
    }
    sets.forEach(
        keys -> keys.forEach(key -> simulation.query("XGROUP", "CREATE", key, "g", 0, "MKSTREAM")));
    return sets;
  }

  private List<String> addToFirstAndLast(List<String> keys, String id) {
    simulation.query(
        Call.transaction(
            List.of(
                new Call("XADD", keys.get(2), id, "f", "last"),
                new Call("XADD", keys.get(0), id, "f", "first"))));
    return List.of(keys.get(0), id, "f", "first", keys.get(2), id, "f", "last");
  }

  @Test
  void entryThatIsStoredDuringTheReadCheck_wakesTheReader() {
    start(Consistency.EVENTUAL);
    for (SimulatedNode node : simulation.allNodes()) {
      for (int leadMillis = 0; leadMillis < 8; leadMillis++) {
        String key = "orders" + names++;
        simulation.query("XADD", key, "1-1", "f", "old");
        simulation.time.advanceMillis(PROMPT_MILLIS);
        begin(node, "XADD", key, "2-1", "f", "new");
        simulation.time.advanceMillis(leadMillis);

        Call read = begin(node, "XREAD", "BLOCK", 0, "STREAMS", key, "1-1");

        assertPromptly(List.of(key, "2-1", "f", "new"), read);
      }
    }
  }

  @ParameterizedTest
  @EnumSource(Consistency.class)
  void reader_getsAllStreamsThatATransactionFills(Consistency level) {
    start(level);
    for (SimulatedNode node : simulation.allNodes()) {
      for (List<String> keys : newStreams()) {
        addToFirstAndLast(keys, "1-1");
        Call read = block(node, "XREAD", "BLOCK", 0, "STREAMS", keys, "$", "$", "$");

        assertPromptly(addToFirstAndLast(keys, "2-1"), read);
      }
    }
  }

  @ParameterizedTest
  @EnumSource(Consistency.class)
  void oneOfSeveralConsumers_getsAllStreamsThatATransactionFills(Consistency level) {
    start(level);
    for (SimulatedNode node : simulation.allNodes()) {
      for (List<String> keys : newStreams()) {
        List<Call> reads = new ArrayList<>();
        for (String name : List.of("x", "y", "z")) {
          reads.add(
              block(
                  node,
                  "XREADGROUP",
                  "GROUP",
                  "g",
                  name,
                  "BLOCK",
                  0,
                  "STREAMS",
                  keys,
                  ">",
                  ">",
                  ">"));
        }

        List<String> added = addToFirstAndLast(keys, "1-1");

        simulation.time.advanceMillis(PROMPT_MILLIS);
        assertEquals(
            List.of(added),
            reads.stream().filter(read -> read.reply != null).map(Call::texts).toList());
      }
    }
  }

  @Test
  void readerThatAnswersAnEarlierCall_getsAllStreamsThatATransactionFills() {
    start(Consistency.EVENTUAL);
    SimulatedNode gateway = simulation.gateways.all.get(0);
    for (int leadMillis = 0; leadMillis < 16; leadMillis++) {
      for (List<String> keys : newStreams()) {
        Call read = block(gateway, "XREAD", "BLOCK", 0, "STREAMS", keys, "1-1", "1-1", "1-1");
        // Calls the reader in vain. It is refused if the transaction overtakes it.
        begin(gateway, "XADD", keys.get(0), "1-1", "f", "old").orError("ERR The ID");
        simulation.time.advanceMillis(leadMillis);

        assertPromptly(addToFirstAndLast(keys, "2-1"), read);
      }
    }
  }

  @Test
  void streamThatIsNamedTwice_isReadAfterEachId() {
    start(Consistency.TRANSACTIONAL);
    Call read =
        block(simulation.nodes.get(0), "XREAD", "BLOCK", 0, "STREAMS", "a", "b", "b", 0, 9, 0);

    simulation.query("XADD", "b", "1-1", "f", "v");

    assertPromptly(List.of("b", "1-1", "f", "v"), read);
  }

  @ParameterizedTest
  @EnumSource(Consistency.class)
  void consumers_getTheirErrorWhenAStreamExpires(Consistency level) {
    start(level);
    for (boolean isSetFirst : List.of(true, false)) {
      for (List<String> keys : newStreams()) {
        if (isSetFirst) {
          simulation.query("PEXPIRE", keys.get(1), 1_500);
        }
        List<Call> reads = new ArrayList<>();
        List<String> ids = Collections.nCopies(keys.size(), ">");
        for (SimulatedNode node : simulation.allNodes()) {
          reads.add(
              block(node, "XREADGROUP", "GROUP", "g", node, "BLOCK", 0, "STREAMS", keys, ids));
        }
        if (!isSetFirst) {
          simulation.query("PEXPIRE", keys.get(1), 500);
        }
        long leftMillis = Long.parseLong(simulation.query("PTTL", keys.get(1)).texts().get(0));

        simulation.time.advanceMillis(leftMillis - PROMPT_MILLIS);
        reads.forEach(read -> assertNull(read.reply, read::toString));
        simulation.time.advanceMillis(3 * PROMPT_MILLIS);
        reads.forEach(read -> assertTrue(read.toString().contains("-NOGROUP"), read::toString));
      }
    }
  }
}
