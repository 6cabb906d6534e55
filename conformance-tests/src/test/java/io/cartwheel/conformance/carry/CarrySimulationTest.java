package io.cartwheel.conformance.carry;

import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.cartwheel.cluster.kit.Carrier;
import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.resp.simulate.CarryRuns;
import io.cartwheel.resp.simulate.CarryRuns.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * The tools copy whatever state a seed of the command simulation leaves, and clients see the same
 * afterwards. {@code -Dcartwheel.seeds=A..B} chooses the seeds.
 */
@NullMarked
@Tag("long")
@Tag("simulation")
class CarrySimulationTest {
  private static final List<Carrier> CARRIERS =
      List.of(new BackupCarrier(), new ExportCarrier(false), new ExportCarrier(true));

  private static final Logger LOG = (Logger) LoggerFactory.getLogger("io.cartwheel");
  private static @Nullable Level levelBefore;

  @TempDir Path directory;

  @BeforeAll
  static void silenceNodes() {
    levelBefore = LOG.getLevel();
    LOG.setLevel(Level.ERROR);
  }

  @AfterAll
  static void restoreLog() {
    LOG.setLevel(levelBefore);
  }

  @Test
  @Tag("safety")
  void conflicts_areCarried() throws IOException {
    Map<String, Long> counts = run("conflicts", Kind.CONFLICTS, Tier.size(4, 50, 500));

    for (Carrier carrier : CARRIERS) {
      assertTrue(counts.containsKey("keys carried by " + carrier.name()), carrier.name());
    }
  }

  @Test
  void commandsUnderPartitions_leaveWhatCanBeCarried() throws IOException {
    run("commands", Kind.COMMANDS, Tier.size(100, 500));
  }

  @Test
  void linearizableKeys_areCarried() throws IOException {
    run("linearizable", Kind.LINEARIZABLE, Tier.size(100, 500));
  }

  @Test
  void combinedFeatures_leaveWhatCanBeCarried() throws IOException {
    run("combined", Kind.COMBINED, Tier.size(100, 1_000));
  }

  /**
   * Runs all seeds, prints each failure and the sum of the counts, and throws the first failure.
   */
  private Map<String, Long> run(String method, Kind kind, int count) throws IOException {
    long first = Tier.firstSeed(0);
    String seeds = System.getProperty("cartwheel.seeds", first + ".." + (first + count - 1));
    String[] ends = seeds.split("\\.\\.", -1);
    Map<String, Long> counts = new TreeMap<>();
    List<AssertionError> failures = new ArrayList<>();
    for (long seed = Long.parseLong(ends[0]);
        seed <= Long.parseLong(ends[ends.length - 1]);
        seed++) {
      try {
        CarryRuns.run(kind, seed, CARRIERS, Files.createTempDirectory(directory, "seed"))
            .forEach((name, times) -> counts.merge(name, times, Long::sum));
      } catch (AssertionError | RuntimeException failure) {
        String message =
            "%s; repeat it with deploy/bin/test 'CarrySimulationTest#%s*' -Dcartwheel.seeds=%d"
                .formatted(failure, method, seed);
        System.out.println(message);
        failures.add(new AssertionError(message, failure));
      }
    }
    System.out.println("seeds " + seeds + ": " + counts);
    if (!failures.isEmpty()) {
      throw failures.get(0);
    }
    return counts;
  }
}
