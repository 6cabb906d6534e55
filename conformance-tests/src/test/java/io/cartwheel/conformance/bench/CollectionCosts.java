package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.RedisBenchmark.Run;
import io.cartwheel.conformance.bench.RedisBenchmark.Work;
import io.cartwheel.conformance.bench.report.Figure;
import io.cartwheel.conformance.bench.report.Report;
import io.cartwheel.conformance.bench.report.Table;
import io.cartwheel.conformance.bench.server.Deployment;
import io.cartwheel.conformance.bench.server.Launcher;
import io.cartwheel.conformance.bench.server.Sandbox;
import io.cartwheel.conformance.bench.server.Servers;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * What commands on collections cost beside SET and GET. As in the tests of {@code redis-benchmark},
 * all clients work on one key of each type; two more lines spread them over many small hashes.
 */
final class CollectionCosts implements Experiment {
  private static final String ANY = "__rand_int__";
  private static final int PIPELINE = 16;
  private static final long ASK_MILLIS = TimeUnit.MINUTES.toMillis(1);

  /**
   * @param yardstick the name of the line that it is compared with
   */
  private record Line(String name, String yardstick, String words) {}

  private final BenchOptions options;
  private final Sandbox sandbox;
  private final Launcher launcher;
  private final Consumer<String> progress;
  private final String value;

  CollectionCosts(
      BenchOptions options, Sandbox sandbox, Launcher launcher, Consumer<String> progress) {
    this.options = options;
    this.sandbox = sandbox;
    this.launcher = launcher;
    this.progress = progress;
    this.value = RedisBenchmark.changingValue(options.valueBytes().get(0));
  }

  private List<Line> lines() {
    return List.of(
        new Line("SET", "SET", "SET key:" + ANY + " " + value),
        new Line("GET", "GET", "GET key:" + ANY),
        new Line("HSET", "SET", "HSET hash key:" + ANY + " " + value),
        new Line("HGET", "GET", "HGET hash key:" + ANY),
        new Line("SADD", "SET", "SADD set " + ANY + ANY),
        new Line("ZADD", "SET", "ZADD zset " + ANY + " key:" + ANY),
        new Line("LPUSH", "SET", "LPUSH list " + value),
        new Line("LRANGE_100", "GET", "LRANGE list 0 99"),
        new Line("RPOP", "SET", "RPOP list"),
        new Line("XADD", "SET", "XADD stream * field " + value),
        new Line("HSET, many keys", "SET", "HSET hash:" + ANY + " field " + value),
        new Line("HGET, many keys", "GET", "HGET hash:" + ANY + " field"));
  }

  @Override
  public List<String> run(Report report) throws IOException {
    report.section("Collections");
    for (int nodes : options.nodes()) {
      Deployment deployment = new Deployment(nodes, "everysec");
      try (Servers redis = launcher.start(Deployment.REDIS);
          Servers own = launcher.start(deployment)) {
        for (int pipeline : List.of(PIPELINE, 1)) {
          report.table(speed(deployment.name() + ", P" + pipeline, own, redis, pipeline));
        }
      }
    }
    int count = 10 * options.keys();
    Table space = new Table(Figure.whole(count) + " values", List.of("disk MB", "resident MB"));
    space.row("strings", space("SET key:" + ANY, count));
    space.row("one hash", space("HSET hash key:" + ANY, count));
    report.table(space);
    return List.of();
  }

  /** Round 0 is the warm-up. */
  private Table speed(String name, Servers own, Servers redis, int pipeline) throws IOException {
    RedisBenchmark ours = new RedisBenchmark(sandbox, own);
    RedisBenchmark theirs = new RedisBenchmark(sandbox, redis);
    Map<String, Samples> found = new HashMap<>();
    for (int round = 0; round <= options.rounds(); round++) {
      long pushed = 0;
      for (Line line : lines()) {
        progress.accept(name + ": " + line.name + ", round " + round);
        Work work = new Work(line.words, 1, options.keys(), pipeline);
        if (round == 0 && !line.name.equals("RPOP")) {
          ours.warmUp(work, options.millis());
        } else if (line.words.contains(ANY)) {
          // The other lines have pushed its rows out of the caches.
          ours.send(new Work(line.words, 1, options.keys(), PIPELINE), options.keys());
        }
        // To pop from an empty list would be no work.
        Run run =
            line.name.equals("RPOP") ? ours.send(work, pushed) : ours.run(work, options.millis());
        Run beside = theirs.send(work, run.requests());
        pushed = line.name.equals("LPUSH") ? run.requests() : pushed;
        if (round > 0) {
          found
              .computeIfAbsent(line.name, any -> new Samples())
              .add(run.perSecond(), run.cpuMicros(), beside.perSecond());
        }
      }
    }
    Table table = new Table(name, List.of("per second", "CPU us", "to Redis", "of SET's or GET's"));
    for (Line line : lines()) {
      Samples its = found.get(line.name);
      table.row(
          line.name,
          List.of(
              Figure.whole(its.perSecond()),
              Figure.tenths(its.cpuMicros()),
              Figure.ratio(its.ratio()),
              Figure.ratio(its.ratio() / found.get(line.yardstick).ratio())));
    }
    return table;
  }

  /** Names are drawn from so many that hardly one comes twice; values are random digits. */
  private List<String> space(String command, int count) throws IOException {
    progress.accept(command + ", for its space");
    try (Servers node = launcher.start(new Deployment(1, "everysec"))) {
      String random = ANY.repeat(Math.max(1, value.length() / ANY.length()));
      new RedisBenchmark(sandbox, node)
          .send(new Work(command + " " + random, 1, Integer.MAX_VALUE, PIPELINE), count);
      String used =
          sandbox.run(List.of("du", "-s", "-B1", node.directory().toString()), ASK_MILLIS);
      return List.of(
          Figure.megabytes(Long.parseLong(used.replaceAll("\\s.*", ""))),
          Figure.megabytes(node.residentBytes()));
    }
  }
}
