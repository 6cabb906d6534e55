package io.cartwheel.conformance.soak;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.bench.report.Plot;
import io.cartwheel.conformance.bench.report.Report;
import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.conformance.soak.ResourceWatch.Resource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Five nodes serve a constant amount of data at a constant pace for 90 minutes ({@code
 * -Dsoak.minutes}), while two of them restart now and then. The resources of the other three, their
 * CPU time per command, and the clients' latency must level off.
 *
 * <p>The name does not end in {@code Test}, so that this runs only when it is named.
 */
@EnabledOnOs(OS.LINUX)
class LongSoak {
  private static final Duration DURATION = Duration.ofMinutes(Long.getLong("soak.minutes", 90));
  private static final int NODES = 5;
  private static final int WATCHED = 3;
  private static final Duration PACE = Duration.ofMillis(50);
  private static final long GRACE_SECONDS = Math.min(120, DURATION.toSeconds() / 15);

  private static final long JOBS_PER_GRACE = Duration.ofSeconds(GRACE_SECONDS).dividedBy(PACE);

  /** CPU time and latency are measured over this long, without a restart or a full collection. */
  private static final Duration WINDOW =
      Duration.ofSeconds(Math.max(10, DURATION.toSeconds() / 90));

  private static final int WINDOWS_PER_RESTART = 4;

  /** The first third of the samples is not judged, because caches fill meanwhile. */
  private static final int LEAST_SAMPLES = Trend.LEAST_SAMPLES * 3 / 2;

  /** As shares of the early values. Other programs on the machine move both. */
  private static final double CPU_TOLERANCE = 0.25;

  private static final double P99_TOLERANCE = 1;
  private static final double MIB = 1 << 20;

  private final Path reports = Path.of("target", "long-soak").toAbsolutePath();
  private final TestCluster cluster =
      TestCluster.prepare(NODES, ResourceWatch.settings(GRACE_SECONDS));
  private final List<TestNode> watched = cluster.nodes().subList(0, WATCHED);
  private final List<ResourceWatch> watches =
      watched.stream().map(node -> new ResourceWatch(node, reports, JOBS_PER_GRACE)).toList();
  private final List<Long> cpuNanosPerCommand = new ArrayList<>();
  private final List<Long> p99Micros = new ArrayList<>();
  private Duration elapsed = Duration.ZERO;

  @Test
  void steadyLoad_levelsOff() throws IOException {
    Report report = new Report(reports, "Soak");
    System.out.println("the plot, heap histograms and logs will be in " + reports);
    try (cluster) {
      cluster.nodes().forEach(TestNode::start);
      FaultyCluster.awaitWhole(cluster);
      SteadyApplications.addKeyspaces(cluster.nodes());
      // After so long, one failure must not hide the other verdicts.
      assertAll(
          this::serve,
          () -> NodeLogs.save(cluster, reports),
          () -> assertEquals(List.of(), growing()),
          () -> assertEquals(List.of(), NodeLogs.withStackTraces(cluster)),
          () -> report.plot("soak", "Resources over time", plot()));
    }
  }

  private void serve() throws IOException {
    long startNanos = System.nanoTime();
    try (PacedClients clients = new PacedClients(cluster::nodes, PACE, new SplittableRandom(1))) {
      SteadyApplications applications = new SteadyApplications(cluster::nodes, clients);
      applications.startCommon();
      applications.startBitmapsAndTracking();
      for (int done = 0; done < LEAST_SAMPLES || elapsed.compareTo(DURATION) < 0; done++) {
        if (done > 0 && done % WINDOWS_PER_RESTART == 0) {
          restart(done / WINDOWS_PER_RESTART);
        }
        measureWindow(clients);
        watches.forEach(ResourceWatch::sample);
        elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
      }
      clients.stop();
      applications.checkCache();
    }
  }

  /** The two nodes take turns, and each is alternately killed and stopped cleanly. */
  private void restart(int number) {
    TestNode node = cluster.node(WATCHED + number % 2);
    if (number / 2 % 2 == 0) {
      node.kill();
    } else {
      node.stop();
    }
    node.start().awaitServing();
    cluster.nodes().forEach(TestNode::awaitSafeToStop);
  }

  private void measureWindow(PacedClients clients) {
    clients.takeP99Micros();
    long commandsBefore = clients.commands();
    long cpuBefore = cpuNanos(watched);
    long allCpuBefore = cpuNanos(cluster.nodes());
    LockSupport.parkNanos(WINDOW.toNanos());
    long commands = clients.commands() - commandsBefore;
    assertTrue(commands > 0, "no command was answered");
    cpuNanosPerCommand.add((cpuNanos(watched) - cpuBefore) / commands);
    p99Micros.add(clients.takeP99Micros());
    System.out.printf(
        Locale.ROOT,
        "%d s: %d commands a second, p99 %d us; the nodes take %.2f cores%n",
        elapsed.toSeconds(),
        commands / WINDOW.toSeconds(),
        p99Micros.get(p99Micros.size() - 1),
        (double) (cpuNanos(cluster.nodes()) - allCpuBefore) / WINDOW.toNanos());
  }

  private static long cpuNanos(List<TestNode> nodes) {
    return nodes.stream()
        .mapToLong(node -> node.process().info().totalCpuDuration().orElseThrow().toNanos())
        .sum();
  }

  /** A line for each series that has not levelled off. */
  private List<String> growing() {
    int warmUpSamples = p99Micros.size() / 3;
    List<String> growing = new ArrayList<>();
    watches.forEach(watch -> growing.addAll(watch.leaks(warmUpSamples)));
    growing.addAll(judge("CPU in ns", cpuNanosPerCommand, warmUpSamples, CPU_TOLERANCE));
    growing.addAll(judge("p99 in us", p99Micros, warmUpSamples, P99_TOLERANCE));
    return growing;
  }

  private static List<String> judge(
      String name, List<Long> series, int warmUpSamples, double tolerance) {
    Trend trend = Trend.of(series.subList(warmUpSamples, series.size()));
    String line = name + ": " + trend + " of " + series;
    System.out.println(line);
    return trend.levelsOff(Math.round(trend.first() * tolerance)) ? List.of() : List.of(line);
  }

  private Plot plot() {
    Map<String, List<Double>> series = new LinkedHashMap<>();
    series.put(
        "CPU per command, µs", cpuNanosPerCommand.stream().map(ns -> ns / 1e3 / WATCHED).toList());
    series.put("p99, ms", p99Micros.stream().map(micros -> micros / 1e3).toList());
    series.put("heap after collection, MiB", means(Resource.HEAP, MIB));
    series.put("resident beside the heap, MiB", means(Resource.NATIVE_MEMORY, MIB));
    series.put("disk, MiB", means(Resource.DISK, MIB));
    series.put("threads", means(Resource.THREADS, 1));
    series.put("open files", means(Resource.DESCRIPTORS, 1));
    return Plot.shares(
        "Per node, the mean of the three that never restart (the legend has the medians)",
        elapsed.toSeconds() / 60.0 / p99Micros.size(),
        series);
  }

  /** Each sample's mean over the watched nodes. */
  private List<Double> means(Resource resource, double unit) {
    return IntStream.range(0, p99Micros.size())
        .mapToLong(i -> watches.stream().mapToLong(watch -> watch.samples(resource).get(i)).sum())
        .mapToObj(sum -> sum / unit / WATCHED)
        .toList();
  }
}
