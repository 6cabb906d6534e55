package io.cartwheel.conformance.bench;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.cartwheel.conformance.bench.load.Application;
import io.cartwheel.conformance.bench.load.Callers;
import io.cartwheel.conformance.bench.load.Capacity;
import io.cartwheel.conformance.bench.load.ClosedLoop.Load;
import io.cartwheel.conformance.bench.load.ClosedLoop.Result;
import io.cartwheel.conformance.bench.report.Figure;
import io.cartwheel.conformance.bench.report.Plot;
import io.cartwheel.conformance.bench.report.Report;
import io.cartwheel.conformance.bench.report.Table;
import io.cartwheel.conformance.bench.server.Deployment;
import io.cartwheel.conformance.bench.server.Launcher;
import io.cartwheel.conformance.bench.server.Servers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import org.HdrHistogram.Histogram;

/**
 * Each {@link Application} on clusters, on Redis with its append-only file, and on Kvrocks. Each
 * kind of item gets new servers, which all run at once and take turns in every round, so that the
 * ratios hold on a busy machine too.
 */
final class Applications implements Experiment {
  private static final String FSYNC = "everysec";
  private static final double TAIL_PERCENTILE = 99.9;
  private static final double MICROS_PER_MILLI = 1_000;

  /** Servers that hold the items, and what each copy of an item has taken. */
  private record Loaded(
      Deployment deployment, Servers servers, double diskBytes, double memoryBytes) {}

  /** One deployment under one application. */
  private static final class Contender {
    final Loaded loaded;
    final Callers callers;
    final Load mix;
    final Samples samples = new Samples();
    final Histogram latencyMicros = new Histogram(3);

    Contender(Loaded loaded, Callers callers, Load mix) {
      this.callers = callers;
      this.loaded = loaded;
      this.mix = mix;
    }

    String name() {
      return loaded.deployment.name() + ", " + callers.name();
    }

    double tailMillis() {
      return latencyMicros.getValueAtPercentile(TAIL_PERCENTILE) / MICROS_PER_MILLI;
    }
  }

  private final BenchOptions options;
  private final Launcher launcher;
  private final Consumer<String> progress;
  private final Map<Application, List<Contender>> measured = new LinkedHashMap<>();
  private final List<String> failures = new ArrayList<>();

  Applications(BenchOptions options, Launcher launcher, Consumer<String> progress) {
    this.options = options;
    this.launcher = launcher;
    this.progress = progress;
  }

  @Override
  public List<String> run(Report report) throws IOException {
    report.section("Applications");
    report.text(
        Figure.whole(options.keys())
            + " items, and values of 100 bytes. "
            + Capacity.CONNECTIONS
            + " callers each send one command and wait for its reply. Their connections are spread over the nodes."
            + " An operation is one command. Rate, share of the first deployment's rate and CPU time of all"
            + " processes are medians of "
            + options.rounds()
            + " rounds; p99.9 is that of all rounds, at this full load. Disk and resident memory are"
            + " what one copy has grown by right after loading, per item: they include logs, and a"
            + " JVM's heap and compiled code, so they overstate small data sets."
            + (Launcher.hasKvrocks() ? "" : " Kvrocks is left out, because it is not installed."));
    Map<String, List<Application>> byItem =
        options.applications().stream()
            .collect(groupingBy(it -> it.item, LinkedHashMap::new, toList()));
    for (List<Application> sharing : byItem.values()) {
      measure(sharing, report);
    }
    plot(report, "share", "Operations per second, Redis = 1", it -> it.samples.ratio());
    plot(report, "cpu", "CPU time per operation in us", it -> it.samples.cpuMicros());
    plot(report, "latency", "99.9th percentile in ms", Contender::tailMillis);
    plot(report, "disk", "Bytes on disk per item and copy", it -> it.loaded.diskBytes);
    plot(report, "memory", "Bytes of memory per item and copy", it -> it.loaded.memoryBytes);
    return failures;
  }

  /** Redis is the first. */
  private List<Deployment> deployments() {
    List<Deployment> all = new ArrayList<>(options.rivals(Deployment.redisWithLog(FSYNC)));
    options.nodes().forEach(nodes -> all.add(new Deployment(nodes, FSYNC)));
    return all;
  }

  /** These applications store the same items, which are loaded once. */
  private void measure(List<Application> sharing, Report report) throws IOException {
    List<Servers> started = new ArrayList<>();
    try {
      List<Loaded> all = new ArrayList<>();
      for (Deployment deployment : deployments()) {
        Servers servers = launcher.start(deployment);
        started.add(servers);
        all.add(fill(sharing.get(0), deployment, servers));
      }
      for (Application application : sharing) {
        measure(application, all, application == sharing.get(0));
        write(report, application);
      }
    } finally {
      started.forEach(Servers::close);
    }
  }

  private void measure(Application application, List<Loaded> all, boolean areCold)
      throws IOException {
    for (Callers callers : options.callers()) {
      measure(application, all, callers, areCold && callers.equals(options.callers().get(0)));
    }
  }

  private void measure(Application application, List<Loaded> all, Callers callers, boolean areCold)
      throws IOException {
    List<Contender> contenders = new ArrayList<>();
    for (Loaded loaded : all) {
      Contender contender =
          new Contender(
              loaded,
              callers,
              application.mix(options.keys(), new SplittableRandom(callers.connections())));
      contenders.add(contender);
      progress.accept(name(application, loaded.deployment) + ", warm-up");
      WarmUp.run(
          loaded.servers,
          areCold ? options.firstWarmUpMillis(loaded.deployment) : options.warmUpMillis(),
          () -> runMix(application, contender, options.warmUpMillis()));
    }
    for (int round = 1; round <= options.rounds(); round++) {
      progress.accept(application.label() + ", round " + round);
      takeTurns(application, contenders);
    }
    measured.computeIfAbsent(application, any -> new ArrayList<>()).addAll(contenders);
  }

  private Loaded fill(Application application, Deployment deployment, Servers servers)
      throws IOException {
    progress.accept(name(application, deployment) + ", loading");
    long diskBefore = servers.diskBytes();
    long memoryBefore = servers.residentBytes();
    noteErrors(application, deployment, application.store(options.keys(), servers.ports()));
    servers.awaitReplicas();
    double copies = (double) options.keys() * deployment.copies();
    return new Loaded(
        deployment,
        servers,
        (servers.diskBytes() - diskBefore) / copies,
        (servers.residentBytes() - memoryBefore) / copies);
  }

  private void takeTurns(Application application, List<Contender> contenders) throws IOException {
    double redisPerSecond = Double.NaN;
    for (Contender contender : contenders) {
      CpuMeter cpu = new CpuMeter(contender.loaded.servers);
      Result result = runMix(application, contender, options.openLoopMillis());
      double cpuMicros = (double) cpu.microsWithoutCompilers() / result.replies();
      contender.samples.addCompilerPercent(cpu.compilerPercent());
      redisPerSecond = Double.isNaN(redisPerSecond) ? result.perSecond() : redisPerSecond;
      contender.samples.add(result.perSecond(), cpuMicros, redisPerSecond);
      contender.latencyMicros.add(result.latencyMicros());
    }
  }

  private Result runMix(Application application, Contender contender, long millis)
      throws IOException {
    Result result = contender.callers.run(contender.loaded.servers.ports(), contender.mix, millis);
    noteErrors(application, contender.loaded.deployment, result);
    contender.loaded.servers.awaitReplicas();
    return result;
  }

  private void noteErrors(Application application, Deployment deployment, Result result) {
    result
        .errors()
        .forEach((text, count) ->
            failures.add(name(application, deployment) + ": " + count + " x " + text));
  }

  private static String name(Application application, Deployment deployment) {
    return application.label() + ", " + deployment.name();
  }

  private void write(Report report, Application application) throws IOException {
    Table table =
        new Table(
            application.label(),
            List.of(
                "per second",
                "share",
                "CPU us",
                "p99.9 ms",
                "disk B/item",
                "memory B/item",
                "JIT %"));
    for (Contender contender : measured.get(application)) {
      table.row(
          contender.name(),
          List.of(
              Figure.whole(contender.samples.perSecond()),
              Figure.ratio(contender.samples.ratio()),
              Figure.tenths(contender.samples.cpuMicros()),
              Figure.tenths(contender.tailMillis()),
              Figure.whole(contender.loaded.diskBytes),
              Figure.whole(contender.loaded.memoryBytes),
              Figure.whole(contender.samples.compilerPercent())));
    }
    report.text("### " + application.label());
    report.text("An item is " + application.item + ". Commands: " + application.commands + ".");
    report.table(table);
  }

  private void plot(Report report, String name, String title, ToDoubleFunction<Contender> figure)
      throws IOException {
    Map<String, List<Double>> series = new LinkedHashMap<>();
    for (List<Contender> contenders : measured.values()) {
      for (Contender contender : contenders) {
        series
            .computeIfAbsent(contender.name(), absent -> new ArrayList<>())
            .add(figure.applyAsDouble(contender));
      }
    }
    List<String> groups = measured.keySet().stream().map(Application::label).toList();
    report.plot("applications-" + name, title, Plot.bars(title, groups, series));
  }
}
