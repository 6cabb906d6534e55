package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.RedisBenchmark.Work;
import io.cartwheel.conformance.bench.load.Capacity;
import io.cartwheel.conformance.bench.load.Latencies;
import io.cartwheel.conformance.bench.load.OpenLoop;
import io.cartwheel.conformance.bench.load.Workload;
import io.cartwheel.conformance.bench.report.Figure;
import io.cartwheel.conformance.bench.report.Report;
import io.cartwheel.conformance.bench.server.Deployment;
import io.cartwheel.conformance.bench.server.Launcher;
import io.cartwheel.conformance.bench.server.Sandbox;
import io.cartwheel.conformance.bench.server.Servers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/** One keyspace for each consistency level in one cluster, beside etcd; then a node is killed. */
record ConsistencyCosts(
    BenchOptions options, Sandbox sandbox, Launcher launcher, Consumer<String> progress)
    implements Experiment {
  private static final List<String> LEVELS = List.of("eventual", "transactional", "linearizable");
  private static final Deployment CLUSTER = new Deployment(3, "everysec");

  /** So few that commands soon meet the locks that the killed node has left. */
  private static final int KEYS_DURING_KILL = 100;

  private static final int RATE_DURING_KILL = 100;

  @Override
  public List<String> run(Report report) throws IOException {
    report.section("Consistency levels");
    report.text(
        "Three nodes, and "
            + Figure.whole(options.keys())
            + " keys for each level. 50 connections to one node, or to etcd's leader over gRPC,"
            + " each send one command at a time. `linearizable` and etcd sync every write."
            + (Launcher.hasEtcd() ? "" : " etcd is left out, because it is not installed."));
    try (Servers cluster = launcher.start(CLUSTER)) {
      for (String level : LEVELS) {
        cluster.addKeyspace(level + ":", "CONSISTENCY " + level);
      }
      for (String level : LEVELS) {
        progress.accept("loading: " + level);
        Capacity.fill(cluster.ports(), workload(level, options.keys()));
      }
      RedisBenchmark client = new RedisBenchmark(sandbox, cluster);
      progress.accept("warm-up");
      WarmUp.run(
          cluster,
          options.firstWarmUpMillis(CLUSTER),
          () -> {
            for (String command : List.of("SET", "GET", "INCR")) {
              for (String level : LEVELS) {
                client.run(work(command, level), options.millis() / 2);
              }
            }
          });
      measureBesideEtcd(levels("SET", cluster, client), report);
      report.table(levels("GET", cluster, client).measure());
      report.table(levels("INCR", cluster, client).measure());
      return measureKill(cluster, report);
    }
  }

  private Workload workload(String level, int keys) {
    return new Workload(keys, options.valueBytes().get(0), level + ":");
  }

  private Work work(String command, String level) {
    String key = level + (command.equals("INCR") ? ":counter" : ":key") + ":__rand_int__";
    String value =
        command.equals("SET")
            ? " " + RedisBenchmark.changingValue(options.workload().valueBytes())
            : "";
    return new Work(command + " " + key + value, 1, options.keys(), 1);
  }

  private Turns levels(String command, Servers cluster, RedisBenchmark client) throws IOException {
    Turns turns = new Turns(command, options, progress);
    for (String level : LEVELS) {
      turns.add(level, cluster, 0, millis -> client.run(work(command, level), millis));
    }
    return turns;
  }

  private void measureBesideEtcd(Turns sets, Report report) throws IOException {
    if (!Launcher.hasEtcd()) {
      report.table(sets.measure());
      return;
    }
    try (Servers etcd = launcher.start(Deployment.ETCD)) {
      EtcdPuts puts =
          new EtcdPuts(
              etcd,
              new Workload(options.keys(), options.valueBytes().get(0)),
              Capacity.CONNECTIONS);
      sets.add(Deployment.ETCD.name(), etcd, options.warmUpMillis(), puts);
      report.table(sets.measure());
      report.text(sets.compare(LEVELS.get(LEVELS.size() - 1), Deployment.ETCD.name()));
    }
  }

  /** All levels meet the same kill, on connections of their own. */
  private List<String> measureKill(Servers cluster, Report report) throws IOException {
    progress.accept("a node is killed");
    List<Integer> ports = cluster.ports();
    // Commands in flight at the kill were due before it, so the second phase begins a slice
    // earlier.
    long calmMillis = Latencies.wholeSlices(options.openLoopMillis());
    OpenLoop.Event kill =
        new OpenLoop.Event(
            calmMillis + Latencies.SLICE_MILLIS, () -> cluster.kill(ports.get(ports.size() - 1)));
    OpenLoop.Rate rate = new OpenLoop.Rate(RATE_DURING_KILL, 2 * kill.atMillis());
    // So far only one node has had clients.
    sendToAllLevels(ports, rate, OpenLoop.Event.NONE);
    List<OpenLoop.Result> results = sendToAllLevels(ports, rate, kill);
    FixedRates table = new FixedRates(options, progress);
    for (int i = 0; i < LEVELS.size(); i++) {
      String level = LEVELS.get(i);
      Latencies latencies = table.note(level, results.get(i));
      table.row(
          level + ", before the kill", RATE_DURING_KILL, latencies.between(0, calmMillis).all());
      table.row(
          level + ", from the kill on",
          RATE_DURING_KILL,
          latencies.between(calmMillis, rate.millis()).all());
    }
    report.text(
        "`GET` and `SET` of "
            + KEYS_DURING_KILL
            + " keys at all nodes. The killed node's clients repeat their commands at another.");
    table.write(report);
    return table.failures();
  }

  private List<OpenLoop.Result> sendToAllLevels(
      List<Integer> ports, OpenLoop.Rate rate, OpenLoop.Event once) throws IOException {
    List<Callable<OpenLoop.Result>> loops = new ArrayList<>();
    for (String level : LEVELS) {
      OpenLoop.Event event = loops.isEmpty() ? once : OpenLoop.Event.NONE;
      loops.add(() ->
          OpenLoop.run(
              ports, workload(level, KEYS_DURING_KILL), rate, OpenLoop.toAny(ports.size()), event));
    }
    return Parallel.run(loops);
  }
}
