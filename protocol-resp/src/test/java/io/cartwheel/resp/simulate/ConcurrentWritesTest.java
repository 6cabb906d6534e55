package io.cartwheel.resp.simulate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Key;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Examples of {@code concepts/conflicts.md}, on the two sides of a network partition. */
@NullMarked
class ConcurrentWritesTest {
  @TempDir Path directory;
  private Simulation simulation;
  private List<SimulatedNode> sides;

  @BeforeEach
  void start() {
    simulation = Simulation.startSteady(5, 1, Consistency.EVENTUAL, directory);
    sides = List.of(simulation.nodes.get(0), simulation.nodes.get(2));
  }

  @AfterEach
  void close() {
    simulation.nodes.forEach(SimulatedNode::close);
  }

  private void duringAPartition(Runnable writes) {
    for (SimulatedNode one : simulation.nodes.subList(0, 2)) {
      simulation
          .nodes
          .subList(2, 5)
          .forEach(far -> simulation.network.cut(one.address, far.address));
    }
    simulation.time.advanceMillis(5_000);
    writes.run();
    simulation.network.heal();
    simulation.time.advanceMillis(10_000);
    simulation.awaitConvergence();
  }

  private void at(SimulatedNode node, List<Call> calls) {
    simulation.query(new Connection(simulation, node), calls);
  }

  private String keyWithAnOwnerOnEachSide() {
    SimulatedNode node = sides.get(0);
    return IntStream.range(0, 100)
        .mapToObj(number -> "k" + number)
        .filter(key ->
            NodeProbe.ownersOf(node.process().node(), new Key(key.getBytes(UTF_8)))
                .committed()
                .stream()
                .anyMatch(owner -> owner.value().equals(node.name)))
        .findFirst()
        .orElseThrow();
  }

  private List<String> valuesOf(String key) {
    return simulation.query("GET", key, "CONTEXT").texts().stream().skip(1).toList();
  }

  @Test
  void equalValues_countAsOne_unlessATransactionMayHaveComputedThem() {
    String count = "return redis.call('SET', KEYS[1], (redis.call('GET', KEYS[1]) or 0) + 1)";

    duringAPartition(() -> {
      for (SimulatedNode side : sides) {
        at(side, List.of(new Call("SET", "alone", "on")));
        at(
            side,
            Call.transaction(
                List.of(new Call("SET", "{t}a", "on"), new Call("SET", "{t}b", "on"))));
        at(side, List.of(new Call("EVAL", count, 1, "count")));
      }
    });

    assertEquals(List.of("on"), valuesOf("alone"));
    assertEquals(List.of("on", "on"), valuesOf("{t}a"));
    assertEquals(List.of("1", "1"), valuesOf("count"));
  }

  @Test
  void memberThatSurvivesADelete_keepsTheTimeToLiveThatItsWriteFound() {
    String key = keyWithAnOwnerOnEachSide();
    simulation.query(List.of(new Call("SADD", key, "a", "b"), new Call("EXPIRE", key, 3_600)));
    List<String> expiry = simulation.query("PEXPIRETIME", key).texts();

    duringAPartition(() -> {
      at(sides.get(0), List.of(new Call("DEL", key)));
      at(sides.get(1), List.of(new Call("SADD", key, "c")));
    });

    assertEquals(List.of("c"), simulation.query("SMEMBERS", key).texts());
    assertEquals(expiry, simulation.query("PEXPIRETIME", key).texts());
  }
}
