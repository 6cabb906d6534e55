package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.ring.Consistency;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How many round trips between nodes a client waits for a {@link ChainedPipeline}, at worst. */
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
