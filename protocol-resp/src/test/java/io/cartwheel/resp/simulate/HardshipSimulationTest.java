package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.LongFunction;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs one of the {@link Hardships} of the combined simulation by itself, so that a few seeds catch
 * its mutants. {@code -Dcartwheel.seeds=A..B} chooses the seeds.
 */
@NullMarked
@Tag("simulation")
@Tag("long")
class HardshipSimulationTest {
  @TempDir Path directory;

  @Test
  void powerLoss_undoesNoOldWrite() throws IOException {
    run("powerLoss", 12, Feature.POWER_LOSS);
  }

  @Test
  void fullHints_holdUpNoWrite() throws IOException {
    run("fullHints", 6, Feature.FULL_HINTS, Feature.MANY_MEMBERS);
  }

  @Test
  void largeKeys_needNoImpairedMember() throws IOException {
    run("largeKeys", 8, Feature.LARGE_KEYS, Feature.MANY_MEMBERS);
  }

  @Test
  void linkedGateways_refuseNothingThatMembersAccept() throws IOException {
    run("linkedGateways", 8, Feature.LARGE_KEYS, Feature.SITES);
  }

  @Test
  void distance_starvesNoCommand() throws IOException {
    run("distance", 6, Feature.DISTANCE);
  }

  private void run(String test, int count, Feature hardship, Feature... others) throws IOException {
    Set<Feature> features = EnumSet.of(hardship, others);
    LongFunction<Combination> combinations =
        seed -> Combination.transactional(seed, features.toArray(Feature[]::new));
    Seeds seeds = Seeds.chosenOr(count);
    Set<Feature> happened = EnumSet.noneOf(Feature.class);

    seeds.run(
        "HardshipSimulationTest#" + test + "*",
        combinations,
        seed -> {
          Path own = Files.createTempDirectory(directory, "seed");
          return run(combinations.apply(seed), own, seeds.isSingle(), happened);
        });

    assertTrue(seeds.isSingle() || happened.contains(hardship), "no run has had " + hardship);
  }

  private static Simulation.Report run(
      Combination combination, Path own, boolean verbose, Set<Feature> happened) {
    Simulation first = new Simulation(combination.sites().get(0), own, verbose);
    Hardships hardships = new Hardships(combination, first);
    boolean isLinked = combination.has(Feature.SITES);
    Simulation last =
        isLinked ? new Simulation(combination.sites().get(1), own, verbose, first) : first;
    try {
      for (Simulation site : first.sites) {
        for (SimulatedNode node : site.nodes) {
          node.useTinyBlocks();
          node.machine = node.name;
          node.hasSitePort = isLinked;
          hardships.prepare(node);
        }
        site.startFallible(combination.level());
      }
      if (isLinked) {
        new LinkedSites(first, last).link();
      }
      first.gateways.startTwo();
      hardships.begin();
      // That leaves the links as long as they were drawn.
      first.startFaults();
      first.stopFaults();
      happened.addAll(hardships.runPhases());
      return first.report();
    } finally {
      first.sites.forEach(site -> site.allNodes().forEach(SimulatedNode::close));
    }
  }
}
