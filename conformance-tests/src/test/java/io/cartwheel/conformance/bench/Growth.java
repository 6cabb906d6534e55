package io.cartwheel.conformance.bench;

import static io.cartwheel.conformance.bench.CostMeter.median;

import io.cartwheel.conformance.bench.CostMeter.Cost;
import io.cartwheel.conformance.bench.load.Capacity;
import io.cartwheel.conformance.bench.load.ClosedLoop;
import io.cartwheel.conformance.bench.load.ClosedLoop.Shape;
import io.cartwheel.conformance.bench.load.ClosedLoop.Until;
import io.cartwheel.conformance.bench.load.Workload;
import io.cartwheel.conformance.bench.report.Figure;
import io.cartwheel.conformance.bench.report.Report;
import io.cartwheel.conformance.bench.report.Table;
import io.cartwheel.conformance.bench.server.InitCluster;
import io.cartwheel.conformance.bench.server.Launcher;
import io.cartwheel.conformance.bench.server.OperatedCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * What a command costs the members of a cluster from {@code cartwheel init}, as it grows from three
 * members to nine. For comparison, three members with as many event loops as those nine take the
 * same load.
 *
 * <p>The sizes follow each other instead of taking turns, because one cluster of each size would
 * need twice as long to warm up, and would not have the ring that joins leave behind.
 */
@NullMarked
record Growth(BenchOptions options, Launcher launcher, Consumer<String> progress)
    implements Experiment {
  /** Each step adds three members, a gateway and its clients. */
  private static final int STEPS = 3;

  private static final int MEMBERS_PER_STEP = InitCluster.MIN_MEMBERS;
  private static final String EVENTUAL_PREFIX = "session:";
  private static final int FILL_PIPELINE = 16;
  private static final long WARM_UP_SLICE_MILLIS = 400;
  private static final long MAX_IDLE_SAMPLE_MILLIS = 1_000;

  /** The words of a command on one of the keys. */
  private interface Command {
    String[] on(String key);
  }

  private record Load(String name, Command command, Shape shape) {}

  /**
   * @param steps how many times the first cluster's event loops and clients it has
   * @param costs of each round, by the loads' names
   */
  private record Stage(
      String name, int steps, CostMeter.Usage idle, Map<String, List<Cost>> costs) {
    List<Cost> of(String load) {
      return costs.getOrDefault(load, List.of());
    }
  }

  @Override
  public List<String> run(Report report) throws IOException {
    int loops = Runtime.getRuntime().availableProcessors();
    report.section("Growth");
    report.text(
        """
        The files of `cartwheel init`, with %d event loops for each member. Members join one by one. For every \
        three there is a gateway with %d clients, which each send one command at a time, on %s keys. Figures are \
        per command, less what the idle cluster does: the medians of %d rounds. Throughput is derived from the \
        members' CPU time, as if each event loop had a core of its own; the first row is its unit.\
        """
            .formatted(
                loops, Capacity.CONNECTIONS, Figure.whole(options.keys()), options.rounds()));
    List<Stage> stages = new ArrayList<>();
    try (OperatedCluster cluster = launcher.startGrowing(STEPS, loops, EVENTUAL_PREFIX)) {
      for (int steps = 1; steps <= STEPS; steps++) {
        int members = steps * MEMBERS_PER_STEP;
        grow(cluster, members);
        List<Load> loads = new ArrayList<>(loads(cluster, steps));
        if (steps == 1) {
          loads.addAll(levelLoads(cluster));
          fill(loads);
        }
        String name = members + " members";
        warmUp(name, cluster, loads, MEMBERS_PER_STEP + 1);
        stages.add(measure(name, steps, cluster, loads));
      }
    }
    try (OperatedCluster cluster = launcher.startGrowing(STEPS, STEPS * loops, EVENTUAL_PREFIX)) {
      List<Load> loads = loads(cluster, STEPS);
      fill(loads);
      String name = "%d members, %d times the loops".formatted(MEMBERS_PER_STEP, STEPS);
      warmUp(name, cluster, loads, MEMBERS_PER_STEP + STEPS);
      stages.add(measure(name, STEPS, cluster, loads));
    }
    for (String command : commands().keySet()) {
      report.table(growthTable(command, stages));
    }
    report.table(idleTable(stages));
    report.table(levelTable(stages.get(0)));
    return List.of();
  }

  private void grow(OperatedCluster cluster, int members) throws IOException {
    while (cluster.memberPorts().size() < members) {
      progress.accept("member " + (cluster.memberPorts().size() + 1) + " joins");
      cluster.planJoin();
      cluster.commitJoin();
    }
  }

  private Map<String, Command> commands() {
    Workload values = options.workload();
    Map<String, Command> commands = new LinkedHashMap<>();
    commands.put("SET", set(""));
    commands.put("GET", key -> new String[] {"GET", key});
    commands.put("HSET", key -> new String[] {"HSET", "hash:" + key, "field", values.nextValue()});
    commands.put(
        "two-key script",
        key ->
            new String[] {
              "EVAL",
              RecommendedSetup.TWO_KEY_SCRIPT,
              "2",
              "job:" + key,
              "log:" + key,
              values.nextValue()
            });
    return commands;
  }

  private Command set(String prefix) {
    Workload values = options.workload();
    return key -> new String[] {"SET", prefix + key, values.nextValue()};
  }

  private List<Load> loads(OperatedCluster cluster, int gateways) {
    Shape shape =
        new Shape(cluster.gatewayPorts().subList(0, gateways), gateways * Capacity.CONNECTIONS, 1);
    return commands().entrySet().stream()
        .map(command -> new Load(command.getKey(), command.getValue(), shape))
        .toList();
  }

  private List<Load> levelLoads(OperatedCluster cluster) {
    List<Integer> gateway = cluster.gatewayPorts().subList(0, 1);
    List<Load> loads = new ArrayList<>();
    for (int clients : List.of(1, Capacity.CONNECTIONS)) {
      String callers = clients == 1 ? "one client" : clients + " clients";
      Shape shape = new Shape(gateway, clients, 1);
      loads.add(new Load("transactional, " + callers, set(""), shape));
      loads.add(new Load("eventual, " + callers, set(EVENTUAL_PREFIX), shape));
    }
    return loads;
  }

  /** Runs each command on all its keys, so that no measured write creates one. */
  private void fill(List<Load> loads) throws IOException {
    progress.accept("the keys are stored");
    for (Load load : loads) {
      if (load.shape.connections() > 1) {
        int[] next = {0};
        send(
            new Shape(load.shape.ports(), load.shape.ports().size(), FILL_PIPELINE),
            load.command,
            () -> next[0]++ % options.keys(),
            Until.commands(options.keys()));
      }
    }
  }

  /**
   * @param coldNodes how many members and gateways have had no load yet
   */
  private void warmUp(String name, OperatedCluster cluster, List<Load> loads, int coldNodes)
      throws IOException {
    progress.accept(name + ", warm-up");
    WarmUp.runWithPauses(
        cluster.servers(), coldNodes * options.nodeWarmUpMillis(), () -> sendBriefly(loads));
  }

  private void sendBriefly(List<Load> loads) throws IOException {
    for (Load load : loads) {
      send(load, Math.min(WARM_UP_SLICE_MILLIS, options.millis()));
    }
  }

  private Stage measure(String name, int steps, OperatedCluster cluster, List<Load> loads)
      throws IOException {
    CostMeter meter = new CostMeter(cluster, Math.min(MAX_IDLE_SAMPLE_MILLIS, options.millis()));
    sendBriefly(loads);
    Map<String, List<Cost>> costs = new LinkedHashMap<>();
    for (int round = 1; round <= options.rounds(); round++) {
      progress.accept(name + ", round " + round);
      for (Load load : loads) {
        costs
            .computeIfAbsent(load.name, any -> new ArrayList<>())
            .add(meter.measure(() -> send(load, options.millis())));
      }
    }
    return new Stage(name, steps, meter.idle(), costs);
  }

  private ClosedLoop.Result send(Load load, long millis) throws IOException {
    SplittableRandom random = new SplittableRandom();
    return send(
        load.shape, load.command, () -> random.nextInt(options.keys()), Until.millis(millis));
  }

  private static ClosedLoop.Result send(Shape shape, Command command, IntSupplier keys, Until until)
      throws IOException {
    ClosedLoop.Result result =
        ClosedLoop.run(
            shape,
            (connection, number, out) -> out.command(command.on(Workload.key(keys.getAsInt()))),
            until);
    if (result.errorCount() > 0) {
      throw new IOException("commands have failed: " + result.errors());
    }
    return result;
  }

  private static Table growthTable(String command, List<Stage> stages) {
    Table table =
        new Table(
            command,
            List.of("members' CPU us", "packets", "gateways' CPU us", "throughput", "JIT %"));
    double unitMicros = median(stages.get(0).of(command), Cost::memberMicros);
    for (Stage stage : stages) {
      List<Cost> costs = stage.of(command);
      double micros = median(costs, Cost::memberMicros);
      table.row(
          stage.name,
          List.of(
              Figure.whole(micros),
              Figure.ratio(median(costs, Cost::packets)),
              Figure.whole(median(costs, Cost::gatewayMicros)),
              Figure.ratio(stage.steps * unitMicros / micros),
              Figure.whole(median(costs, Cost::compilerPercent))));
    }
    return table;
  }

  private static Table idleTable(List<Stage> stages) {
    Table table =
        new Table("Idle, per second", List.of("members' CPU ms", "packets", "gateways' CPU ms"));
    for (Stage stage : stages) {
      table.row(
          stage.name,
          List.of(
              Figure.millis(stage.idle.memberMicros()),
              Figure.whole(stage.idle.packets()),
              Figure.millis(stage.idle.gatewayMicros())));
    }
    return table;
  }

  private Table levelTable(Stage stage) {
    Table table =
        new Table(
            "SET by level, " + stage.name,
            List.of("members' CPU us", "packets", "gateways' CPU us", "median ms", "JIT %"));
    Map<String, List<Cost>> levels = new LinkedHashMap<>(stage.costs);
    levels.keySet().removeAll(commands().keySet());
    levels.forEach((name, costs) ->
        table.row(
            name,
            List.of(
                Figure.whole(median(costs, Cost::memberMicros)),
                Figure.ratio(median(costs, Cost::packets)),
                Figure.whole(median(costs, Cost::gatewayMicros)),
                Figure.millis(median(costs, Cost::medianLatencyMicros)),
                Figure.whole(median(costs, Cost::compilerPercent)))));
    return table;
  }
}
