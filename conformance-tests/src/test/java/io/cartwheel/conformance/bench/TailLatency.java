package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.load.Latencies;
import io.cartwheel.conformance.bench.load.OpenLoop.Event;
import io.cartwheel.conformance.bench.report.Plot;
import io.cartwheel.conformance.bench.report.Report;
import io.cartwheel.conformance.bench.server.Deployment;
import io.cartwheel.conformance.bench.server.Launcher;
import io.cartwheel.conformance.bench.server.Sandbox;
import io.cartwheel.conformance.bench.server.Servers;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * How long clients wait at rates that do not adapt to the servers: those of a cluster and of a
 * redis-server at the same rates, and those of the cluster while one of its nodes is killed, or has
 * {@link BackgroundWork}.
 */
final class TailLatency implements Experiment {
  /** What clients notice of a dead node at first is shown apart from what they notice later. */
  private static final int FIRST_MILLIS = 1_000;

  private final BenchOptions options;
  private final Launcher launcher;
  private final FixedRates loops;
  private final BackgroundWork background;
  private final Map<String, List<Double>> overTime = new LinkedHashMap<>();

  TailLatency(BenchOptions options, Sandbox sandbox, Launcher launcher, FixedRates loops) {
    this.options = options;
    this.launcher = launcher;
    this.loops = loops;
    this.background = new BackgroundWork(options, sandbox, launcher, loops);
  }

  @Override
  public List<String> run(Report report) throws IOException {
    try (Servers redis = launcher.start(Deployment.REDIS)) {
      loops.warmUp(redis.ports());
      for (int nodes : options.nodes()) {
        Deployment deployment = new Deployment(nodes, "everysec");
        long perSecond;
        try (Servers cluster = launcher.start(deployment)) {
          perSecond = measure(deployment, cluster, redis);
        }
        if (options.thorough()) {
          background.measureCompaction(deployment, perSecond);
          if (nodes > 2) {
            background.measureExchange(deployment, perSecond);
          }
        }
      }
    }
    report.section("Latency at fixed rates");
    report.text(
        "As many reads as writes, spread over all nodes. Each is sent when it is due, whatever the"
            + " servers do, and its time counts from then. What a killed node leaves without a reply"
            + " is sent to another.");
    loops.write(report);
    for (String evidence : background.evidence()) {
      report.text(evidence);
    }
    report.plot(
        "latency",
        "Latency over time",
        Plot.lines("99th percentile in ms, over time", Latencies.SLICE_SECONDS, overTime));
    return loops.failures();
  }

  /** Returns the highest rate. */
  private long measure(Deployment deployment, Servers cluster, Servers redis) throws IOException {
    List<Long> rates = loops.warmUp(cluster.ports());
    for (long perSecond : rates) {
      row(Deployment.REDIS.name(), perSecond, run(Deployment.REDIS, redis, perSecond, Event.NONE));
      row(deployment.name(), perSecond, run(deployment, cluster, perSecond, Event.NONE));
    }
    if (deployment.nodes() > 1) {
      long killMillis = Latencies.wholeSlices(options.openLoopMillis() / 3);
      int victim = cluster.ports().get(deployment.nodes() - 1);
      Event kill = new Event(killMillis, () -> cluster.kill(victim));
      long perSecond = rates.get(rates.size() - 1);
      Latencies latencies = run(deployment, cluster, perSecond, kill);
      long laterMillis = killMillis + FIRST_MILLIS;
      String name = deployment.name() + ", one killed: ";
      row(name + "the first second", perSecond, latencies.between(killMillis, laterMillis));
      row(name + "later", perSecond, latencies.between(laterMillis, Long.MAX_VALUE));
    }
    return rates.get(rates.size() - 1);
  }

  private Latencies run(Deployment deployment, Servers servers, long perSecond, Event event)
      throws IOException {
    String name = deployment.name() + (event == Event.NONE ? "" : ", one killed");
    Latencies latencies = loops.run(name, servers.ports(), perSecond, event);
    overTime.put(name + ", " + perSecond + "/s", latencies.overTime(Latencies::all, 99));
    return latencies;
  }

  private void row(String name, long perSecond, Latencies latencies) {
    loops.row(name, perSecond, latencies.all());
  }
}
