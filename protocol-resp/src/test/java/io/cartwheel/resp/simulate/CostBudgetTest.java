package io.cartwheel.resp.simulate;

import static io.cartwheel.cluster.ring.Consistency.EVENTUAL;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.resp.simulate.CostMeter.Cost;
import io.cartwheel.resp.simulate.PipelinedLoad.Operation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Counts the work per operation in a healthy cluster, and holds it against {@link CostBudgets}. */
class CostBudgetTest {
  private static final Path TABLE = Path.of("src/test/resources/cost-budgets.txt");
  private static final String VALUE = "v".repeat(100);
  private static final String[] FIELDS = {"name", "Ada", "visits", "7", "token", VALUE};
  private static final String LIMITER =
      "local n = redis.call('INCR', KEYS[1]) redis.call('EXPIRE', KEYS[1], 600) return n";

  /** The budgets are counts of this seed. Other seeds differ from it by more than their margin. */
  private static final long SEED = 1;

  @TempDir Path directory;

  @ParameterizedTest(name = "{0} nodes, {1} loops")
  @CsvSource({"3, 1", "3, 4", "5, 1"})
  void operations_stayWithinTheirBudgets(int nodes, int loops) throws IOException {
    check(nodes + "x" + loops, Simulation.startSteady(SEED, nodes, loops, EVENTUAL, directory));
  }

  @Tag("long")
  @Tag("simulation")
  @ParameterizedTest
  @CsvSource({"TRANSACTIONAL", "LINEARIZABLE"})
  void higherLevels_stayWithinTheirBudgets(Consistency level) throws IOException {
    check("3x1-" + level.word(), Simulation.startSteady(SEED, 3, 1, level, directory));
  }

  private static void check(String cluster, Simulation simulation) throws IOException {
    CostBudgets budgets = new CostBudgets(TABLE);
    List<String> violations = new ArrayList<>();
    try {
      Map<String, CostLoad> loads = loads(simulation);
      Map<String, Map<Cost, Double>> rows = new LinkedHashMap<>();
      loads.forEach((row, load) -> rows.put(row, perOperation(simulation, load)));
      for (Map.Entry<String, Map<Cost, Double>> row : rows.entrySet()) {
        String name = cluster + "/" + row.getKey();
        Map<Cost, Double> counts = row.getValue();
        lowerReads(simulation, loads.get(row.getKey()), counts);
        System.out.println(CostBudgets.line(name, counts));
        if (Boolean.getBoolean("cartwheel.rewrite")) {
          budgets.lower(name, counts);
        }
        violations.addAll(budgets.violations(name, counts));
      }
    } finally {
      simulation.nodes.forEach(SimulatedNode::close);
    }
    assertEquals("", String.join("\n", violations));
  }

  @Test
  void budgets_failInBothDirections_andAreNeverRaised() throws IOException {
    Path table = Files.writeString(directory.resolve("table"), "set 10 10 10 10 10 10");
    Map<Cost, Double> counts = Map.of(Cost.MESSAGES, 11.0, Cost.BYTES, 9.5, Cost.READS, 5.0);
    assertEquals(2, new CostBudgets(table).violations("set", counts).size());

    new CostBudgets(table).lower("set", counts);

    assertEquals(
        List.of("set MESSAGES: 11 exceeds the budget of 10"),
        new CostBudgets(table).violations("set", counts));
  }

  /** After all loads have run, so that the further keys change no other count. */
  private static void lowerReads(Simulation simulation, CostLoad load, Map<Cost, Double> counts) {
    CostLoad other = counts.get(Cost.READS) > 0 ? load.onOtherKeys() : null;
    if (other != null) {
      counts.merge(Cost.READS, perOperation(simulation, other).get(Cost.READS), Math::min);
      lowerReads(simulation, other, counts);
    }
  }

  private static Map<Cost, Double> perOperation(Simulation simulation, CostLoad load) {
    load.warmUp();
    Map<Cost, Double> counts = new EnumMap<>(Cost.class);
    for (int run = 0; run < load.runs(); run++) {
      AtomicInteger operations = new AtomicInteger();
      simulation
          .meter
          .measure(() -> operations.set(load.run()))
          .forEach((cost, total) -> counts.merge(cost, total / operations.get(), Math::min));
    }
    counts.put(Cost.ROUNDS, counts.get(Cost.ROUNDS) * load.independentOperations());
    return counts;
  }

  /** In this order, because the reads need the keys of the writes. SET and HSET write new keys. */
  private static Map<String, CostLoad> loads(Simulation simulation) {
    String limiter = simulation.query("SCRIPT", "LOAD", LIMITER).texts().get(0);
    Map<String, IntFunction<Operation>> pipelined = new LinkedHashMap<>();
    pipelined.put("set", i -> Operation.of(new Call("SET", "string:" + i, VALUE), "OK"));
    pipelined.put("get", i -> Operation.of(new Call("GET", "string:" + i), VALUE));
    pipelined.put("incr", i -> Operation.of(new Call("INCR", key("counter:", i)), visit(i)));
    pipelined.put("hset", i -> Operation.of(new Call("HSET", "hash:" + i, List.of(FIELDS)), "3"));
    pipelined.put("hgetall", i -> Operation.of(new Call("HGETALL", "hash:" + i), FIELDS));
    pipelined.put(
        "rate-limiter",
        i -> Operation.of(new Call("EVALSHA", limiter, 1, key("limit:", i)), visit(i)));
    pipelined.put(
        "multi",
        i ->
            new Operation(
                Call.transaction(
                    List.of(
                        new Call("INCR", key("debit:", i)), new Call("INCR", key("credit:", i)))),
                List.of(visit(i), visit(i))));
    Map<String, CostLoad> loads = new LinkedHashMap<>();
    pipelined.forEach((name, each) -> loads.put(name, new PipelinedLoad(simulation, each)));
    loads.put("job", new JobQueueLoad(simulation));
    if (!simulation.isTransactional()) {
      loads.put("full-cache", new FullCacheLoad(simulation));
    }
    for (ChainedPipeline chained : ChainedPipeline.values()) {
      loads.put(chained.row, chained.at(simulation, 0));
    }
    return loads;
  }

  /** The warm-up creates these keys, and the measured operations visit them again. */
  private static String key(String prefix, int operation) {
    return prefix + operation % PipelinedLoad.OPERATIONS;
  }

  private static String visit(int operation) {
    return Integer.toString(1 + operation / PipelinedLoad.OPERATIONS);
  }
}
