package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.load.Capacity;
import io.cartwheel.conformance.bench.load.ClosedLoop;
import io.cartwheel.conformance.bench.load.OpenLoop;
import io.cartwheel.conformance.bench.load.Workload;
import io.cartwheel.conformance.bench.report.Figure;
import io.cartwheel.conformance.bench.report.Report;
import io.cartwheel.conformance.bench.report.Table;
import io.cartwheel.conformance.bench.server.Launcher;
import io.cartwheel.conformance.bench.server.OperatedCluster;
import io.cartwheel.conformance.bench.server.Sandbox;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.NullMarked;

/**
 * The rates of the procedures whose time grows with the data, on uncached data under client load.
 */
@NullMarked
final class Maintenance implements Experiment {
  private static final int USUAL_COMMANDS_PER_SECOND = 100;
  private static final int PIPELINE = 16;
  private static final double MEGABYTE = 1 << 20;
  private static final double GIGABYTE = 1 << 30;

  /** The node that fails. Clients use the other two. */
  private static final int VICTIM = 2;

  /** A fourth node gets this share of the keys. */
  private static final double JOINED_SHARE = 0.75;

  /** The estimates allow so long for a procedure: a working day, or a third of a daily schedule. */
  private static final int ADVISED_HOURS = 8;

  @FunctionalInterface
  private interface Procedure {
    void run() throws IOException;
  }

  private final Sandbox sandbox;
  private final Launcher launcher;
  private final Consumer<String> progress;
  private final Workload data;
  private final double dataBytes;
  private final OpenLoop.Rate rate;
  private final List<String> failures = new ArrayList<>();
  private final Table table =
      new Table("procedure", List.of("seconds", "MB/s", "clients' median ms", "p99 ms"));

  Maintenance(BenchOptions options, Sandbox sandbox, Launcher launcher, Consumer<String> progress) {
    this.sandbox = sandbox;
    this.launcher = launcher;
    this.progress = progress;
    this.data = new Workload(options.keys(), options.valueBytes().get(0));
    this.dataBytes = (double) data.keys() * (Workload.key(0).length() + data.valueBytes());
    this.rate =
        new OpenLoop.Rate(
            options.rates().isEmpty() ? USUAL_COMMANDS_PER_SECOND : options.rates().get(0),
            OperatedCluster.PATIENCE_MILLIS);
  }

  @Override
  public List<String> run(Report report) throws IOException {
    String place = sandbox.newDirectory().toString();
    double backupRate;
    double nodeRate;
    try (OperatedCluster cluster = launcher.startOperated()) {
      fill(cluster);
      backupRate =
          measure("backup", cluster, data, 1, () -> cluster.runTool("backup", "create", place));
      nodeRate = measureNodes(cluster);
    }
    double restoreRate;
    try (OperatedCluster empty = launcher.startOperated()) {
      // Clients must stay away from the keys that are being restored.
      Workload others = new Workload(data.keys(), data.valueBytes(), "other:");
      restoreRate =
          measure(
              "restore",
              empty,
              others,
              1,
              () -> empty.runTool("restore", place, "--prefix", "key:"));
    }
    report.section("Maintenance of uncached data");
    report.text(
        ("Each of three nodes has %s keys with random values, %s MB of names and values. Rates count one copy of those bytes."
                + " Clients send %d commands per second. Event loops per node: %d.")
            .formatted(
                Figure.whole(data.keys()),
                Figure.whole(dataBytes / MEGABYTE),
                rate.perSecond(),
                OperatedCluster.loops()));
    report.table(table);
    report.text(
        "**Estimate:** at these rates, every procedure ends within %d hours for up to %s GB a node, and %s GB of distinct data in a cluster."
            .formatted(
                ADVISED_HOURS,
                advisedGigabytes(nodeRate),
                advisedGigabytes(Math.min(backupRate, restoreRate))));
    return failures;
  }

  /** Returns the lowest rate of the procedures that concern one node. */
  private double measureNodes(OperatedCluster cluster) throws IOException {
    Procedure restart =
        () -> {
          cluster.startNode(VICTIM);
          cluster.awaitWhole();
        };
    cluster.kill(VICTIM);
    double restartRate = measure("restart after a kill", cluster, data, 1, restart);
    cluster.kill(VICTIM);
    cluster.deleteData(VICTIM);
    double refillRate = measure("refill", cluster, data, 1, restart);
    cluster.planJoin();
    double joinRate = measure("join", cluster, data, JOINED_SHARE, cluster::commitJoin);
    return Math.min(restartRate, Math.min(refillRate, joinRate));
  }

  private static String advisedGigabytes(double bytesPerSecond) {
    return Figure.whole(bytesPerSecond * TimeUnit.HOURS.toSeconds(ADVISED_HOURS) / GIGABYTE);
  }

  private void fill(OperatedCluster cluster) throws IOException {
    progress.accept("writing " + Figure.whole(data.keys()) + " keys");
    SplittableRandom random = new SplittableRandom(1);
    byte[] noise = new byte[data.valueBytes()];
    AtomicInteger written = new AtomicInteger();
    ClosedLoop.Load sets =
        (connection, number, out) -> {
          random.nextBytes(noise);
          out.command(
              "SET",
              Workload.key(written.getAndIncrement() % data.keys()),
              Base64.getEncoder().encodeToString(noise).substring(0, noise.length));
        };
    ClosedLoop.Shape shape =
        new ClosedLoop.Shape(clientPorts(cluster), Capacity.CONNECTIONS, PIPELINE);
    addErrors(
        "filling", ClosedLoop.run(shape, sets, ClosedLoop.Until.commands(data.keys())).errors());
    cluster.awaitWhole();
  }

  /**
   * Adds a row, and returns its bytes per second.
   *
   * @param share how much of the data the procedure moves
   */
  private double measure(
      String name, OperatedCluster cluster, Workload load, double share, Procedure procedure)
      throws IOException {
    progress.accept(name);
    FutureTask<Double> timed =
        new FutureTask<>(
            () -> {
              long begunNanos = System.nanoTime();
              procedure.run();
              return (System.nanoTime() - begunNanos) / 1e9;
            });
    OpenLoop.Result clients = OpenLoop.during(clientPorts(cluster), load, rate, timed);
    addErrors(name, clients.errors());
    double seconds;
    try {
      seconds = timed.get();
    } catch (ExecutionException e) {
      throw new IOException(name + ": " + e.getCause().getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(name);
    }
    double bytesPerSecond = share * dataBytes / seconds;
    Histogram micros = clients.latencies().all();
    table.row(
        name,
        List.of(
            Figure.tenths(seconds),
            Figure.tenths(bytesPerSecond / MEGABYTE),
            Figure.millis((double) micros.getValueAtPercentile(50)),
            Figure.millis((double) micros.getValueAtPercentile(99))));
    return bytesPerSecond;
  }

  private static List<Integer> clientPorts(OperatedCluster cluster) {
    return List.of(cluster.port(0), cluster.port(1));
  }

  private void addErrors(String name, Map<String, Long> errors) {
    errors.forEach((text, count) -> failures.add(name + ": " + count + " x " + text));
  }
}
