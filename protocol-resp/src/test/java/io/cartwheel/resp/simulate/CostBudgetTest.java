package io.cartwheel.resp.simulate;

import static io.cartwheel.cluster.ring.Consistency.EVENTUAL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.resp.simulate.CostMeter.Cost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the work per operation in a healthy cluster, and holds it against {@link CostBudgets}. */
@Tag("slow")
class CostBudgetTest {
  private static final Path TABLE = Path.of("src/test/resources/cost-budgets.txt");

  /** Selects rows by a regular expression, such as {@code 3x1/h.*}. */
  private static final String ROWS = System.getProperty("cartwheel.rows", ".*");

  private static final boolean REWRITES = Boolean.getBoolean("cartwheel.rewrite");

  /**
   * Seeds are added until those within the budgets outnumber the others by this many, or the other
   * way round. Most rows need no more seeds than this.
   */
  private static final int DECISIVE_LEAD = 3;

  private static final int MAX_SEEDS = 11;

  @TempDir Path directory;

  @ParameterizedTest(name = "{0} nodes, {1} loops")
  @CsvSource({"3, 1", "3, 4", "5, 1"})
  void operations_stayWithinTheirBudgets(int nodes, int loops) throws IOException {
    check(nodes, loops, EVENTUAL);
  }

  @Tag("long")
  @Tag("simulation")
  @ParameterizedTest
  @CsvSource({"TRANSACTIONAL", "LINEARIZABLE"})
  void higherLevels_stayWithinTheirBudgets(Consistency level) throws IOException {
    check(3, 1, level);
  }

  @Test
  void operationsAtAGateway_stayWithinTheirBudgets() throws IOException {
    Map<String, Function<Simulation, CostLoad>> rows = new LinkedHashMap<>();
    for (String name : List.of("set", "get", "job")) {
      rows.put(
          "gateway-" + name, CostRows.at(EVENTUAL).get(name).compose(CostBudgetTest::withGateway));
    }
    check(3, 1, EVENTUAL, rows);
  }

  @ParameterizedTest(name = "{0} members")
  @ValueSource(ints = {3, 5})
  void transactionalWritesAtAGateway_stayWithinTheirBudgets(int members) throws IOException {
    checkAtGateway(members, CostRows.unpipelined());
  }

  @ParameterizedTest(name = "{0} members")
  @ValueSource(ints = {3, 5})
  void transactionalReadsAtAGateway_stayWithinTheirBudgets(int members) throws IOException {
    checkAtGateway(members, CostRows.unpipelinedReads());
  }

  /** Readers that took turns would need five times the rounds at five gateways. */
  @Test
  void readersOfTheSameKeys_stayWithinTheirBudgets() throws IOException {
    Map<String, Function<Simulation, CostLoad>> rows = new LinkedHashMap<>();
    rows.put("gateway-mget", cluster -> CostRows.sameKeys(withGateway(cluster)));
    rows.put("5-gateway-mget", cluster -> CostRows.sameKeys(withGateways(cluster, 5)));
    check(3, 1, Consistency.TRANSACTIONAL, rows);
  }

  @Test
  void jobQueuesAtGateways_stayWithinTheirBudgets() throws IOException {
    Map<String, Function<Simulation, CostLoad>> rows = new LinkedHashMap<>();
    rows.put("gateway-1-job", cluster -> JobQueueLoad.withOneWorker(withGateway(cluster)));
    rows.put("gateway-job", cluster -> new JobQueueLoad(withGateway(cluster)));
    rows.put("3-gateway-job", cluster -> new JobQueueLoad(withGateways(cluster, 3)));
    rows.put("gateway-poll", cluster -> new PollingQueueLoad(withGateway(cluster), 9));
    rows.put("3-gateway-poll", cluster -> new PollingQueueLoad(withGateways(cluster, 3), 9));
    check(3, 1, Consistency.TRANSACTIONAL, rows);
  }

  /** A ring that has grown one by one has many more owner sets than a new one. */
  @Tag("long")
  @Tag("simulation")
  @Test
  void nineMembersBehindThreeGateways_stayWithinTheirBudgets() throws IOException {
    check("9x1-transactional", this::growNineMembers, CostRows.acrossOwnerSets());
  }

  private Simulation growNineMembers(long seed) {
    Simulation cluster = Simulation.prepare(new Setup(seed, 9, 1, Set.of(), true), directory);
    for (SimulatedNode node : cluster.nodes) {
      node.partitions = 256;
      node.makeQuiet();
    }
    cluster.growSteadyAt(Consistency.TRANSACTIONAL);
    return withGateways(cluster, 3);
  }

  private void checkAtGateway(int members, Map<String, Function<Simulation, CostLoad>> loads)
      throws IOException {
    Map<String, Function<Simulation, CostLoad>> rows = new LinkedHashMap<>();
    loads.forEach((name, load) ->
        rows.put(
            "gateway-" + name,
            load.compose(CostBudgetTest::withGateway).compose(CostBudgetTest::afterFirstSweep)));
    check(members, 1, Consistency.TRANSACTIONAL, rows);
  }

  /** A load of two seconds would be charged with the whole of a sweep that comes every fifteen. */
  private static Simulation afterFirstSweep(Simulation cluster) {
    cluster.time.advanceMillis(5_000);
    return cluster;
  }

  @Test
  void publishingJobQueue_staysWithinItsBudgets() throws IOException {
    check(3, 1, EVENTUAL, Map.of("publishing-job", JobQueueLoad::publishing));
  }

  private static Simulation withGateway(Simulation cluster) {
    return withGateways(cluster, 1);
  }

  private static Simulation withGateways(Simulation cluster, int count) {
    for (int i = 0; i < count; i++) {
      cluster.gateways.addMetered();
    }
    cluster.gateways.startAll();
    return cluster;
  }

  private void check(int nodes, int loops, Consistency level) throws IOException {
    check(nodes, loops, level, CostRows.at(level));
  }

  private void check(
      int nodes, int loops, Consistency level, Map<String, Function<Simulation, CostLoad>> rows)
      throws IOException {
    check(
        nodes + "x" + loops + (level == EVENTUAL ? "" : "-" + level.word()),
        seed -> Simulation.startSteady(seed, nodes, loops, level, directory),
        rows);
  }

  private void check(
      String cluster,
      LongFunction<Simulation> start,
      Map<String, Function<Simulation, CostLoad>> rows)
      throws IOException {
    CostBudgets budgets = new CostBudgets(TABLE);
    assertTrue(REWRITES || budgets.hasRowMatching(ROWS), "no row matches " + ROWS);
    List<String> violations = new ArrayList<>();
    for (Map.Entry<String, Function<Simulation, CostLoad>> row : rows.entrySet()) {
      String name = cluster + "/" + row.getKey();
      if (!name.matches(ROWS)) {
        continue;
      }
      List<Map<Cost, Double>> samples = new ArrayList<>();
      int lead = 0;
      for (int seed = 1;
          seed <= MAX_SEEDS && (REWRITES || Math.abs(lead) < DECISIVE_LEAD);
          seed++) {
        Map<Cost, Double> sample = perOperation(start.apply(seed), row.getValue());
        samples.add(sample);
        lead += budgets.violations(name, sample).isEmpty() ? 1 : -1;
      }
      Map<Cost, Double> counts = medians(samples);
      System.out.println(CostBudgets.line(name, counts) + "  of " + samples.size() + " seeds");
      if (REWRITES) {
        budgets.lower(name, counts);
      }
      violations.addAll(budgets.violations(name, counts));
    }
    assertEquals("", String.join("\n", violations));
  }

  @Test
  void budgets_failInBothDirections_andAreNeverRaised() throws IOException {
    Path table = Files.writeString(directory.resolve("table"), "set 10 10 10 10 10 10 10");
    Map<Cost, Double> counts = Map.of(Cost.MESSAGES, 11.0, Cost.BYTES, 9.5, Cost.READS, 5.0);
    assertEquals(2, new CostBudgets(table).violations("set", counts).size());

    new CostBudgets(table).lower("set", counts);

    assertEquals(
        List.of("set MESSAGES: 11 exceeds the budget of 10"),
        new CostBudgets(table).violations("set", counts));
  }

  /** The mean over all runs of a load, periodic work included. Closes the cluster. */
  private static Map<Cost, Double> perOperation(
      Simulation cluster, Function<Simulation, CostLoad> row) {
    try {
      CostLoad load = row.apply(cluster);
      load.warmUp();
      long stagedBefore = stagedRows(cluster);
      AtomicInteger operations = new AtomicInteger();
      Map<Cost, Double> counts =
          cluster.meter.measure(() -> {
            for (int run = 0; run < load.runs(); run++) {
              operations.addAndGet(load.run());
            }
          });
      double excused =
          Math.min(cluster.meter.emptyReads(), load.falsePositives() * operations.get());
      counts.merge(Cost.READS, -excused, Double::sum);
      counts.put(Cost.STAGED, (double) (stagedRows(cluster) - stagedBefore));
      counts.replaceAll((cost, total) -> total / operations.get());
      counts.put(Cost.ROUNDS, counts.get(Cost.ROUNDS) * load.independentOperations());
      return counts;
    } finally {
      cluster.nodes.forEach(SimulatedNode::close);
      cluster.gateways.all.forEach(SimulatedNode::close);
    }
  }

  private static long stagedRows(Simulation cluster) {
    long rows = 0;
    for (SimulatedNode node : cluster.nodes) {
      for (int shard = 0; shard < cluster.setup.loops(); shard++) {
        rows += NodeProbe.rows(node.process().node(), shard).stagedTotal();
      }
    }
    return rows;
  }

  /** The median of each column, for an odd number of samples. */
  private static Map<Cost, Double> medians(List<Map<Cost, Double>> samples) {
    Map<Cost, Double> medians = new EnumMap<>(Cost.class);
    for (Cost cost : Cost.values()) {
      List<Double> sorted = samples.stream().map(sample -> sample.get(cost)).sorted().toList();
      medians.put(cost, sorted.get(sorted.size() / 2));
    }
    return medians;
  }
}
