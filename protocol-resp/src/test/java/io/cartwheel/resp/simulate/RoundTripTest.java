package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Consistency;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How many round trips between nodes a client waits for a write or a {@link ChainedPipeline}. */
class RoundTripTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"EVENTUAL", "TRANSACTIONAL"})
  void chainedPipelines_takeAFewRoundTrips(Consistency level) {
    check(3, 1, level, 1);
  }

  /** Keys of other owners are fetched first, and linearizable ones are locked first. */
  @Tag("long")
  @Tag("simulation")
  @ParameterizedTest(name = "{0} nodes, {1} loops, {2}")
  @CsvSource({
    "3, 4, EVENTUAL, 1",
    "3, 4, TRANSACTIONAL, 1",
    "5, 1, EVENTUAL, 2",
    "5, 1, TRANSACTIONAL, 2",
    "3, 1, LINEARIZABLE, 2",
    "5, 1, LINEARIZABLE, 2"
  })
  void otherClusters_takeAtMostTwiceAsMany(int nodes, int loops, Consistency level, int factor) {
    check(nodes, loops, level, factor);
  }

  /**
   * Each node is the first owner of a third of the keys, and needs two round trips for those. It
   * forwards the others with its digest, and needs one.
   */
  @ParameterizedTest
  @CsvSource({"INCR", "HSET"})
  void loneWrites_takeOneRoundTrip_unlessTheirNodeCoordinates(String command) {
    Simulation simulation = Simulation.startSteady(3, 1, Consistency.EVENTUAL, directory);
    try {
      List<Connection> clients =
          simulation.nodes.stream()
              .map(node -> new Connection(simulation, node, 1_000, 0))
              .toList();
      int writes = 30 * clients.size();
      long waitedNanos = 0;
      for (int i = 0; i < writes; i++) {
        String key = "key:" + i / clients.size();
        Call call = command.equals("INCR") ? new Call(command, key) : new Call(command, key, i, i);
        clients.get(i % clients.size()).send(List.of(call), () -> {});
        simulation.await("reply", () -> call.reply != null);
        int expected = command.equals("INCR") ? 1 + i % clients.size() : 1;
        assertEquals(List.of(Integer.toString(expected)), call.texts());
        waitedNanos += call.endedNanos - call.beganNanos;
      }
      double mean = waitedNanos / (2.0 * CostMeter.DELAY_NANOS) / writes;
      System.out.printf(Locale.ROOT, "lone %s: %.2f%n", command, mean);
      assertTrue(mean < 1.6, mean + " round trips");
    } finally {
      simulation.nodes.forEach(SimulatedNode::close);
    }
  }

  private void check(int nodes, int loops, Consistency level, int factor) {
    List<String> violations = new ArrayList<>();
    Simulation simulation = Simulation.startSteady(nodes, loops, level, directory);
    try {
      for (ChainedPipeline pipeline : ChainedPipeline.values()) {
        double worst = 0;
        for (int node = 0; node < nodes; node++) {
          ChainedPipeline.Load load = pipeline.at(simulation, node);
          load.warmUp();
          load.run();
          worst = Math.max(worst, load.roundTrips());
        }
        String line =
            String.format(Locale.ROOT, "%dx%d %s %s: %.1f", nodes, loops, level, pipeline, worst);
        System.out.println(line);
        if (worst > factor * pipeline.maxRoundTrips) {
          violations.add(line);
        }
      }
    } finally {
      simulation.nodes.forEach(SimulatedNode::close);
    }
    assertEquals(List.of(), violations);
  }
}
