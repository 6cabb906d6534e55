package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.server.Servers;

/** The CPU time that servers take from now on. */
final class CpuMeter {
  private final Servers servers;
  private final long totalBefore;
  private final long compilerBefore;

  CpuMeter(Servers servers) {
    this.servers = servers;
    this.totalBefore = servers.totalCpuMicros();
    this.compilerBefore = servers.compilerCpuMicros();
  }

  long totalMicros() {
    return servers.totalCpuMicros() - totalBefore;
  }

  long microsWithoutCompilers() {
    return totalMicros() - compilerMicros();
  }

  /** Near 0 once the JVMs are warm. */
  double compilerPercent() {
    return 100.0 * compilerMicros() / Math.max(1, totalMicros());
  }

  private long compilerMicros() {
    return servers.compilerCpuMicros() - compilerBefore;
  }
}
