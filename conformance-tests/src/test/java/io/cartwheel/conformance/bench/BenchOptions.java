package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.failover.Trial;
import io.cartwheel.conformance.bench.load.Application;
import io.cartwheel.conformance.bench.load.Callers;
import io.cartwheel.conformance.bench.load.Workload;
import io.cartwheel.conformance.bench.server.Deployment;
import io.cartwheel.conformance.bench.server.Launcher;
import io.cartwheel.conformance.bench.uses.Use;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * What the whole benchmark is asked for. Immutable.
 *
 * @param parts names of experiments
 * @param engines that one part compares
 * @param applications that one part runs
 * @param uses the rows of one part's table
 * @param promises under which Cartwheel and its peers are compared
 * @param callers how the applications connect
 * @param nodes sizes of clusters
 * @param gateways of the recommended setup
 * @param delayMillis of each message between nodes; 0 for none
 * @param fsync when clusters sync
 * @param valueBytes sizes of values
 * @param keys of small values
 * @param data the kinds of {@link DataSet} that one part stores
 * @param rounds whose medians count
 * @param millis that a measurement takes
 * @param nodeWarmUpMillis of load in which a new node compiles its code
 * @param rates of the open loops, in commands per second; empty where the cluster decides
 * @param shares of what a cluster can do, in percent, which the open loops ask for then
 * @param thorough whether there is time for latency during compactions and Merkle exchanges
 * @param memoryMegabytes of the node that has much data; 0 for no limit
 * @param durationMillis of the fixed rate in production's configuration
 * @param outageMillis for which a machine is killed, paused or cut off
 * @param faults which of those happen
 * @param stores to which of the stores they happen
 * @param against whether another commit is measured too
 * @param out the folder of the report, null for a new one
 */
record BenchOptions(
    List<String> parts,
    List<String> engines,
    List<Application> applications,
    List<Use> uses,
    List<Promise> promises,
    List<Callers> callers,
    List<Integer> nodes,
    int gateways,
    int delayMillis,
    List<String> fsync,
    List<Integer> valueBytes,
    int keys,
    List<String> data,
    int rounds,
    long millis,
    long nodeWarmUpMillis,
    List<Integer> rates,
    List<Integer> shares,
    boolean thorough,
    int memoryMegabytes,
    Queues queues,
    long durationMillis,
    long outageMillis,
    List<Trial.Fault> faults,
    List<String> stores,
    boolean against,
    String out,
    boolean help) {

  /**
   * The options of the part {@code queues}.
   *
   * @param jobs that a queue has run before it is measured
   * @param spread whether clusters are also measured with clients at all nodes
   */
  record Queues(List<String> libraries, int jobs, boolean spread) {}

  static final List<String> LIBRARIES = List.of("bullmq", "sidekiq", "celery");

  static final List<String> PARTS =
      List.of(
          "throughput",
          "latency",
          "coordination",
          "fsync",
          "versions",
          "moves",
          "footprint",
          "engines",
          "commands",
          "collections",
          "transactions",
          "applications",
          "queues",
          "gateway",
          "uses",
          "durability",
          "growth",
          "consistency",
          "failover",
          "cache",
          "hitrates",
          "json",
          "production",
          "tls",
          "peers",
          "large",
          "maintenance");

  static final List<String> ENGINES =
      List.of("rocksdb", "bdb", "mvstore", "memory-log", "memory", "jdbc");
  static final List<String> FSYNC = List.of("everysec", "always", "no");

  /** More than that is more than a quick disk takes in seconds. */
  private static final int MOST_BYTES = 40 << 20;

  private static final int OPEN_LOOP_FACTOR = 5;
  private static final int WARM_UP_FACTOR = 3;
  private static final int PERCENT = 100;

  static BenchOptions parse(List<String> words) {
    return Arguments.parse(new BenchCommandLine(), words).toOptions();
  }

  /** What is written and read where values have this size: less keys of larger values. */
  Workload workload(int bytes) {
    return new Workload(Math.max(1, Math.min(keys, MOST_BYTES / bytes)), bytes);
  }

  /** As {@link #workload(int)}, of the first size. */
  Workload workload() {
    return workload(valueBytes.get(0));
  }

  /** Redis and Kvrocks, with as many copies as the clusters have. */
  List<Deployment> rivals(Deployment singleRedis) {
    List<Deployment> all = new ArrayList<>();
    if (nodes.contains(1)) {
      all.addAll(List.of(singleRedis, Deployment.KVROCKS));
    }
    if (mostNodes() > 1) {
      all.addAll(
          List.of(
              Deployment.redisWithLog("everysec").replicated(), Deployment.KVROCKS.replicated()));
    }
    all.removeIf(rival -> !rival.isRedis() && !Launcher.hasKvrocks());
    return all;
  }

  int mostNodes() {
    return Collections.max(nodes);
  }

  long openLoopMillis() {
    return OPEN_LOOP_FACTOR * millis;
  }

  long warmUpMillis() {
    return WARM_UP_FACTOR * millis;
  }

  /** Less for a load that is like an earlier one. */
  long warmUpMillis(Deployment deployment, boolean isNewLoad) {
    return isNewLoad || !deployment.isCartwheel() ? firstWarmUpMillis(deployment) : warmUpMillis();
  }

  /** For new servers. The nodes of a cluster share the cores on which they compile their code. */
  long firstWarmUpMillis(Deployment deployment) {
    return deployment.isCartwheel() ? deployment.nodes() * nodeWarmUpMillis : millis;
  }

  /**
   * Rates at which a cluster is measured, in ascending order.
   *
   * @param capacity what it can do, in commands per second
   */
  List<Long> rates(double capacity) {
    return rates.isEmpty()
        ? shares.stream().map(share -> Math.max(1, Math.round(capacity * share / PERCENT))).toList()
        : rates.stream().sorted().map(Integer::longValue).toList();
  }
}
