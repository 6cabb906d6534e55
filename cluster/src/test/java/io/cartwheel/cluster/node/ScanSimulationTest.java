package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.Tier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Scans keep their guarantees during joins and failures; {@link ScanRun} has the oracle. */
@NullMarked
@Tag("simulation")
@Tag("slow")
class ScanSimulationTest {
  private static final int FEW_SEEDS = 4;

  @TempDir private Path directory;

  @Test
  void walks_returnLastingKeysExactlyOnce() {
    int first = Tier.firstSeed(0);
    int runs = Integer.getInteger("cartwheel.runs", Tier.size(FEW_SEEDS, 100, 500));
    Map<String, Long> counts = new TreeMap<>();
    List<AssertionError> failures = new ArrayList<>();
    for (long seed = first; seed < (long) first + runs; seed++) {
      try (ScanRun run = new ScanRun(directory, seed, counts)) {
        run.run();
      } catch (AssertionError | RuntimeException failure) {
        System.out.println("seed " + seed + " fails: " + failure);
        String repeat = "deploy/bin/test ScanSimulationTest -Dcartwheel.runs=1 -Dcartwheel.seed=";
        failures.add(new AssertionError("repeat it with " + repeat + seed, failure));
      }
    }
    System.out.println(runs + " seeds from " + first + ": " + counts);
    if (!failures.isEmpty()) {
      throw failures.get(0);
    }
    for (String event :
        List.of("filtered pages", "disputes", "seeks", "pages during the join with a fault")) {
      assertTrue(runs < FEW_SEEDS || counts.containsKey(event), "no " + event);
    }
  }
}
