package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.version.BlockLayout;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that edit a string of 512 KB, on three owners and one other node. */
class LargeStringWritesTest {
  private static final int LENGTH = 512 << 10;
  private static final int BLOCK_BYTES = BlockLayout.DEFAULT.blockBytes();

  private Simulation simulation;

  @BeforeEach
  void start(@TempDir Path directory) {
    simulation = Simulation.prepare(new Setup(1, 4, 1, Set.of(), true), directory);
    simulation.nodes.forEach(SimulatedNode::makeDiskFallible);
    simulation.nodes.forEach(node -> node.config.maxValueSizeBytes = 4 << 20);
    simulation.nodes.forEach(SimulatedNode::start);
    simulation.awaitConvergence();
    // The founders copy each other's partitions at first, which would count as an edit's cost.
    simulation.await(
        "all replicas in sync",
        () ->
            simulation.nodes.stream()
                .allMatch(node -> node.gauge("ring.partitions.not-current") == 0));
    simulation.query("SET", "k", "x".repeat(LENGTH));
    simulation.query("SETRANGE", "k", 0, "first");
    simulation.awaitConvergence();
  }

  @AfterEach
  void stop() {
    simulation.nodes.forEach(SimulatedNode::close);
  }

  @Test
  void everyEdit_costsAboutOneBlock_atAnyNode() {
    String script =
        "redis.call('SETBIT', KEYS[1], ARGV[1], 1) return redis.call('EXPIRE', KEYS[1], ARGV[1])";
    for (SimulatedNode node : simulation.nodes) {
      int at = 100_000 * (1 + simulation.nodes.indexOf(node));
      assertCheap(node, List.of(new Call("SETBIT", "k", at, 1)));
      assertCheap(node, List.of(new Call("BITFIELD", "k", "INCRBY", "u16", at, 3)));
      assertCheap(node, List.of(new Call("SETRANGE", "k", at, "text")));
      assertCheap(node, List.of(new Call("APPEND", "k", "text")));
      assertCheap(node, List.of(new Call("EXPIRE", "k", at)));
      assertCheap(node, List.of(new Call("PERSIST", "k")));
      assertCheap(node, List.of(new Call("EVAL", script, 1, "k", 2 * at + 8)));
      assertCheap(
          node,
          Call.transaction(List.of(new Call("APPEND", "k", "text"), new Call("PERSIST", "k"))));
    }
  }

  /** The commands are short and their keys are new, so only their results show what they take. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void manyWritesFarBehindTheEnd_takeTurns(boolean isScript) {
    int length = 3 << 20;
    String script = "return redis.call('SETRANGE', KEYS[1], ARGV[1], 'x')";
    List<Call> calls =
        IntStream.range(0, 8)
            .mapToObj(i -> "{k}" + i)
            .map(key ->
                isScript
                    ? new Call("EVAL", script, 1, key, length - 1)
                    : new Call("SETRANGE", key, length - 1, "x"))
            .toList();
    List<Call> ended = new ArrayList<>();
    for (Call call : calls) {
      new Connection(simulation, simulation.nodes.get(0), 100_000, 0)
          .send(call, () -> ended.add(call));
    }
    simulation.await("all replies", () -> ended.size() == calls.size());

    calls.forEach(call -> assertEquals(List.of("" + length), call.texts()));
    for (SimulatedNode node : simulation.nodes) {
      int largest = node.disk().largestBatchBytes;
      assertTrue(largest < 4 * length, node + " has committed " + largest + " bytes at once");
    }
  }

  @Test
  void syncedEdits_surviveAPowerLossOfAllNodes_andLaterOnesAreUndoneWhole() {
    simulation.query("SETRANGE", "k", 2 * BLOCK_BYTES - 3, "synced");
    simulation.time.advanceMillis(3_000);
    List<String> synced = simulation.query("GET", "k").texts();
    simulation.query("SETRANGE", "k", LENGTH - 3, "not synced");

    for (SimulatedNode node : simulation.nodes) {
      node.kill();
      node.disk().losePower();
    }
    simulation.nodes.forEach(SimulatedNode::start);
    simulation.awaitConvergence();

    assertTrue(synced.equals(simulation.query("GET", "k").texts()));
    assertEquals(
        List.of("synced"),
        simulation.query("GETRANGE", "k", 2 * BLOCK_BYTES - 3, 2 * BLOCK_BYTES + 2).texts());
  }

  @Test
  void collection_takesThePlaceOfAnEditedString_andBack() {
    simulation.query(
        Call.transaction(List.of(new Call("DEL", "k"), new Call("HSET", "k", "f", "v"))));
    simulation.awaitConvergence();
    simulation.nodes.forEach(node -> assertTrue(node.disk().count(NodeStore.ROWS) <= 1));
    assertEquals(List.of("f", "v"), simulation.query("HGETALL", "k").texts());

    simulation.query("SET", "k", "y".repeat(LENGTH));
    simulation.query("APPEND", "k", "z");

    assertEquals(List.of("yz"), simulation.query("GETRANGE", "k", -2, -1).texts());
  }

  private void assertCheap(SimulatedNode node, List<Call> calls) {
    long written = writtenBytes();
    double sent =
        simulation
            .meter
            .measure(() ->
                assertTrue(
                    simulation.query(new Connection(simulation, node), calls).isAcknowledged()))
            .get(CostMeter.Cost.BYTES);
    simulation.time.advanceMillis(10);
    long stored = writtenBytes() - written;
    assertTrue(sent < BLOCK_BYTES, calls + " sends " + sent);
    assertTrue(stored < Setup.N * (BLOCK_BYTES + 1_000L), calls + " stores " + stored);
  }

  private long writtenBytes() {
    return simulation.nodes.stream().mapToLong(node -> node.disk().writtenBytes).sum();
  }
}
