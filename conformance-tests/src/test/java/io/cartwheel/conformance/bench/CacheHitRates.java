package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.load.CacheTrace;
import io.cartwheel.conformance.bench.report.Figure;
import io.cartwheel.conformance.bench.report.Report;
import io.cartwheel.conformance.bench.report.Table;
import io.cartwheel.conformance.bench.server.Deployment;
import io.cartwheel.conformance.bench.server.Launcher;
import io.cartwheel.conformance.bench.server.Servers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The hit rates of all {@link CacheTrace}s, which run at once, each with a Redis of its own. */
record CacheHitRates(BenchOptions options, Launcher launcher, Consumer<String> progress)
    implements Experiment {
  /** A cache holds one part in this many of {@code --keys}. */
  private static final int KEY_PARTS = 50;

  private static final int MIN_CAPACITY = 200;

  @Override
  public List<String> run(Report report) throws IOException {
    int capacity = Math.max(MIN_CAPACITY, options.keys() / KEY_PARTS);
    report.section("Hit rates of caches");
    report.text(
        "Each trace has %s look-ups, and a missing key is stored. Redis runs with allkeys-lru."
            .formatted(Figure.whole(CacheTrace.LOOKUPS_PER_KEY * capacity)));
    for (int nodes : options.nodes()) {
      Deployment deployment = new Deployment(nodes, "everysec");
      List<Servers> redises = new ArrayList<>();
      try (Servers cluster = launcher.start(deployment)) {
        List<CacheReplay> replays =
            Stream.of(CacheTrace.values()).map(trace -> new CacheReplay(trace, capacity)).toList();
        for (CacheReplay replay : replays) {
          cluster.addKeyspace(replay.prefix(), "MAX-SIZE " + replay.limitBytes());
          redises.add(launcher.start(Deployment.REDIS));
        }
        progress.accept("replaying the traces, " + deployment.name());
        Table table = new Table(deployment.name(), CacheReplay.COLUMNS);
        replay(replays, cluster, redises, table);
        report.table(table);
      } finally {
        redises.forEach(Servers::close);
      }
    }
    return List.of();
  }

  private static void replay(
      List<CacheReplay> replays, Servers cluster, List<Servers> redises, Table table)
      throws IOException {
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      List<Future<List<String>>> figures = new ArrayList<>();
      for (int i = 0; i < replays.size(); i++) {
        CacheReplay replay = replays.get(i);
        int nodePort = cluster.ports().get(i % cluster.ports().size());
        int redisPort = redises.get(i).ports().get(0);
        int database = i;
        figures.add(threads.submit(() -> replay.run(nodePort, redisPort, database)));
      }
      for (int i = 0; i < replays.size(); i++) {
        table.row(replays.get(i).title(), figures.get(i).get());
      }
    } catch (ExecutionException e) {
      throw new IOException("a trace has failed: " + e.getCause().getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    } finally {
      threads.shutdownNow();
    }
  }
}
