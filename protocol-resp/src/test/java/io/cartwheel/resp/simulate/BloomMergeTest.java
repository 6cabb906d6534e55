package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.ring.Consistency;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A filter that the two sides of a network partition have created with different options. */
@NullMarked
class BloomMergeTest {
  @TempDir Path directory;

  private Simulation simulation;

  @AfterEach
  void close() {
    simulation.nodes.forEach(SimulatedNode::close);
  }

  private List<String> at(SimulatedNode node, Object... words) {
    return simulation.query(new Connection(simulation, node), List.of(new Call(words))).texts();
  }

  private static List<Integer> items(int from, int to) {
    return IntStream.range(from, to).boxed().toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"NONSCALING", "EXPANSION 3"})
  void reservedLayer_takesTheNewItems_alsoInACopy(String growth) {
    simulation = Simulation.startSteady(5, 1, Consistency.EVENTUAL, directory);
    for (SimulatedNode one : simulation.nodes.subList(0, 2)) {
      simulation
          .nodes
          .subList(2, 5)
          .forEach(far -> simulation.network.cut(one.address, far.address));
    }
    simulation.time.advanceMillis(5_000);
    SimulatedNode node = simulation.nodes.get(0);
    at(node, "BF.RESERVE", "k", 0.0001, 10_000, List.of(growth.split(" ")));
    at(simulation.nodes.get(2), "BF.MADD", "k", items(0, 150));
    List<String> expansion = at(node, "BF.INFO", "k", "EXPANSION");
    simulation.network.heal();
    simulation.time.advanceMillis(10_000);
    simulation.awaitConvergence();
    at(node, "RESTORE", "copy", 0, at(node, "DUMP", "k"));

    for (String key : List.of("k", "copy")) {
      at(node, "BF.MADD", key, items(150, 900));

      assertEquals(List.of("Number of filters", "3"), at(node, "BF.INFO", key, "FILTERS"));
      assertEquals(expansion, at(node, "BF.INFO", key, "EXPANSION"));
      assertEquals(Collections.nCopies(900, "1"), at(node, "BF.MEXISTS", key, items(0, 900)));
    }
  }
}
