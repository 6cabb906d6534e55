package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.load.Latencies;
import io.cartwheel.conformance.bench.load.OpenLoop.Event;
import io.cartwheel.conformance.bench.report.Figure;
import io.cartwheel.conformance.bench.report.Plot;
import io.cartwheel.conformance.bench.report.Report;
import io.cartwheel.conformance.bench.server.Deployment;
import io.cartwheel.conformance.bench.server.Launcher;
import io.cartwheel.conformance.bench.server.Servers;
import java.io.IOException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Figure 5 of the paper: what it costs writes to wait for the disk. Dynamo put a buffer in front of
 * its engine, or did not; here {@code fsync} says whether an acknowledgement waits.
 */
final class Durability implements Experiment {
  private final int nodes;
  private final Deployment allSync;
  private final Deployment oneSyncs;
  private final Launcher launcher;
  private final FixedRates loops;

  Durability(BenchOptions options, Launcher launcher, FixedRates loops) {
    this.nodes = options.mostNodes();
    this.allSync = new Deployment(nodes, "always");
    this.oneSyncs = allSync.with("keyspaces.default.durable-replicas", "1");
    this.launcher = launcher;
    this.loops = loops;
  }

  @Override
  public List<String> run(Report report) throws IOException {
    Map<String, List<Double>> overTime = new LinkedHashMap<>();
    long perSecond = 0;
    Map<Deployment, Double> tailMicros = new LinkedHashMap<>();
    for (Deployment deployment : deployments()) {
      try (Servers cluster = launcher.start(deployment)) {
        long possible = Collections.max(loops.warmUp(cluster.ports()));
        perSecond = perSecond == 0 ? possible : perSecond;
        Latencies latencies = loops.run(deployment.name(), cluster.ports(), perSecond, Event.NONE);
        loops.row(deployment.name(), perSecond, latencies.writes());
        tailMicros.put(deployment, (double) latencies.writes().getValueAtPercentile(99.9));
        overTime.put(deployment.name(), latencies.overTime(Latencies::writes, 99));
      }
    }
    report.section("Writes that wait for the disk");
    report.text(
        "Figure 5 of the Dynamo paper: latency of writes that are synced before they are"
            + " acknowledged, and of writes that are not, while as many reads go on. In the paper a"
            + " buffer in memory took the 99.9th percentile of writes down to a fifth.");
    loops.write(report);
    if (tailMicros.containsKey(oneSyncs)) {
      report.text(
          "With `durable-replicas = 1` the 99.9th percentile is "
              + Figure.ratio(tailMicros.get(oneSyncs) / tailMicros.get(allSync))
              + " times what it is where all replicas that count sync.");
    }
    report.plot(
        "fsync",
        "Latency of writes over time",
        Plot.lines(
            "99th percentile of writes in ms, over time", Latencies.SLICE_SECONDS, overTime));
    return loops.failures();
  }

  /** The slowest first: what it can do, all can. */
  private List<Deployment> deployments() {
    Deployment everySecond = new Deployment(nodes, "everysec");
    Deployment never = new Deployment(nodes, "no");
    return nodes == 1
        ? List.of(allSync, everySecond, never)
        : List.of(allSync, oneSyncs, everySecond, never);
  }
}
