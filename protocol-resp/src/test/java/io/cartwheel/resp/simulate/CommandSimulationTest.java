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
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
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
  private static final Seeds SEEDS = Seeds.chosenOr(Tier.size(2, 100, 500));

  private static final String WORKLOADS =
      System.getProperty("cartwheel.workloads", String.join(",", WorkloadRun.ALL));

  /** They have found blocked keys, late writes, lost locks, false events, gaps and a wrong time. */
  private static final List<Integer> MACHINE_SEEDS = List.of(5, 9, 11, 13, 18, 32, 45, 56, 59);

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
    SEEDS.run("CommandSimulationTest#commands*", Setup::of, seed -> run(seed, SEEDS.isSingle()));
  }

  @Test
  @Tag("long")
  @Tag("safety")
  void stalls_breakNoIsolation() throws IOException {
    SEEDS.run(
        "CommandSimulationTest#stalls*",
        Setup::stalling,
        seed ->
            WorkloadRun.runStalling(
                Setup.stalling(seed),
                List.of(WORKLOADS.split(",")),
                Files.createTempDirectory(directory, "seed"),
                SEEDS.isSingle()));
  }

  @Test
  @Tag("long")
  @Tag("safety")
  void linearizableKeys_areStrictlySerializable() throws IOException {
    SEEDS.run(
        "CommandSimulationTest#linearizable*",
        Setup::strict,
        seed ->
            WorkloadRun.runStrict(
                Setup.strict(seed),
                Consistency.LINEARIZABLE,
                Files.createTempDirectory(directory, "seed"),
                SEEDS.isSingle()));
  }

  @Test
  @Tag("long")
  @Tag("safety")
  void transactionalKeys_areStrictlySerializable() throws IOException {
    SEEDS.run(
        "CommandSimulationTest#transactional*",
        Setup::strict,
        seed ->
            WorkloadRun.runStrict(
                Setup.strict(seed),
                Consistency.TRANSACTIONAL,
                Files.createTempDirectory(directory, "seed"),
                SEEDS.isSingle()));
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
    assertEquals(runCombined(0, false), runCombined(0, false), "a second run of a combination");
  }

  @ParameterizedTest
  @Tag("long")
  @EnumSource(names = {"TRANSACTIONAL", "LINEARIZABLE"})
  void consistencyLevels_needNoExcuseForIsolation(Consistency level) throws IOException {
    for (long seed = FIRST; seed < FIRST + Tier.size(8, 8, 200); seed++) {
      Setup setup = Setup.of(seed);
      Path own = Files.createTempDirectory(directory, "seed");
      assertDoesNotThrow(
          () -> WorkloadRun.run(setup, level, List.of(WORKLOADS.split(",")), own, false),
          setup.toString());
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
              WorkloadRun.run(
                  setup, Consistency.TRANSACTIONAL, List.of("blpop", "blmove"), own, false),
          setup.toString());
    }
  }

  @Test
  @Tag("long")
  @Tag("safety")
  void combinedFeatures_keepTheGuarantees() throws IOException {
    Seeds seeds = Seeds.chosenOr(Tier.size(2, 100, 1_000));
    Pairs pairs = new Pairs();
    Map<Enum<?>, Integer> crossings = new LinkedHashMap<>();
    Sizes.ALL.forEach(threshold -> crossings.put(threshold, 0));
    try {
      seeds.run(
          "CommandSimulationTest#combined*",
          Combination::of,
          seed -> {
            CombinedRun.Result result = runCombined(seed, seeds.isSingle());
            pairs.add(result.features());
            result.crossed().forEach(threshold -> crossings.merge(threshold, 1, Integer::sum));
            return result.report();
          });
    } finally {
      System.out.println(pairs);
      System.out.println("runs that crossed each threshold: " + crossings);
    }
    if (seeds.count() >= Pairs.SEEDS_FOR_ALL) {
      assertEquals(List.of(), pairs.missing(), "pairs that no run has had");
      assertEquals(
          List.of(),
          Sizes.ALL.stream().filter(threshold -> crossings.get(threshold) == 0).toList(),
          "thresholds that no run has crossed");
    }
  }

  /** Few of the combinations above have all that a batch needs to span owner sets. */
  @Test
  @Tag("long")
  @Tag("safety")
  void sharedBatchesAtManyMembers_keepTheGuarantees() throws IOException {
    Seeds seeds = Seeds.chosenOr(Tier.size(2, 8, 100));
    Set<String> unseen = new TreeSet<>(SharingWorkload.COUNTERS);
    String test = "CommandSimulationTest#sharedBatches*";
    Seeds.Run run =
        seed -> {
          Path own = Files.createTempDirectory(directory, "seed");
          Simulation.Report report =
              CombinedRun.run(Combination.sharing(seed), own, seeds.isSingle()).report();
          unseen.removeIf(name -> report.counts().getOrDefault(name, 0L) > 0);
          return report;
        };
    seeds.run(test, Combination::sharing, run);
    if (seeds.count() >= 8) {
      // Keys are late only if one of their owners falls silent, which eight seeds need not draw.
      for (long seed = seeds.last() + 1; !unseen.isEmpty() && seed <= seeds.last() + 32; seed++) {
        new Seeds(seed, seed).run(test, Combination::sharing, run);
      }
      assertEquals(Set.of(), unseen, "rules of sharing that no run has used");
    }
  }

  @Test
  @Tag("long")
  @Tag("safety")
  void bloomFilters_haveNoFalseNegative_afterPartitionsAtTwoSites() throws IOException {
    Seeds seeds = Seeds.chosenOr(Tier.size(1, 20, 500));
    seeds.run(
        "CommandSimulationTest#bloom*",
        BloomRun::sitesOf,
        seed -> BloomRun.run(seed, Files.createTempDirectory(directory, "seed"), seeds.isSingle()));
  }

  @Test
  @Tag("long")
  @Tag("safety")
  void conflicts_areCopied() throws IOException {
    Seeds.chosenOr(Tier.size(2, 100, 500))
        .run(
            "CommandSimulationTest#conflicts*",
            seed -> "seed " + seed,
            seed ->
                CarryRuns.conflicts(
                    seed, new CommandCopies(), Files.createTempDirectory(directory, "seed")));
  }

  @Test
  @Tag("long")
  @Tag("safety")
  void gatewaysThatDieAndPause_keepTheGuarantees() throws IOException {
    Seeds seeds = Seeds.chosenOr(Tier.size(3, 100, 500));
    seeds.run(
        "CommandSimulationTest#gateways*",
        GatewayRun::of,
        seed ->
            GatewayRun.of(seed)
                .run(Files.createTempDirectory(directory, "seed"), seeds.isSingle()));
  }

  @Test
  @Tag("long")
  @Tag("safety")
  void removalsInSeveralTransactions_keepWhatTheyShould_andCountExactly() throws IOException {
    Seeds seeds = Seeds.chosenOr(Tier.size(3, 100, 500));
    Set<String> reached = new HashSet<>();
    seeds.run(
        "CommandSimulationTest#removals*",
        RemovalRun::setupOf,
        seed -> {
          Simulation.Report report =
              RemovalRun.run(seed, Files.createTempDirectory(directory, "seed"), seeds.isSingle());
          reached.addAll(report.counts().keySet());
          return report;
        });
    assertTrue(reached.contains(RemovalWorkload.BESIDE_WRITES), "no removal has met a write");
    assertTrue(
        seeds.count() < 10 || reached.contains(RemovalWorkload.THROUGH_KILLS),
        "no removal has met the death of a member");
  }

  @Test
  @Tag("long")
  @Tag("safety")
  void partialFailures_leaveNoNewCommandInDoubt() throws IOException {
    Seeds seeds = Seeds.chosenOr(Tier.size(18, 100, 500));
    seeds.run(
        "CommandSimulationTest#partial*",
        PartialFailureRun::of,
        seed ->
            PartialFailureRun.of(seed)
                .run(Files.createTempDirectory(directory, "seed"), seeds.isSingle()));
  }

  @Test
  @Tag("long")
  @Tag("safety")
  void machineOutages_breakNoPromise() throws IOException {
    List<Seeds> ranges =
        Tier.isLong() || System.getProperty("cartwheel.seeds") != null
            ? List.of(Seeds.chosenOr(Tier.size(100, 500)))
            : MACHINE_SEEDS.stream().map(seed -> new Seeds(seed, seed)).toList();
    boolean verbose = ranges.size() == 1 && ranges.get(0).isSingle();
    LongFunction<MachineRun.Plan> plans =
        System.getProperty("cartwheel.workloads") == null
            ? MachineRun.Plan::of
            : seed -> MachineRun.Plan.of(seed).with(List.of(WORKLOADS.split(",")));
    for (Seeds seeds : ranges) {
      seeds.run(
          "CommandSimulationTest#machine*",
          plans,
          seed ->
              MachineRun.run(
                  plans.apply(seed), Files.createTempDirectory(directory, "seed"), verbose));
    }
  }

  @ParameterizedTest
  @EnumSource(Refusal.class)
  void refusal_quotesTheManual(Refusal refusal) throws IOException {
    assertSays(refusal.page, refusal.sentence);
  }

  @ParameterizedTest
  @EnumSource(AdmittedRefusal.class)
  void admittedRefusal_quotesTheManual(AdmittedRefusal refusal) throws IOException {
    assertSays(refusal.page, refusal.sentence);
  }

  @ParameterizedTest
  @EnumSource(Excuse.class)
  void excuse_quotesTheManual(Excuse excuse) throws IOException {
    assertSays(excuse.page, excuse.sentence);
  }

  @ParameterizedTest
  @EnumSource(Disconnect.class)
  void disconnect_quotesTheManual(Disconnect disconnect) throws IOException {
    assertSays(disconnect.page, disconnect.sentence);
  }

  @ParameterizedTest
  @EnumSource(CopyExcuse.class)
  void copyExcuse_quotesTheManual(CopyExcuse excuse) throws IOException {
    assertSays(excuse.page, excuse.sentence);
  }

  private static void assertSays(String page, String sentence) throws IOException {
    String text = Files.readString(Path.of("../docs", page)).replaceAll("\\s+", " ");
    assertTrue(text.contains(sentence), page + " does not say: " + sentence);
  }

  private CombinedRun.Result runCombined(long seed, boolean verbose) throws IOException {
    return CombinedRun.run(
        Combination.of(seed), Files.createTempDirectory(directory, "seed"), verbose);
  }

  private Simulation.Report run(long seed, boolean verbose) throws IOException {
    return WorkloadRun.run(
        Setup.of(seed),
        List.of(WORKLOADS.split(",")),
        Files.createTempDirectory(directory, "seed"),
        verbose);
  }
}
