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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Everyday commands on many small keys, beside Redis and Kvrocks. All servers run at once and take
 * turns in every round, so that the ratios hold on a busy machine too.
 */
final class CommandCosts implements Experiment {
  private static final String ANY = "__rand_int__";
  private static final int PIPELINE = 16;

  /** So many random requests per key reach 99 % of the keys. */
  private static final int REQUESTS_PER_KEY = 5;

  /** Without blanks, which separate the words of a command. */
  private static final String SCRIPT =
      "return{redis.call('INCR',KEYS[1]),redis.call('EXPIRE',KEYS[1],86400)}";

  /**
   * One row of the report.
   *
   * @param baseline the command whose CPU time at the same pipeline depth is the unit
   */
  record Line(String command, String baseline, String arguments, int pipeline) {
    String name() {
      return nameOf(command);
    }

    Work work(int keys) {
      return new Work(command + " " + arguments, 1, keys, pipeline);
    }

    /**
     * Stores the keys, or brings them back into the caches. Reads, and lines at depth 1, reuse
     * them.
     */
    void prepare(RedisBenchmark client, BenchOptions options) throws IOException {
      Work work = work(options.keys());
      if (pipeline == PIPELINE && baseline.equals("SET") && arguments.contains(ANY)) {
        client.send(work, (long) REQUESTS_PER_KEY * options.keys());
      } else {
        client.warmUp(work, options.millis() / 2);
      }
    }

    String nameOf(String any) {
      return any + ", P" + pipeline;
    }
  }

  /** One deployment, and its results by the lines' names. */
  private record Contender(
      Deployment deployment, Servers servers, RedisBenchmark client, Map<String, Samples> found) {
    Samples of(String line) {
      return found.computeIfAbsent(line, any -> new Samples());
    }
  }

  private final BenchOptions options;
  private final Sandbox sandbox;
  private final Launcher launcher;
  private final Consumer<String> progress;
  private final List<Line> lines;
  private final List<Contender> contenders = new ArrayList<>();

  CommandCosts(
      BenchOptions options, Sandbox sandbox, Launcher launcher, Consumer<String> progress) {
    this.options = options;
    this.sandbox = sandbox;
    this.launcher = launcher;
    this.progress = progress;
    this.lines = lines(options);
  }

  /** In an order in which each read follows the write of its keys. */
  static List<Line> lines(BenchOptions options) {
    String value = RedisBenchmark.changingValue(options.valueBytes().get(0));
    return List.of(
        new Line("SET", "SET", "k:" + ANY + " " + value, PIPELINE),
        new Line("GET", "GET", "k:" + ANY, PIPELINE),
        new Line("SET", "SET", "k:" + ANY + " " + value, 1),
        new Line("GET", "GET", "k:" + ANY, 1),
        new Line("INCR", "SET", "c:" + ANY, PIPELINE),
        new Line("EVAL", "SET", SCRIPT + " 1 c:" + ANY, 1),
        new Line("HSET", "SET", "h:" + ANY + " a " + ANY + " b " + ANY + " c " + value, PIPELINE),
        new Line("HGETALL", "GET", "h:" + ANY, PIPELINE),
        new Line("LPUSH", "SET", "q " + value, PIPELINE));
  }

  @Override
  public List<String> run(Report report) throws IOException {
    report.section("Everyday commands");
    report.text(
        Figure.whole(options.keys())
            + " keys of each type, and one list. `EVAL` runs `INCR` and `EXPIRE`; `HSET` sets three"
            + " fields. Medians of "
            + options.rounds()
            + " rounds. Shares are of the first table's rates."
            + (Launcher.hasKvrocks() ? "" : " Kvrocks is left out, because it is not installed."));
    try {
      for (Deployment rival : options.rivals(Deployment.REDIS)) {
        start(rival);
      }
      for (int nodes : options.nodes()) {
        warmUp(start(new Deployment(nodes, "everysec")));
      }
      for (Line line : lines) {
        measure(line);
      }
    } finally {
      contenders.forEach(contender -> contender.servers.close());
    }
    for (Contender contender : contenders) {
      report.table(table(contender));
    }
    return List.of();
  }

  private Contender start(Deployment deployment) throws IOException {
    Servers servers = launcher.start(deployment);
    Contender contender =
        new Contender(deployment, servers, new RedisBenchmark(sandbox, servers), new HashMap<>());
    contenders.add(contender);
    return contender;
  }

  /** Lets the JVM compile the code of all commands. */
  private void warmUp(Contender contender) throws IOException {
    progress.accept(contender.deployment.name() + ", warm-up");
    // In rotation, since each new command invalidates code that was compiled without it.
    WarmUp.run(
        contender.servers,
        options.firstWarmUpMillis(contender.deployment),
        () -> {
          for (Line line : lines) {
            contender.client.run(line.work(options.keys()), options.millis() / 2);
          }
        });
  }

  private void measure(Line line) throws IOException {
    progress.accept(line.name());
    Work work = line.work(options.keys());
    for (Contender contender : contenders) {
      line.prepare(contender.client, options);
    }
    for (int round = 0; round < options.rounds(); round++) {
      double redisPerSecond = Double.NaN;
      for (Contender contender : contenders) {
        CpuMeter cpu = new CpuMeter(contender.servers);
        Run run = contender.client.run(work, options.millis());
        contender.of(line.name()).addCompilerPercent(cpu.compilerPercent());
        redisPerSecond = Double.isNaN(redisPerSecond) ? run.perSecond() : redisPerSecond;
        contender.of(line.name()).add(run.perSecond(), run.cpuMicros(), redisPerSecond);
      }
    }
  }

  private Table table(Contender contender) {
    Table table =
        new Table(
            contender.deployment.name(),
            List.of("per second", "share", "CPU us", "CPU, SET or GET = 1", "JIT %"));
    for (Line line : lines) {
      Samples samples = contender.of(line.name());
      table.row(
          line.name(),
          List.of(
              Figure.whole(samples.perSecond()),
              Figure.ratio(samples.ratio()),
              Figure.tenths(samples.cpuMicros()),
              Figure.tenths(
                  samples.cpuMicros() / contender.of(line.nameOf(line.baseline)).cpuMicros()),
              Figure.whole(samples.compilerPercent())));
    }
    return table;
  }
}
