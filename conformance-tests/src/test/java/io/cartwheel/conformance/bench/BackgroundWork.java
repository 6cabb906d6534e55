package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.load.Capacity;
import io.cartwheel.conformance.bench.load.Latencies;
import io.cartwheel.conformance.bench.load.OpenLoop.Event;
import io.cartwheel.conformance.bench.load.Workload;
import io.cartwheel.conformance.bench.report.Figure;
import io.cartwheel.conformance.bench.server.Console;
import io.cartwheel.conformance.bench.server.Deployment;
import io.cartwheel.conformance.bench.server.Launcher;
import io.cartwheel.conformance.bench.server.Sandbox;
import io.cartwheel.conformance.bench.server.Servers;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * How long clients wait while RocksDB compacts, and while nodes compare their hash trees. Each has
 * a cluster of its own, whose settings provoke it; and each tells what shows that it took place.
 */
final class BackgroundWork {
  /** What RocksDB calls the threads that compact; others flush. */
  static final String COMPACTING_THREADS = "rocksdb:low";

  /** Less than that in a slice is a look whether there is something to do. */
  static final long LEAST_COMPACTION_MICROS = 2_000;

  /** A run fills the log so often. Each time RocksDB gets a file or two; it compacts eight. */
  private static final int LOGS_PER_RUN = 12;

  private static final long LEAST_LOG_BYTES = 1 << 20;

  /** About what a row takes in the log besides its value. */
  private static final int ROW_BYTES = 60;

  /** After twice {@code heartbeat.timeout} nobody sends anything to a silent node. */
  private static final long SILENCE_SECONDS = 2;

  private static final long ASK_MILLIS = TimeUnit.SECONDS.toMillis(20);

  private final BenchOptions options;
  private final Sandbox sandbox;
  private final Launcher launcher;
  private final FixedRates loops;
  private final List<String> evidence = new ArrayList<>();

  BackgroundWork(BenchOptions options, Sandbox sandbox, Launcher launcher, FixedRates loops) {
    this.options = options;
    this.sandbox = sandbox;
    this.launcher = launcher;
    this.loops = loops;
  }

  /** Adds a row for the time in which a node compacted; its log is so small that it often must. */
  void measureCompaction(Deployment usual, long perSecond) throws IOException {
    long writes = perSecond / 2 * options.openLoopMillis() / 1_000;
    long writtenBytes = writes * (ROW_BYTES + options.workload().valueBytes());
    String logSize = Math.max(LEAST_LOG_BYTES, writtenBytes / LOGS_PER_RUN) / 1024 + "KiB";
    try (Servers cluster = launcher.start(usual.with("storage.rocksdb.log-size", logSize))) {
      loops.warmUp(cluster.ports());
      Set<File> seen = new TreeSet<>();
      Watch watch =
          new Watch(
              () -> {
                seen.addAll(cluster.tableFiles());
                return cluster.cpuMicros(COMPACTING_THREADS);
              },
              LEAST_COMPACTION_MICROS);
      String name = usual.name() + ", during compactions";
      measure(name, cluster.ports(), perSecond, watch, () -> {});
      tell(
          name,
          watch,
          "with `storage.rocksdb.log-size = "
              + logSize
              + "`, RocksDB's threads for compactions took "
              + Figure.millis((double) watch.growth())
              + " ms of CPU time, and merged away "
              + seen.stream().filter(file -> !file.exists()).count()
              + " table files");
    }
  }

  /**
   * Adds a row for the time in which comparisons brought rows. A node is stopped, and not killed,
   * so that its code stays compiled. No hints are kept of what it misses meanwhile, and no client
   * asks for those keys: nothing else can bring them.
   */
  void measureExchange(Deployment usual, long perSecond) throws IOException {
    try (Servers cluster = launcher.start(usual.with("hints.max-bytes", "0"))) {
      List<Integer> all = cluster.ports();
      List<Integer> others = all.subList(0, all.size() - 1);
      long absent = cluster.pids().get(all.size() - 1);
      loops.warmUp(all);
      long rowsBefore = sum(all, "INFO everything", "antientropy_rows:");
      long exchangesBefore = sum(all, "INFO everything", "antientropy_exchanges:");
      signal("STOP", absent);
      Pause.until(System.nanoTime() + TimeUnit.SECONDS.toNanos(SILENCE_SECONDS));
      Workload missed = options.workload();
      Capacity.fill(others, missed.fill("missed:"), missed.keys());
      // This costs a node less than INFO, which clients would feel.
      long[] looks = {0};
      Watch watch = new Watch(() -> looks[0] += isAnyComparing(all) ? 1 : 0, 1);
      String name = usual.name() + ", during a Merkle exchange";
      measure(name, others, perSecond, watch, () -> signal("CONT", absent));
      tell(
          name,
          watch,
          "a node came back that had missed "
              + Figure.whole(missed.keys())
              + " rows, while clients asked the others; over all nodes `antientropy_rows` grew by "
              + Figure.whole(
                  (double) (sum(all, "INFO everything", "antientropy_rows:") - rowsBefore))
              + " and `antientropy_exchanges` by "
              + (sum(all, "INFO everything", "antientropy_exchanges:") - exchangesBefore));
    }
  }

  /** A sentence for each row. */
  List<String> evidence() {
    return evidence;
  }

  private void measure(
      String name, List<Integer> ports, long perSecond, Watch watch, Runnable first)
      throws IOException {
    Event watching = watch.during(options.openLoopMillis(), first);
    Latencies latencies = loops.run(name, ports, perSecond, watching);
    loops.row(name, perSecond, watch.whileBusy(latencies).all());
  }

  private void tell(String name, Watch watch, String what) {
    String counted =
        watch.busySeconds() == 0
            ? "So there is no figure; a higher rate or more `--seconds` would give one."
            : "The row is of the " + watch.busySeconds() + " s in which that went on.";
    evidence.add(name + ": " + what + ". " + counted);
  }

  private void signal(String name, long pid) {
    try {
      sandbox.run(List.of("sh", "-c", "kill -" + name + " " + pid), ASK_MILLIS);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isAnyComparing(List<Integer> ports) throws IOException {
    for (int port : ports) {
      if (Console.ask(port, "RING SYNC").contains("state=running")) {
        return true;
      }
    }
    return false;
  }

  /** Of all numbers that follow a pattern in what the nodes answer. */
  private static long sum(List<Integer> ports, String command, String before) throws IOException {
    long sum = 0;
    for (int port : ports) {
      sum +=
          Pattern.compile(before + "(\\d+)")
              .matcher(Console.ask(port, command))
              .results()
              .mapToLong(found -> Long.parseLong(found.group(1)))
              .sum();
    }
    return sum;
  }
}
