package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.RedisBenchmark.Run;
import io.cartwheel.conformance.bench.RedisBenchmark.Work;
import io.cartwheel.conformance.bench.load.Capacity;
import io.cartwheel.conformance.bench.load.Workload;
import io.cartwheel.conformance.bench.report.Figure;
import io.cartwheel.conformance.bench.report.Report;
import io.cartwheel.conformance.bench.server.Deployment;
import io.cartwheel.conformance.bench.server.Launcher;
import io.cartwheel.conformance.bench.server.Sandbox;
import io.cartwheel.conformance.bench.server.Servers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * What {@code redis-benchmark} finds. Each run is followed by one against a redis-server without
 * persistence that keeps running alongside: the ratio of the two holds on a busy machine, too. For
 * the same reason a redis-server that syncs as often as the cluster has its turn in each round.
 */
final class Throughput implements Experiment {
  private static final List<Integer> PIPELINES = List.of(1, 16);
  private static final List<String> COMMANDS = List.of("SET", "GET");

  /** Servers that take turns with others, and what asks them. */
  private record Contender(Deployment deployment, Servers servers, RedisBenchmark client)
      implements AutoCloseable {
    @Override
    public void close() {
      servers.close();
    }
  }

  private final BenchOptions options;
  private final Sandbox sandbox;
  private final Launcher launcher;
  private final Consumer<String> progress;
  private final Map<Deployment, Findings> findings = new LinkedHashMap<>();
  private final List<String> failures = new ArrayList<>();

  Throughput(BenchOptions options, Sandbox sandbox, Launcher launcher, Consumer<String> progress) {
    this.options = options;
    this.sandbox = sandbox;
    this.launcher = launcher;
    this.progress = progress;
  }

  @Override
  public List<String> run(Report report) throws IOException {
    try (Contender redis = start(Deployment.REDIS)) {
      for (String fsync : options.fsync()) {
        if (fsync.equals("no")) {
          measureClusters(fsync, List.of(redis));
        } else {
          try (Contender alike = start(Deployment.redisWithLog(fsync))) {
            measureClusters(fsync, List.of(redis, alike));
          }
        }
      }
    }
    report.section("Throughput");
    write(report, "throughput");
    return failures;
  }

  /** Instead of {@link #run}: the same for another store that has three copies, and for ours. */
  List<String> runPeers(Report report) throws IOException {
    Deployment ours = new Deployment(Deployment.INFINISPAN.nodes(), "everysec");
    try (Contender redis = start(Deployment.REDIS)) {
      measure(ours, List.of(redis));
      measure(ours.with("keyspaces.default.r", "1"), List.of(redis));
      measure(Deployment.INFINISPAN, List.of(redis));
    }
    report.section("Beside another store with three copies");
    report.text(
        "Infinispan (`DIST_SYNC`, three owners) acknowledges a write that all nodes have in memory,"
            + " and answers a read from the node that is asked. Cartwheel acknowledges a write that"
            + " two nodes have in their logs, and asks two for a read; with `r = 1` it answers from"
            + " the node that is asked, too.");
    write(report, "peers");
    return failures;
  }

  private Contender start(Deployment deployment) throws IOException {
    Servers servers = launcher.start(deployment);
    findings.put(deployment, Findings.atRest(servers));
    return new Contender(deployment, servers, new RedisBenchmark(sandbox, servers));
  }

  private void measureClusters(String fsync, List<Contender> beside) throws IOException {
    for (int nodes : options.nodes()) {
      measure(new Deployment(nodes, fsync), beside);
    }
  }

  /**
   * @param beside the redis-server without persistence, and perhaps the one that syncs as often
   */
  private void measure(Deployment deployment, List<Contender> beside) throws IOException {
    try (Contender cluster = start(deployment)) {
      List<Contender> all = new ArrayList<>(beside);
      all.add(cluster);
      for (int valueBytes : options.valueBytes()) {
        Workload workload = options.workload(valueBytes);
        for (Contender contender : all) {
          Capacity.fill(contender.servers.ports(), workload);
        }
        measure(cluster, beside, works(workload));
      }
      all.forEach(one -> findings.get(one.deployment).onLoadEnded(one.servers.residentBytes()));
    }
  }

  private static List<Work> works(Workload workload) {
    List<Work> works = new ArrayList<>();
    for (int pipeline : PIPELINES) {
      for (String command : COMMANDS) {
        works.add(new Work(command, workload.valueBytes(), workload.keys(), pipeline));
      }
    }
    return works;
  }

  /**
   * Round 0 is the warm-up. Each round does all works, so that a moment in which the machine is
   * busy spoils one round of several works, and not all rounds of one.
   */
  private void measure(Contender cluster, List<Contender> beside, List<Work> works) {
    for (int round = 0; round <= options.rounds(); round++) {
      for (Work work : works) {
        String what =
            cluster.deployment.name() + ": " + work.name() + ", " + work.valueBytes() + " bytes";
        try {
          if (round == 0) {
            progress.accept(what + ", warm-up");
            cluster.client.warmUp(work, options.warmUpMillis());
            for (Contender redis : beside) {
              redis.client.warmUp(work, options.millis() / 2);
            }
          } else {
            progress.accept(what + ": " + Figure.whole(takeTurns(cluster, beside, work)) + "/s");
          }
        } catch (IOException e) {
          failures.add(what + ": " + e.getMessage());
        }
      }
    }
  }

  /** Returns the cluster's operations per second. */
  private double takeTurns(Contender cluster, List<Contender> beside, Work work)
      throws IOException {
    Run run = cluster.client.run(work, options.millis());
    Run redis = beside.get(0).client.run(work, options.millis());
    Samples samples = add(cluster, work, run, redis);
    add(beside.get(0), work, redis, redis);
    for (Contender alike : beside.subList(1, beside.size())) {
      Run theirs = alike.client.run(work, options.millis());
      add(alike, work, theirs, redis);
      samples.addAlike(theirs.perSecond());
    }
    return run.perSecond();
  }

  private Samples add(Contender contender, Work work, Run run, Run redis) {
    Samples samples = findings.get(contender.deployment).of(work);
    samples.add(run.perSecond(), run.cpuMicros(), redis.perSecond());
    return samples;
  }

  private void write(Report report, String part) throws IOException {
    report.text(
        "`redis-benchmark` at one node: "
            + Capacity.CONNECTIONS
            + " connections, each of which sends one command (P1) or 16 (P16) and waits for the"
            + " replies. Rounds, of which the median counts: "
            + options.rounds()
            + ".");
    ThroughputReport tables = new ThroughputReport(findings);
    for (int valueBytes : options.valueBytes()) {
      tables.write(report, part, valueBytes, works(options.workload(valueBytes)));
    }
    report.text("### Memory of all processes together");
    report.table(tables.memory());
  }
}
