package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.cluster.ring.Consistency;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/**
 * {@code -Dcartwheel.seeds=A..B} chooses the seeds; a single seed also prints its history. {@code
 * -Dcartwheel.workloads=A,B} runs only some workloads.
 */
@Tag("simulation")
class CommandSimulationTest {
  private static final int FIRST = Tier.firstSeed(0);
  private static final int LAST = FIRST + Tier.size(2, 100, 500) - 1;
  private static final String[] SEEDS =
      System.getProperty("cartwheel.seeds", FIRST + ".." + LAST).split("\\.\\.", -1);

  private static final String WORKLOADS =
      System.getProperty("cartwheel.workloads", String.join(",", Simulation.WORKLOADS.keySet()));

  private static final Logger LOG = (Logger) LoggerFactory.getLogger("io.cartwheel");
  private static @Nullable Level levelBefore;

  @TempDir Path directory;

  @BeforeAll
  static void silenceNodes() {
    levelBefore = LOG.getLevel();
    LOG.setLevel(Level.ERROR);
  }

  @AfterAll
  static void restoreLogging() {
    LOG.setLevel(levelBefore);
  }

  @Test
  void commandsUnderFaults_keepTheGuarantees() throws IOException {
    runSeeds("commands", Setup::of, seed -> run(seed, SEEDS.length == 1));
  }

  @Test
  @Tag("long")
  @Tag("safety")
  void linearizableKeys_areStrictlySerializable() throws IOException {
    runSeeds(
        "linearizable",
        Setup::strict,
        seed ->
            Simulation.runStrict(
                Setup.strict(seed),
                Files.createTempDirectory(directory, "seed"),
                SEEDS.length == 1));
  }

  private interface SeedRun {
    Simulation.Report run(long seed) throws IOException;
  }

  private static void runSeeds(String test, LongFunction<Setup> setups, SeedRun run)
      throws IOException {
    Map<String, Long> counts = new TreeMap<>();
    List<AssertionError> failures = new ArrayList<>();
    for (long seed = Long.parseLong(SEEDS[0]);
        seed <= Long.parseLong(SEEDS[SEEDS.length - 1]);
        seed++) {
      try {
        run.run(seed).counts().forEach((name, count) -> counts.merge(name, count, Long::sum));
      } catch (AssertionError | RuntimeException failure) {
        System.out.println(setups.apply(seed) + " fails: " + failure);
        String repeat =
            "mvn -pl protocol-resp -am test -Dtest='CommandSimulationTest#"
                + test
                + "*'"
                + " -Dsurefire.failIfNoSpecifiedTests=false -Dcartwheel.seeds="
                + seed
                + " -Dcartwheel.workloads="
                + WORKLOADS;
        failures.add(
            new AssertionError("seed " + seed + " fails; repeat it with " + repeat, failure));
      }
    }
    System.out.println("seeds " + String.join("..", SEEDS) + ": " + counts);
    if (!failures.isEmpty()) {
      throw failures.get(0);
    }
  }

  @Test
  @Tag("long")
  void seed_determinesTheTrace() throws IOException {
    long previous = 0;
    for (long seed = 2; seed <= Tier.size(6, 20); seed++) {
      long trace = run(seed, false).trace();
      assertEquals(trace, run(seed, false).trace(), "a second run of seed " + seed);
      assertNotEquals(previous, trace);
      previous = trace;
    }
  }

  @ParameterizedTest
  @Tag("long")
  @EnumSource(names = {"TRANSACTIONAL", "LINEARIZABLE"})
  void consistencyLevels_needNoExcuseForIsolation(Consistency level) throws IOException {
    for (long seed = FIRST; seed < FIRST + Tier.size(8, 8, 200); seed++) {
      Setup setup = Setup.of(seed);
      // Beyond one faulty node, transactional keys drop concurrent values that the oracles look
      // for.
      if (level == Consistency.LINEARIZABLE || !setup.hasSeveralFaults()) {
        Path own = Files.createTempDirectory(directory, "seed");
        assertDoesNotThrow(
            () -> Simulation.run(setup, level, List.of(WORKLOADS.split(",")), own, false),
            setup.toString());
      }
    }
  }

  @Test
  @Tag("long")
  void duplicatedProbes_holdUpNoWorker() throws IOException {
    for (long seed = 0; seed < 40; seed++) {
      Setup setup = Setup.of(seed).with(EnumSet.of(Fault.DOUBLED));
      Path own = Files.createTempDirectory(directory, "seed");
      assertDoesNotThrow(
          () ->
              Simulation.run(
                  setup, Consistency.TRANSACTIONAL, List.of("blpop", "blmove"), own, false),
          setup.toString());
    }
  }

  @ParameterizedTest
  @EnumSource(Excuse.class)
  void excuse_quotesTheManual(Excuse excuse) throws IOException {
    String page = Files.readString(Path.of("../docs", excuse.page)).replaceAll("\\s+", " ");
    assertTrue(page.contains(excuse.sentence), excuse.page + " does not say: " + excuse.sentence);
  }

  private Simulation.Report run(long seed, boolean verbose) throws IOException {
    return Simulation.run(
        Setup.of(seed),
        List.of(WORKLOADS.split(",")),
        Files.createTempDirectory(directory, "seed"),
        verbose);
  }
}
