package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.load.OpenLoop;
import io.cartwheel.conformance.bench.load.Workload;
import io.cartwheel.conformance.bench.report.Figure;
import io.cartwheel.conformance.bench.server.OperatedCluster;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.NullMarked;

/**
 * One procedure of {@link Maintenance}, and what the gateway's clients have seen meanwhile.
 *
 * @param bytes of the names and values that it has handled, counted once
 */
@NullMarked
record TimedProcedure(double bytes, Cost cost, OpenLoop.Result clients) {
  static final double MEGABYTE = 1 << 20;

  static final List<String> COLUMNS =
      List.of("seconds", "MB/s", "nodes' CPU s", "JIT %", "clients' median ms", "p99 ms");

  /**
   * @param cpuSeconds of all nodes, without their JIT compilers
   */
  record Cost(double seconds, double cpuSeconds, double compilerPercent) {}

  @FunctionalInterface
  interface Step {
    void run() throws IOException;
  }

  /**
   * @param start is not timed, but counts for the clients' latency
   * @param work is timed
   * @param toolStartNanos the part of {@code work} that only starts a JVM
   */
  record Steps(Step start, Step work, long toolStartNanos) {}

  static TimedProcedure run(
      OperatedCluster cluster, Workload load, OpenLoop.Rate rate, double bytes, Steps steps)
      throws IOException {
    FutureTask<Cost> timed = new FutureTask<>(() -> time(cluster, steps));
    OpenLoop.Result clients = OpenLoop.during(cluster.gatewayPorts(), load, rate, timed);
    try {
      return new TimedProcedure(bytes, timed.get(), clients);
    } catch (ExecutionException e) {
      throw new IOException(e.getCause().getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  private static Cost time(OperatedCluster cluster, Steps steps) throws IOException {
    steps.start.run();
    CpuMeter cpu = new CpuMeter(cluster.servers());
    long begunNanos = System.nanoTime();
    steps.work.run();
    long nanos = Math.max(1, System.nanoTime() - begunNanos - steps.toolStartNanos);
    return new Cost(nanos / 1e9, cpu.microsWithoutCompilers() / 1e6, cpu.compilerPercent());
  }

  double bytesPerSecond() {
    return bytes / cost.seconds;
  }

  double p99Micros() {
    return (double) clients.latencies().all().getValueAtPercentile(99);
  }

  /** For the {@link #COLUMNS}. */
  List<String> figures() {
    Histogram micros = clients.latencies().all();
    return List.of(
        Figure.tenths(cost.seconds),
        Figure.tenths(bytesPerSecond() / MEGABYTE),
        Figure.tenths(cost.cpuSeconds),
        Figure.whole(cost.compilerPercent),
        Figure.millis((double) micros.getValueAtPercentile(50)),
        Figure.millis(p99Micros()));
  }
}
