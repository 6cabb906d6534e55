package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertAll;

import io.cartwheel.cluster.kit.Tier;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link SitesRun}; {@code -Dsites.first=7 -Dsites.seeds=1} repeats a seed. */
@Tag("simulation")
@Tag("slow")
class SitesSimulationTest {
  @TempDir Path directory;

  @Test
  void sites_convergeUnderFaults() {
    long first = Long.getLong("sites.first", Tier.firstSeed(0));
    long count = Long.getLong("sites.seeds", Tier.size(4, 200, 2_000));
    assertAll(LongStream.range(first, first + count).mapToObj(seed -> () -> run(seed)));
  }

  private void run(long seed) {
    try (SimulatedSites sites = new SimulatedSites(directory, seed)) {
      new SitesRun(sites, seed).run();
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("-Dsites.first=" + seed + " -Dsites.seeds=1: " + e, e);
    }
  }
}
