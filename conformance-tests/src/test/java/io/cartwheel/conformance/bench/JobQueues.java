package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.report.Figure;
import io.cartwheel.conformance.bench.report.Report;
import io.cartwheel.conformance.bench.server.Deployment;
import io.cartwheel.conformance.bench.server.Launcher;
import io.cartwheel.conformance.bench.server.Sandbox;
import io.cartwheel.conformance.bench.server.Servers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Real queue libraries in steady state, beside Redis with its append-only file and two replicas.
 */
final class JobQueues implements Experiment {
  /** The first ages the queues, which it does faster. */
  private static final List<Integer> CONCURRENCIES = List.of(24, 1);

  private static final String FSYNC = "everysec";
  private static final String COMMIT = "commit, ";

  /** One row; {@code isSpread} gives each node a worker process, and not only the first. */
  private record Contender(String name, Deployment deployment, Servers servers, boolean isSpread) {}

  private final BenchOptions options;
  private final Sandbox sandbox;
  private final List<Launcher> builds;
  private final Consumer<String> progress;
  private final Path home;
  private final List<Contender> contenders = new ArrayList<>();

  /**
   * @param builds the checkout, and then the commit of {@code --against} if there is one
   */
  JobQueues(
      BenchOptions options,
      Sandbox sandbox,
      List<Launcher> builds,
      Consumer<String> progress,
      Path home) {
    this.options = options;
    this.sandbox = sandbox;
    this.builds = builds;
    this.progress = progress;
    this.home = home;
  }

  @Override
  public List<String> run(Report report) throws IOException {
    report.section("Job queues");
    report.text(
        ("Jobs from being added to being done, after at least %s on the same queue. %d are in flight; each has 200 bytes, and only adds the next."
                + " Queues have no hash tag, and BullMQ keeps the last 1,000 jobs. CPU time is the servers', per job.")
            .formatted(Figure.whole(options.queues().jobs()), QueueWorkers.JOBS_IN_FLIGHT));
    try {
      start("", builds.get(0), Deployment.redisWithLog(FSYNC).replicated());
      for (int nodes : options.nodes()) {
        for (int build = 0; build < builds.size(); build++) {
          start(build == 0 ? "" : COMMIT, builds.get(build), new Deployment(nodes, FSYNC));
        }
      }
      for (String library : options.queues().libraries()) {
        for (int concurrency : CONCURRENCIES) {
          measure(library, concurrency, report);
        }
      }
    } finally {
      contenders.stream().map(Contender::servers).distinct().forEach(Servers::close);
    }
    return List.of();
  }

  private void start(String prefix, Launcher launcher, Deployment deployment) throws IOException {
    Servers servers = launcher.start(deployment);
    String name = prefix + deployment.name();
    contenders.add(new Contender(name, deployment, servers, false));
    if (options.queues().spread() && deployment.nodes() > 1) {
      contenders.add(new Contender(name + ", clients at all", deployment, servers, true));
    }
  }

  private void measure(String library, int concurrency, Report report) throws IOException {
    Turns turns = new Turns(library + ", concurrency " + concurrency, options, progress);
    List<Contender> rows =
        contenders.stream().filter(it -> concurrency > 1 || !it.isSpread).toList();
    boolean isNewQueue = concurrency == CONCURRENCIES.get(0);
    List<QueueWorkers> started = new ArrayList<>();
    try {
      for (Contender row : rows) {
        progress.accept(library + ", first jobs: " + row.name);
        QueueWorkers workers = new QueueWorkers(sandbox, row.servers);
        started.add(workers);
        int processes = row.isSpread ? row.deployment.nodes() : 1;
        for (int port : row.servers.ports().subList(0, processes)) {
          workers.start(
              QueueWorkers.program(library, home),
              port,
              library + processes,
              (concurrency + processes - 1) / processes);
        }
        long jobs = 0;
        do {
          jobs += workers.run(options.millis()).requests();
        } while (isNewQueue && jobs < options.queues().jobs());
        turns.add(
            row.name,
            row.servers,
            options.warmUpMillis(row.deployment, isNewQueue && !row.isSpread),
            workers::run);
      }
      report.table(turns.measure());
    } finally {
      started.forEach(QueueWorkers::close);
    }
    for (Contender row : rows) {
      if (row.name.startsWith(COMMIT)) {
        report.text(turns.compare(row.name.substring(COMMIT.length()), row.name));
      }
    }
  }
}
