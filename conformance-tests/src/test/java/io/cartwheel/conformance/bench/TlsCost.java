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
import io.cartwheel.server.tls.LocalAuthority;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** A cluster with TLS for clients and between nodes, in turns with one without. */
record TlsCost(BenchOptions options, Sandbox sandbox, Launcher launcher, Consumer<String> progress)
    implements Experiment {
  /** So that large values fit into the nodes' caches too. */
  private static final int KEYS = 5_000;

  @Override
  public List<String> run(Report report) throws IOException {
    Deployment deployment = new Deployment(options.mostNodes(), "everysec");
    Table table =
        new Table(
            deployment.name(),
            List.of("plain, per second", "CPU us", "TLS, per second", "CPU us", "ratio"));
    try (Servers plain = launcher.start(deployment);
        Servers encrypted = launcher.startWithTls(deployment)) {
      LocalAuthority files = new LocalAuthority(encrypted.directory().resolve("cluster/tls"));
      RedisBenchmark without = new RedisBenchmark(sandbox, plain);
      RedisBenchmark with = new RedisBenchmark(sandbox, encrypted, files.redisCliOptions());
      progress.accept("warm-up");
      // The JVM uses the processor's AES instructions only in code that it has optimized.
      Work first = new Work("SET", options.valueBytes().get(0), KEYS, 1);
      without.warmUp(first, options.firstWarmUpMillis(deployment));
      with.warmUp(first, options.firstWarmUpMillis(deployment));
      for (int valueBytes : options.valueBytes()) {
        for (String command : List.of("SET", "GET")) {
          for (int pipeline : List.of(1, 16)) {
            Work work = new Work(command, valueBytes, KEYS, pipeline);
            String name = work.name() + ", " + valueBytes + " bytes";
            progress.accept(name);
            table.row(name, compare(work, without, with));
          }
        }
      }
    }
    report.section("TLS");
    report.text(
        "`redis-benchmark` with 50 connections, against `cartwheel local` with and without `--tls`."
            + " The client encrypts on the same cores; the CPU time is that of the nodes alone.");
    report.table(table);
    return List.of();
  }

  private List<String> compare(Work work, RedisBenchmark without, RedisBenchmark with)
      throws IOException {
    without.warmUp(work, options.warmUpMillis());
    with.warmUp(work, options.warmUpMillis());
    Samples plain = new Samples();
    Samples encrypted = new Samples();
    for (int round = 0; round < options.rounds(); round++) {
      Run base = without.run(work, options.millis());
      Run run = with.run(work, options.millis());
      plain.add(base.perSecond(), base.cpuMicros(), base.perSecond());
      encrypted.add(run.perSecond(), run.cpuMicros(), base.perSecond());
    }
    return List.of(
        Figure.whole(plain.perSecond()),
        Figure.tenths(plain.cpuMicros()),
        Figure.whole(encrypted.perSecond()),
        Figure.tenths(encrypted.cpuMicros()),
        Figure.ratio(encrypted.ratio()));
  }
}
