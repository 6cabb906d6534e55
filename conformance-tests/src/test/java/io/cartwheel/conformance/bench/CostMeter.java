package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.load.ClosedLoop;
import io.cartwheel.conformance.bench.server.Console;
import io.cartwheel.conformance.bench.server.OperatedCluster;
import io.cartwheel.conformance.bench.server.Servers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.NullMarked;

/**
 * Measures what a command costs a cluster, beyond what the cluster does when it is idle. Heartbeats
 * would otherwise count for more, the more nodes divide the machine's commands among them.
 */
@NullMarked
final class CostMeter {
  private static final int IDLE_SAMPLES = 3;

  /**
   * The cost of one command.
   *
   * @param packets between all nodes; messages that leave together count once
   * @param compilerPercent the JIT compilers' share of all CPU time, which the other figures omit
   */
  record Cost(
      double memberMicros,
      double gatewayMicros,
      double packets,
      double medianLatencyMicros,
      double compilerPercent) {}

  /** Clients that run for a while. */
  interface Clients {
    ClosedLoop.Result run() throws IOException;
  }

  /** Per second. */
  record Usage(double memberMicros, double gatewayMicros, double packets) {}

  private final Servers all;
  private final Servers members;
  private final Servers gateways;
  private final Usage idle;

  /** Watches the cluster, which must be idle, for three times so long. */
  CostMeter(OperatedCluster cluster, long millis) throws IOException {
    all = cluster.servers();
    members = all.only(cluster.memberPorts());
    gateways = all.only(cluster.gatewayPorts());
    List<Usage> samples = new ArrayList<>();
    for (int i = 0; i < IDLE_SAMPLES; i++) {
      Interval interval = new Interval();
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
      samples.add(interval.end());
    }
    // The median leaves out the flush with which a member follows its last write.
    idle =
        new Usage(
            median(samples, Usage::memberMicros),
            median(samples, Usage::gatewayMicros),
            median(samples, Usage::packets));
  }

  Usage idle() {
    return idle;
  }

  Cost measure(Clients clients) throws IOException {
    CpuMeter cpu = new CpuMeter(all);
    Interval interval = new Interval();
    ClosedLoop.Result result = clients.run();
    Usage busy = interval.end();
    double perSecond = result.replies() / interval.seconds;
    return new Cost(
        (busy.memberMicros - idle.memberMicros) / perSecond,
        (busy.gatewayMicros - idle.gatewayMicros) / perSecond,
        (busy.packets - idle.packets) / perSecond,
        (double) result.latencyMicros().getValueAtPercentile(50),
        cpu.compilerPercent());
  }

  static <T> double median(List<T> samples, ToDoubleFunction<T> figure) {
    return Samples.median(samples.stream().map(figure::applyAsDouble).toList());
  }

  private long packets() throws IOException {
    long sent = 0;
    for (int port : all.ports()) {
      sent += Console.info(port, "ring", "transport_messages_sent");
    }
    return sent;
  }

  /** Packets are counted outside the span of the CPU time, because INFO costs CPU time too. */
  private final class Interval {
    private final long packetsBefore;
    private final long begunNanos;
    private final CpuMeter memberCpu;
    private final CpuMeter gatewayCpu;
    private double seconds;

    Interval() throws IOException {
      packetsBefore = packets();
      begunNanos = System.nanoTime();
      memberCpu = new CpuMeter(members);
      gatewayCpu = new CpuMeter(gateways);
    }

    Usage end() throws IOException {
      seconds = (System.nanoTime() - begunNanos) / 1e9;
      return new Usage(
          memberCpu.microsWithoutCompilers() / seconds,
          gatewayCpu.microsWithoutCompilers() / seconds,
          (packets() - packetsBefore) / seconds);
    }
  }
}
