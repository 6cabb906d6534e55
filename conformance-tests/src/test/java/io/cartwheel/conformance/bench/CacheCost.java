package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.RedisBenchmark.Work;
import io.cartwheel.conformance.bench.load.Capacity;
import io.cartwheel.conformance.bench.load.Workload;
import io.cartwheel.conformance.bench.report.Figure;
import io.cartwheel.conformance.bench.report.Report;
import io.cartwheel.conformance.bench.server.Console;
import io.cartwheel.conformance.bench.server.Deployment;
import io.cartwheel.conformance.bench.server.Launcher;
import io.cartwheel.conformance.bench.server.Sandbox;
import io.cartwheel.conformance.bench.server.Servers;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/**
 * {@code SET} into a full cache, where each evicts a key, beside plain {@code SET}s in the same
 * cluster.
 */
record CacheCost(
    BenchOptions options, Sandbox sandbox, Launcher launcher, Consumer<String> progress)
    implements Experiment {
  /** Among so many, nearly every random key is new. */
  private static final int ENDLESS_KEYS = 2_000_000_000;

  /** What a key counts toward the limit besides its value: its name, and 64 bytes. */
  private static final int KEY_BYTES = 86;

  private static final String NEW = "plain, new keys";
  private static final String CACHE = "full cache, new keys";

  @Override
  public List<String> run(Report report) throws IOException {
    report.section("A full cache");
    report.text(
        "The cache holds "
            + Figure.whole(options.keys())
            + " keys. Its tombstones are purged minutes later, which a shorter run does not count.");
    for (int nodes : options.nodes()) {
      Deployment deployment = new Deployment(nodes, "everysec");
      try (Servers cluster = launcher.start(deployment)) {
        int valueBytes = options.valueBytes().get(0);
        cluster.addKeyspace(
            "cache:", "MAX-SIZE " + (long) options.keys() * (KEY_BYTES + valueBytes));
        Capacity.fill(cluster.ports(), new Workload(options.keys(), valueBytes));
        Capacity.fill(cluster.ports(), new Workload(options.keys(), valueBytes, "cache:"));
        measure(deployment, cluster, report);
        if (Console.info(cluster.ports().get(0), "stats", "evicted_keys") == 0) {
          return List.of("the cache has evicted nothing");
        }
      }
    }
    return List.of();
  }

  private void measure(Deployment deployment, Servers cluster, Report report) throws IOException {
    RedisBenchmark client = new RedisBenchmark(sandbox, cluster);
    for (int pipeline : List.of(1, 16)) {
      Work overwrite = set("", options.keys(), pipeline);
      Work insert = set("plain:", ENDLESS_KEYS, pipeline);
      Work evict = set("cache:", ENDLESS_KEYS, pipeline);
      Turns turns = new Turns("SET, P" + pipeline + ", " + deployment.name(), options, progress);
      turns.add(
          "plain, overwriting",
          cluster,
          options.warmUpMillis(),
          millis -> client.run(overwrite, millis));
      turns.add(NEW, cluster, options.warmUpMillis(), millis -> client.run(insert, millis));
      turns.add(
          CACHE,
          cluster,
          options.warmUpMillis(deployment, pipeline == 1),
          millis -> client.run(evict, millis));
      report.table(turns.measure());
      report.text(turns.compare(CACHE, NEW));
    }
  }

  private Work set(String keyspace, int keys, int pipeline) {
    return new Work(
        "SET "
            + keyspace
            + "key:__rand_int__ "
            + RedisBenchmark.changingValue(options.workload().valueBytes()),
        1,
        keys,
        pipeline);
  }
}
