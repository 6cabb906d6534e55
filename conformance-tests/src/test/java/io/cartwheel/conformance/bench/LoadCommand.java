package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.load.Burners;
import io.cartwheel.conformance.bench.load.Capacity;
import io.cartwheel.conformance.bench.load.ClosedLoop;
import io.cartwheel.conformance.bench.load.ClosedLoop.Load;
import io.cartwheel.conformance.bench.load.ClosedLoop.Result;
import io.cartwheel.conformance.bench.load.ClosedLoop.Shape;
import io.cartwheel.conformance.bench.load.ClosedLoop.Until;
import io.cartwheel.conformance.bench.load.Keys;
import io.cartwheel.conformance.bench.load.OpenLoop;
import io.cartwheel.conformance.bench.load.Workload;
import io.cartwheel.conformance.bench.report.Figure;
import io.cartwheel.conformance.bench.report.Table;
import io.cartwheel.conformance.bench.server.Deployment;
import io.cartwheel.conformance.bench.server.Launcher;
import io.cartwheel.conformance.bench.server.Sandbox;
import io.cartwheel.conformance.bench.server.Servers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.HdrHistogram.Histogram;

/** {@code deploy/bin/bench load}: loads of any shape, and how the servers do, in a table. */
final class LoadCommand {
  /** Before the first measurement; of what comes of it only the errors count. */
  private static final Plan WARM_UP = new Plan("warm-up SET", 50, 16, 0);

  /**
   * One measurement to be made.
   *
   * @param perSecond of an open loop, which needs nothing else; 0 for a closed one
   */
  private record Plan(String command, int connections, int pipeline, int perSecond) {
    String name() {
      return perSecond > 0
          ? Figure.whole((double) perSecond) + " per second"
          : command + " P" + pipeline + " C" + connections;
    }
  }

  /** One that was made. */
  private record Measured(Result result, long cpuMicros) {
    String perSecond() {
      return Figure.whole(result.perSecond());
    }

    String cpuMicrosPerCommand() {
      // 0 where it is not known, as of servers that somebody else has started.
      return Figure.tenths(
          cpuMicros == 0 ? Double.NaN : (double) cpuMicros / Math.max(1, result.replies()));
    }

    String millis(double percentile) {
      return Figure.millis((double) result.latencyMicros().getValueAtPercentile(percentile));
    }
  }

  private final LoadOptions options;

  private LoadCommand(LoadOptions options) {
    this.options = options;
  }

  /**
   * @param home the checkout whose Cartwheel is started
   * @return the exit code
   */
  static int run(LoadOptions options, Path home) throws IOException {
    if (options.help()) {
      System.out.print(Arguments.help(new LoadOptions.CommandLine()));
      return 0;
    }
    try (Sandbox sandbox =
        new Sandbox(home.resolve(".cartwheel").resolve("load-" + ProcessHandle.current().pid()))) {
      return new LoadCommand(options).run(new Launcher(sandbox, home, System.out::println)) ? 0 : 1;
    }
  }

  /** Returns whether there was no error. */
  private boolean run(Launcher launcher) throws IOException {
    Map<Plan, Measured> redis = Map.of();
    if (options.redis()) {
      try (Servers servers = launcher.start(Deployment.REDIS)) {
        redis = measure(servers);
      }
    }
    Map<Plan, Measured> ours;
    try (Servers servers =
        options.running().isEmpty()
            ? launcher.start(new Deployment(options.nodes(), "everysec"))
            : Servers.running(options.running())) {
      ours = measure(servers);
    }
    System.out.println("\n" + table(ours, redis));
    boolean clean = true;
    for (Map.Entry<Plan, Measured> entry : ours.entrySet()) {
      for (Map.Entry<String, Long> error : entry.getValue().result.errors().entrySet()) {
        clean = false;
        System.out.println(
            entry.getKey().name() + ": " + error.getValue() + " x " + error.getKey());
      }
    }
    return clean;
  }

  private Map<Plan, Measured> measure(Servers servers) throws IOException {
    Map<Plan, Measured> measured = new LinkedHashMap<>();
    Burners burners = new Burners(options.burn() ? Runtime.getRuntime().availableProcessors() : 0);
    try {
      Measured warm = measure(servers, WARM_UP);
      if (warm.result.errorCount() > 0) {
        measured.put(WARM_UP, warm);
      }
      for (Plan plan : plans()) {
        measured.put(plan, measure(servers, plan));
      }
    } finally {
      burners.close();
    }
    return measured;
  }

  private List<Plan> plans() {
    List<Plan> plans = new ArrayList<>();
    options.rates().forEach(perSecond -> plans.add(new Plan("", 0, 0, perSecond)));
    if (!plans.isEmpty()) {
      return plans;
    }
    for (String command : options.commands()) {
      for (int pipeline : options.pipelines()) {
        for (int connections : options.connections()) {
          plans.add(new Plan(command, connections, pipeline, 0));
        }
      }
    }
    return plans;
  }

  private Measured measure(Servers servers, Plan plan) throws IOException {
    List<Integer> ports = options.spread() ? servers.ports() : servers.ports().subList(0, 1);
    long cpuBefore = servers.cpuMicros();
    Result result =
        plan.perSecond > 0
            ? atRate(ports, plan.perSecond)
            : ClosedLoop.run(
                new Shape(ports, plan.connections, plan.pipeline),
                load(plan.command),
                new Until(TimeUnit.MILLISECONDS.toNanos(options.millis()), options.requests()));
    Measured measured = new Measured(result, servers.cpuMicros() - cpuBefore);
    System.out.println(
        "  "
            + plan.name()
            + ": "
            + measured.perSecond()
            + "/s, "
            + result.errorCount()
            + " errors");
    return measured;
  }

  private Result atRate(List<Integer> ports, int perSecond) throws IOException {
    Workload workload = new Workload(options.keys(), options.valueBytes());
    // Else most reads would find nothing, which costs less than a value.
    Capacity.fill(ports, workload);
    OpenLoop.Rate rate = new OpenLoop.Rate(perSecond, options.millis());
    OpenLoop.Result result =
        OpenLoop.run(ports, workload, rate, OpenLoop.toAny(ports.size()), OpenLoop.Event.NONE);
    Histogram micros = result.latencies().all();
    return new Result(
        micros.getTotalCount(),
        TimeUnit.MILLISECONDS.toNanos(options.millis()),
        result.errors(),
        micros,
        List.of());
  }

  private Load load(String command) {
    IntSupplier keys = keys(new SplittableRandom(1));
    Workload workload = new Workload(options.keys(), options.valueBytes());
    return (connection, number, out) -> {
      int key = keys.getAsInt();
      switch (command) {
        case "GET" -> out.command("GET", "bench:" + key);
        case "INCR" -> out.command("INCR", "bench:count:" + key);
        default -> out.command("SET", "bench:" + key, workload.nextValue());
      }
    };
  }

  /** Draws numbers of keys, from 0. */
  private IntSupplier keys(SplittableRandom random) {
    int keys = options.keys();
    return options.zipf() ? Keys.zipf(keys, random) : Keys.uniform(keys, random);
  }

  private static Table table(Map<Plan, Measured> ours, Map<Plan, Measured> redis) {
    List<String> columns =
        new ArrayList<>(List.of("ops/s", "errors", "p50 ms", "p99 ms", "p99.9 ms", "CPU us/op"));
    if (!redis.isEmpty()) {
      columns.addAll(List.of("redis ops/s", "redis CPU us/op", "ratio"));
    }
    Table table = new Table("load", columns);
    ours.forEach((plan, one) -> {
      List<String> figures =
          new ArrayList<>(
              List.of(
                  one.perSecond(),
                  Long.toString(one.result.errorCount()),
                  one.millis(50),
                  one.millis(99),
                  one.millis(99.9),
                  one.cpuMicrosPerCommand()));
      if (!redis.isEmpty()) {
        figures.addAll(besides(one, redis.get(plan)));
      }
      table.row(plan.name(), figures);
    });
    return table;
  }

  /**
   * @param redis null for a warm-up
   */
  private static List<String> besides(Measured one, Measured redis) {
    return redis == null
        ? List.of("", "", "")
        : List.of(
            redis.perSecond(),
            redis.cpuMicrosPerCommand(),
            Figure.ratio(one.result.perSecond() / redis.result.perSecond()));
  }
}
