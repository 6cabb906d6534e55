package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertAll;

import io.cartwheel.cluster.kit.Tier;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link OperatedSitesRun}; {@code -Dsites.first=7 -Dsites.seeds=1} repeats a seed. */
@Tag("simulation")
@Tag("slow")
class OperatedSitesSimulationTest {
  @TempDir Path directory;

  @Test
  void mistakes_loseNoWrite() {
    long first = Long.getLong("sites.first", Tier.firstSeed(0));
    long count = Long.getLong("sites.seeds", Tier.size(4, 200, 2_000));
    assertAll(LongStream.range(first, first + count).mapToObj(seed -> () -> run(seed)));
  }

  /** For mutants, which need fixed seeds and only the first failure. */
  @Tag("long")
  @Test
  void fixedSeeds_loseNoWrite() {
    LongStream.range(0, 100).forEach(this::run);
  }

  private void run(long seed) {
    try (SimulatedSites sites = new SimulatedSites(directory, seed)) {
      new OperatedSitesRun(sites, seed).run();
    } catch (AssertionError | RuntimeException e) {
      String failure = "-Dsites.first=" + seed + " -Dsites.seeds=1: " + e;
      // A long run shows its failures before it ends.
      System.out.println(failure);
      throw new AssertionError(failure, e);
    }
  }
}
