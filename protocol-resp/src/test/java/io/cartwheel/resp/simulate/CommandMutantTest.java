package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.simulate.Mutant;
import io.cartwheel.cluster.simulate.MutantCompiler;
import io.cartwheel.cluster.simulate.Mutants;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.opentest4j.AssertionFailedError;

/**
 * Shows that the workloads' oracles can fail. Each patch in {@code src/test/mutants} names a test.
 * The runs below all have network partitions, so an oracle whose excuses are too broad lets its
 * mutants survive.
 */
@Tag("mutants")
class CommandMutantTest {
  private static final Path ROOT = Path.of("..");
  private static final int SEEDS = 8;

  @TempDir Path directory;

  static Stream<Named<Mutant>> mutants() {
    return Mutant.all(Path.of("src/test/mutants")).stream().map(one -> Named.of(one.name(), one));
  }

  @ParameterizedTest
  @MethodSource("mutants")
  void everyMutant_appliesToTheSources(Mutant mutant) {
    assertFalse(mutant.applied(ROOT).isEmpty());
    assertDoesNotThrow(selectMethod(mutant.options().get(1))::getJavaMethod);
  }

  @Test
  @Tag("slow")
  void everyMutant_compiles(@TempDir Path classes) throws IOException {
    List<Mutant> all = mutants().map(Named::getPayload).toList();

    assertFalse(all.isEmpty());
    assertEquals("", String.join("\n", MutantCompiler.problems(ROOT, all, classes)));
  }

  @Tag("long")
  @ParameterizedTest
  @MethodSource("mutants")
  void everyMutant_isCaughtByAnOracle(Mutant mutant) throws InterruptedException {
    String reason =
        new Mutants(ROOT).search(mutant).map(Mutants.Failure::reason).orElse("it survives");

    assertTrue(
        reason.startsWith(AssertionError.class.getName())
            || reason.startsWith(AssertionFailedError.class.getName()),
        mutant.name() + ": " + reason);
    System.out.println(mutant.name() + " is caught by " + reason);
  }

  @Test
  @Tag("long")
  void watch_passesWithPartitions() throws IOException {
    run("watch");
  }

  @Test
  @Tag("long")
  void tracking_passesWithPartitions() throws IOException {
    run("tracking");
  }

  @Test
  @Tag("long")
  void serial_passesWithPartitions() throws IOException {
    run("serial");
  }

  @Test
  @Tag("long")
  void bloom_passesWithPartitions() throws IOException {
    for (int seed = 0; seed < SEEDS; seed++) {
      BloomRun.run(seed, Files.createTempDirectory(directory, "seed"), false);
    }
  }

  @Test
  @Tag("long")
  void copies_passWithPartitions() throws IOException {
    for (int seed = 0; seed < SEEDS; seed++) {
      CarryRuns.conflicts(seed, new CommandCopies(), Files.createTempDirectory(directory, "seed"));
    }
  }

  /** Transactional keys promise nothing through partitions, so these runs have kills and pauses. */
  @Test
  @Tag("long")
  void removals_passWithFailures() throws IOException {
    for (int seed = 0; seed < SEEDS; seed++) {
      RemovalRun.run(seed, Files.createTempDirectory(directory, "seed"), false);
    }
  }

  @Test
  @Tag("long")
  void import_passesWithPartitions() throws IOException {
    run("import");
  }

  @Test
  @Tag("long")
  void handover_passesWithPartitions() throws IOException {
    run("handover");
  }

  @Test
  @Tag("long")
  void transactionalHandover_passesWithPartitions() throws IOException {
    run("handover", Consistency.TRANSACTIONAL);
  }

  @Test
  @Tag("long")
  void takeover_passesWithPartitions() throws IOException {
    run("takeover", Consistency.EVENTUAL, Fault.ONE_WAY);
    long withRetries =
        run("takeover", Consistency.EVENTUAL, Fault.LOST_CONFIRMATIONS).stream()
            .filter(report -> report.counts().containsKey(TakeoverWorkload.RETRIES))
            .count();
    assertTrue(withRetries >= SEEDS * 3 / 4, "only " + withRetries + " seeds have retried a batch");
  }

  @Test
  @Tag("long")
  void messages_passWithPartitions() throws IOException {
    for (int seed = 0; seed < SEEDS; seed++) {
      Setup setup = new Setup(seed, Setup.N, 3, Set.of(Fault.CUT), true);
      WorkloadRun.run(
          setup, List.of("messages"), Files.createTempDirectory(directory, "seed"), false);
    }
  }

  /** Ends at the first failure, unlike the combined simulation's own test. */
  @Test
  @Tag("long")
  void combinedFeatures_answerEveryCommand() throws IOException {
    for (int seed = 0; seed < Pairs.SEEDS_FOR_ALL; seed++) {
      try {
        CombinedRun.run(Combination.of(seed), Files.createTempDirectory(directory, "seed"), false);
      } catch (AssertionError failure) {
        throw new AssertionError("seed " + seed + ": " + failure.getMessage(), failure);
      }
    }
  }

  private void run(String workload) throws IOException {
    run(workload, Consistency.EVENTUAL);
  }

  private void run(String workload, Consistency level) throws IOException {
    run(workload, level, Fault.CUT);
  }

  private List<Simulation.Report> run(String workload, Consistency level, Fault partition)
      throws IOException {
    List<Simulation.Report> reports = new ArrayList<>();
    for (int seed = 0; seed < SEEDS; seed++) {
      Setup setup = new Setup(seed, Setup.N, 1, Set.of(partition), true);
      reports.add(
          WorkloadRun.run(
              setup,
              level,
              List.of(workload),
              Files.createTempDirectory(directory, "seed"),
              false));
    }
    return reports;
  }
}
