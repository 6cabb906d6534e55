package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.load.Capacity;
import io.cartwheel.conformance.bench.load.ClosedLoop;
import io.cartwheel.conformance.bench.load.Latencies;
import io.cartwheel.conformance.bench.load.OpenLoop;
import io.cartwheel.conformance.bench.load.Workload;
import io.cartwheel.conformance.bench.report.Figure;
import io.cartwheel.conformance.bench.report.Plot;
import io.cartwheel.conformance.bench.report.Report;
import io.cartwheel.conformance.bench.report.Table;
import io.cartwheel.conformance.bench.server.Console;
import io.cartwheel.conformance.bench.server.JvmLog;
import io.cartwheel.conformance.bench.server.Launcher;
import io.cartwheel.conformance.bench.server.ProductionCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Tail latency, pauses and idle CPU of a {@link ProductionCluster} with full caches, through a kill
 * and a restart.
 */
record Production(BenchOptions options, Launcher launcher, Consumer<String> progress)
    implements Experiment {
  private static final int NODES = 3;
  private static final int DEFAULT_RATE = 3_000;
  private static final int IDLE_PERIODS = 3;
  private static final long LONG_PAUSE_MICROS = 100_000;

  /** Written between two looks at the caches; well above the steps in which they grow. */
  private static final int FILL_BYTES = 64 << 20;

  /** About what a row takes in the cache besides its value. */
  private static final int ROW_BYTES = 100;

  /** In milliseconds since the fixed rate began. */
  private record Phase(String name, long from, long to) {}

  @Override
  public List<String> run(Report report) throws IOException {
    report.section("Production's configuration");
    FixedRates loops = new FixedRates(options, progress);
    try (ProductionCluster cluster = launcher.startProduction(NODES)) {
      List<Integer> ports = cluster.ports();
      Workload workload = fillCaches(ports);
      ClosedLoop.Load mixed = workload.mixed();
      progress.accept("warm-up");
      WarmUp.run(
          cluster.servers(ports),
          NODES * options.nodeWarmUpMillis(),
          () ->
              ClosedLoop.run(
                  new ClosedLoop.Shape(ports, Capacity.CONNECTIONS, 1),
                  mixed,
                  ClosedLoop.Until.millis(options.millis())));
      send(ports, workload, options.warmUpMillis(), OpenLoop.Event.NONE);
      report.text(
          ("Three nodes of `cartwheel server` (%s). %s keys with values of %d bytes fill each row cache to %s MB."
                  + " As many `GET`s as `SET`s of uniformly random keys go to all nodes. The killed node's clients move to another, and stay there.")
              .formatted(
                  cluster.jvmLog().configuration(),
                  Figure.whole(workload.keys()),
                  workload.valueBytes(),
                  Figure.megabytes(cachedBytes(ports))));
      measure(cluster, workload, loops, report);
      report.table(idle(cluster));
    }
    return loops.failures();
  }

  /** Writes new keys until the row caches stop growing. */
  private Workload fillCaches(List<Integer> ports) throws IOException {
    int valueBytes = options.valueBytes().get(0);
    int batch = Math.max(1, FILL_BYTES / (ROW_BYTES + valueBytes));
    ClosedLoop.Load newKeys = new Workload(Integer.MAX_VALUE, valueBytes).fill("");
    int keys = 0;
    long before;
    do {
      before = cachedBytes(ports);
      progress.accept(
          "loading: " + Figure.whole(keys) + " keys, " + Figure.megabytes(before) + " MB cached");
      Capacity.fill(ports, newKeys, batch);
      keys += batch;
    } while (cachedBytes(ports) - before > FILL_BYTES / 10);
    return new Workload(keys, valueBytes);
  }

  /** The mean of the nodes. */
  private static long cachedBytes(List<Integer> ports) throws IOException {
    long sum = 0;
    for (int port : ports) {
      sum += Console.info(port, "ring", "cache_rows_size");
    }
    return sum / ports.size();
  }

  private long rate() {
    return options.rates().isEmpty() ? DEFAULT_RATE : options.rates().get(0);
  }

  private OpenLoop.Result send(
      List<Integer> ports, Workload workload, long millis, OpenLoop.Event event)
      throws IOException {
    return OpenLoop.run(
        ports, workload, new OpenLoop.Rate(rate(), millis), OpenLoop.toAny(ports.size()), event);
  }

  private void measure(
      ProductionCluster cluster, Workload workload, FixedRates loops, Report report)
      throws IOException {
    long end = options.durationMillis();
    long kill = end / 2;
    long restart = kill + end / 10;
    // Commands in flight at the kill were due before it.
    long calm = Math.max(0, kill - Latencies.SLICE_MILLIS);
    List<Phase> phases =
        List.of(
            new Phase("all nodes up", 0, calm),
            new Phase("one killed", calm, restart),
            new Phase("from its restart on", restart, end),
            new Phase("kill and restart", calm, end),
            new Phase("whole run", 0, end));
    progress.accept(rate() + " commands per second for " + end / 1_000 + " s");
    long begunMillis = System.currentTimeMillis();
    OpenLoop.Event outage = new OpenLoop.Event(kill, () -> killAndRestart(cluster, restart - kill));
    Latencies latencies =
        loops.note("the fixed rate", send(cluster.ports(), workload, end, outage));
    phases.forEach(
        phase -> loops.row(phase.name, rate(), latencies.between(phase.from, phase.to).all()));
    loops.write(report);
    String title =
        "Latency in ms; a kill at " + kill / 1_000 + " s, a restart at " + restart / 1_000 + " s";
    Map<String, List<Double>> series = new LinkedHashMap<>();
    series.put("p99.9", latencies.overTime(Latencies::all, 99.9));
    series.put("median", latencies.overTime(Latencies::all, 50));
    report.plot("production", title, Plot.lines(title, Latencies.SLICE_SECONDS, series));
    for (int port : cluster.ports()) {
      cluster.awaitServing(port);
    }
    JvmLog log = cluster.jvmLog();
    Table pauses =
        new Table(
            "pauses of all JVMs",
            List.of("count", "over 100 ms", "sum ms", "longest ms", "its cause"));
    pauses.row("loading and warm-up, at full speed", figures(log.pauses(0, begunMillis)));
    phases.forEach(phase ->
        pauses.row(
            phase.name, figures(log.pauses(begunMillis + phase.from, begunMillis + phase.to))));
    report.table(pauses);
  }

  private static void killAndRestart(ProductionCluster cluster, long downMillis) {
    long restartNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(downMillis);
    int port = cluster.ports().get(NODES - 1);
    cluster.kill(port);
    Pause.until(restartNanos);
    try {
      cluster.start(port);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<String> figures(List<JvmLog.Safepoint> pauses) {
    return List.of(
        Figure.whole(pauses.size()),
        Long.toString(pauses.stream().filter(pause -> pause.micros() > LONG_PAUSE_MICROS).count()),
        Figure.millis(pauses.stream().mapToDouble(JvmLog.Safepoint::micros).sum()),
        pauses.isEmpty() ? "-" : Figure.millis((double) pauses.get(0).micros()),
        pauses.isEmpty() ? "-" : pauses.get(0).operation());
  }

  /** Counts all threads, the JIT compilers too. */
  private Table idle(ProductionCluster cluster) {
    progress.accept("idle");
    Table table = new Table("after the load", List.of("node 1", "node 2", "node 3, restarted"));
    long millis = options.openLoopMillis();
    for (int period = 1; period <= IDLE_PERIODS; period++) {
      List<CpuMeter> meters =
          cluster.ports().stream()
              .map(port -> new CpuMeter(cluster.servers(List.of(port))))
              .toList();
      Pause.until(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis));
      table.row(
          "% of a core, up to " + Figure.tenths(period * millis / 1e3) + " s",
          meters.stream()
              .map(cpu ->
                  Figure.tenths(100.0 * cpu.totalMicros() / TimeUnit.MILLISECONDS.toMicros(millis)))
              .toList());
    }
    table.row(
        "resident MB",
        cluster.servers(cluster.ports()).residentBytesOfEach().stream()
            .map(Figure::megabytes)
            .toList());
    return table;
  }
}
