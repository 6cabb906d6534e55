package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.RedisBenchmark.Run;
import io.cartwheel.conformance.bench.RedisBenchmark.Work;
import io.cartwheel.conformance.bench.load.Capacity;
import io.cartwheel.conformance.bench.load.ClosedLoop;
import io.cartwheel.conformance.bench.load.ClosedLoop.Result;
import io.cartwheel.conformance.bench.load.ClosedLoop.Shape;
import io.cartwheel.conformance.bench.load.ClosedLoop.Until;
import io.cartwheel.conformance.bench.load.Workload;
import io.cartwheel.conformance.bench.report.Figure;
import io.cartwheel.conformance.bench.report.Report;
import io.cartwheel.conformance.bench.report.Table;
import io.cartwheel.conformance.bench.server.Deployment;
import io.cartwheel.conformance.bench.server.Launcher;
import io.cartwheel.conformance.bench.server.Sandbox;
import io.cartwheel.conformance.bench.server.Servers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * What a user meets before any question of speed: how long a start takes, what an idle node keeps
 * in memory, how the first seconds go; and whether more loops or more connections do harm.
 */
final class Footprint implements Experiment {
  private static final List<String> COMMANDS = List.of("SET", "GET");
  private static final List<Integer> CONNECTIONS = List.of(50, 500, 2_000);
  private static final int PIPELINE = 16;
  private static final int STARTS_PER_ROUND = 3;

  private final BenchOptions options;
  private final Sandbox sandbox;
  private final Launcher launcher;
  private final Consumer<String> progress;
  private final Workload workload;
  private final List<String> failures = new ArrayList<>();

  Footprint(BenchOptions options, Sandbox sandbox, Launcher launcher, Consumer<String> progress) {
    this.options = options;
    this.sandbox = sandbox;
    this.launcher = launcher;
    this.progress = progress;
    this.workload = options.workload();
  }

  @Override
  public List<String> run(Report report) throws IOException {
    report.section("Footprint");
    start(report);
    for (int nodes : options.nodes()) {
      Deployment deployment = new Deployment(nodes, "everysec");
      report.text("### " + deployment.name());
      try (Servers cluster = launcher.start(deployment)) {
        firstContact(cluster, report);
      }
      try (Servers cluster = launcher.start(deployment)) {
        rest(cluster, report);
        connections(cluster, report);
      }
    }
    loops(report);
    return failures;
  }

  private void start(Report report) throws IOException {
    progress.accept("starts");
    // The first start reads the jars from the disk.
    launcher.millisToFirstWrite();
    List<Double> millis = new ArrayList<>();
    for (int i = 0; i < STARTS_PER_ROUND * options.rounds(); i++) {
      millis.add((double) launcher.millisToFirstWrite());
    }
    report.text(
        "From the call of `cartwheel server`, without data, to the first `SET` that it acknowledges: "
            + Figure.whole(Samples.median(millis))
            + " ms, the median of "
            + millis.stream().map(Figure::whole).collect(Collectors.joining("; "))
            + ".");
  }

  private void firstContact(Servers cluster, Report report) throws IOException {
    progress.accept("first contact");
    Table table = new Table("first contact", List.of("SET per second", "GET per second"));
    RedisBenchmark client = new RedisBenchmark(sandbox, cluster);
    long begunNanos = System.nanoTime();
    long millis = 0;
    while (millis < options.openLoopMillis()) {
      List<String> figures = new ArrayList<>();
      for (String command : COMMANDS) {
        figures.add(Figure.whole(client.run(work(command, 1), options.millis() / 2).perSecond()));
      }
      millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos);
      table.row("up to " + Figure.tenths(millis / 1_000.0) + " s", figures);
    }
    report.text(
        "`redis-benchmark` without a pipeline, again and again from the moment at which `cartwheel"
            + " local` is ready:");
    report.table(table);
  }

  private void rest(Servers cluster, Report report) throws IOException {
    progress.accept("at rest");
    Pause.until(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(options.openLoopMillis()));
    report.text(
        "Resident memory of each node, "
            + Figure.tenths(options.openLoopMillis() / 1_000.0)
            + " s after a start that no client has followed: "
            + cluster.residentBytesOfEach().stream()
                .map(Figure::megabytes)
                .collect(Collectors.joining(", "))
            + " MB.");
  }

  private void connections(Servers cluster, Report report) throws IOException {
    progress.accept("connections, warm-up");
    Capacity.warmUp(cluster.ports(), workload, options.warmUpMillis());
    Map<Shape, List<Result>> results = new LinkedHashMap<>();
    for (int round = 0; round < options.rounds(); round++) {
      for (int pipeline : List.of(1, PIPELINE)) {
        for (int connections : CONNECTIONS) {
          Shape shape = new Shape(cluster.ports(), connections, pipeline);
          progress.accept(name(shape));
          Result result = ClosedLoop.run(shape, workload.mixed(), Until.millis(options.millis()));
          result
              .errors()
              .forEach((text, count) -> failures.add(name(shape) + ": " + count + " x " + text));
          results.computeIfAbsent(shape, any -> new ArrayList<>()).add(result);
        }
      }
    }
    Table table = new Table("closed loop", List.of("per second", "errors"));
    results.forEach((shape, rounds) ->
        table.row(
            name(shape),
            List.of(
                Figure.whole(Samples.median(rounds.stream().map(Result::perSecond).toList())),
                Long.toString(rounds.stream().mapToLong(Result::errorCount).sum()))));
    report.text("As many reads as writes, spread over all nodes:");
    report.table(table);
  }

  private static String name(Shape shape) {
    return shape.connections() + " connections, P" + shape.pipeline();
  }

  /** Both run all the time, and are measured by turns. */
  private void loops(Report report) throws IOException {
    Deployment node = new Deployment(1, "everysec");
    Table table =
        new Table(
            "per second",
            List.of("1 loop", "2 loops", "ratio", "CPU us, 1 loop", "CPU us, 2 loops"));
    try (Servers one = launcher.start(node.with("node.loops", "1"));
        Servers two = launcher.start(node.with("node.loops", "2"))) {
      Capacity.fill(one.ports(), workload);
      Capacity.fill(two.ports(), workload);
      for (String command : COMMANDS) {
        Work work = work(command, PIPELINE);
        progress.accept("one loop against two: " + work.name());
        table.row(
            work.name(),
            compare(new RedisBenchmark(sandbox, one), new RedisBenchmark(sandbox, two), work));
      }
    }
    report.text("### One node, `node.loops` 1 against 2");
    report.table(table);
  }

  private List<String> compare(RedisBenchmark one, RedisBenchmark two, Work work)
      throws IOException {
    one.warmUp(work, options.warmUpMillis());
    two.warmUp(work, options.warmUpMillis());
    Samples ofOne = new Samples();
    Samples ofTwo = new Samples();
    for (int round = 0; round < options.rounds(); round++) {
      Run first = one.run(work, options.millis());
      Run second = two.run(work, options.millis());
      ofOne.add(first.perSecond(), first.cpuMicros(), first.perSecond());
      ofTwo.add(second.perSecond(), second.cpuMicros(), first.perSecond());
    }
    return List.of(
        Figure.whole(ofOne.perSecond()),
        Figure.whole(ofTwo.perSecond()),
        Figure.ratio(ofTwo.ratio()),
        Figure.tenths(ofOne.cpuMicros()),
        Figure.tenths(ofTwo.cpuMicros()));
  }

  private Work work(String command, int pipeline) {
    return new Work(command, workload.valueBytes(), workload.keys(), pipeline);
  }
}
