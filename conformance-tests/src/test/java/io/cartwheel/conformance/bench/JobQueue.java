package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.report.Figure;
import io.cartwheel.conformance.bench.report.Report;
import io.cartwheel.conformance.bench.report.Table;
import io.cartwheel.conformance.bench.server.Deployment;
import io.cartwheel.conformance.bench.server.Launcher;
import io.cartwheel.conformance.bench.server.Sandbox;
import io.cartwheel.conformance.bench.server.Servers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** BullMQ without a hash tag: one worker process empties a queue, here and on redis-server. */
final class JobQueue implements Experiment {
  private static final List<Integer> CONCURRENCIES = List.of(1, 50);
  private static final int FIRST_JOBS = 200;
  private static final long TIMEOUT_MILLIS = TimeUnit.MINUTES.toMillis(10);

  private record Run(double perSecond, double cpuMicros) {}

  private final BenchOptions options;
  private final Sandbox sandbox;
  private final Launcher launcher;
  private final Consumer<String> progress;
  private final Path program;
  private int queues;

  JobQueue(
      BenchOptions options,
      Sandbox sandbox,
      Launcher launcher,
      Consumer<String> progress,
      Path home) {
    this.options = options;
    this.sandbox = sandbox;
    this.launcher = launcher;
    this.progress = progress;
    this.program = home.resolve("conformance-tests/src/test/apps/node/bullmq-rate.js");
  }

  @Override
  public List<String> run(Report report) throws IOException {
    Deployment deployment = new Deployment(options.mostNodes(), "everysec");
    Table table = new Table(deployment.name(), List.of("jobs per second", "CPU us", "to Redis"));
    try (Servers redis = launcher.start(Deployment.REDIS);
        Servers cluster = launcher.start(deployment)) {
      for (int concurrency : CONCURRENCIES) {
        Samples found = compare(cluster, redis, concurrency);
        table.row(
            "concurrency " + concurrency,
            List.of(
                Figure.whole(found.perSecond()),
                Figure.whole(found.cpuMicros()),
                Figure.ratio(found.ratio())));
      }
    }
    report.section("BullMQ");
    report.text(
        "One worker process, with default options and no hash tag, works off jobs that do nothing.");
    report.table(table);
    return List.of();
  }

  private Samples compare(Servers cluster, Servers redis, int concurrency) throws IOException {
    progress.accept("BullMQ, concurrency " + concurrency + ", warm-up");
    Run last = work(cluster, FIRST_JOBS, concurrency);
    last = work(cluster, jobsFor(last, options.warmUpMillis()), concurrency);
    Run beside = work(redis, FIRST_JOBS, concurrency);
    Samples found = new Samples();
    for (int round = 1; round <= options.rounds(); round++) {
      progress.accept("BullMQ, concurrency " + concurrency + ", round " + round);
      last = work(cluster, jobsFor(last, options.millis()), concurrency);
      beside = work(redis, jobsFor(beside, options.millis()), concurrency);
      found.add(last.perSecond, last.cpuMicros, beside.perSecond);
    }
    return found;
  }

  private static long jobsFor(Run earlier, long millis) {
    return Math.max(FIRST_JOBS, Math.round(earlier.perSecond * millis / 1000));
  }

  private Run work(Servers servers, long jobs, int concurrency) throws IOException {
    String queue = "bench" + ++queues;
    node("add", servers.ports().get(0), queue, jobs);
    long cpuBefore = servers.cpuMicros();
    double perSecond = node("work", servers.ports().get(0), queue, jobs, concurrency);
    return new Run(perSecond, (double) (servers.cpuMicros() - cpuBefore) / jobs);
  }

  /** Returns the rate that the program prints last; Node may print warnings before it. */
  private double node(Object... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("node", program.toString()));
    Stream.of(arguments).map(Object::toString).forEach(command::add);
    String printed = sandbox.run(command, TIMEOUT_MILLIS);
    return Double.parseDouble(printed.substring(printed.lastIndexOf('\n') + 1));
  }
}
