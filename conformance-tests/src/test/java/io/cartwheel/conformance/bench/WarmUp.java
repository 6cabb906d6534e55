package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.server.Servers;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Loads servers until their JIT compilers have little left to do. */
final class WarmUp {
  private static final double WARM_COMPILER_PERCENT = 5;

  /** In a row: compilers also rest while a method gathers its profile. */
  private static final int CALM_STEPS = 2;

  /** A second or more of the load that will be measured. */
  interface Step {
    void run() throws IOException;
  }

  private static final long PROBE_MILLIS = 200;

  /** Compilers that take less of a probe's time than this have emptied their queues. */
  private static final long RESTING_MICROS = PROBE_MILLIS * 1_000 / 2;

  private WarmUp() {}

  /**
   * As {@link #run}, for more nodes than the machine has cores. A node's optimizing compiler yields
   * to requests, so it would get next to no time unless the load paused after each step.
   */
  static void runWithPauses(Servers servers, long mostMillis, Step step) throws IOException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(mostMillis);
    run(
        servers,
        mostMillis,
        () -> {
          step.run();
          long before;
          do {
            before = servers.compilerCpuMicros();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PROBE_MILLIS));
          } while (servers.compilerCpuMicros() - before > RESTING_MICROS
              && System.nanoTime() < deadline);
        });
  }

  /** Takes all of the time where the compilers' threads cannot be seen. */
  static void run(Servers servers, long mostMillis, Step step) throws IOException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(mostMillis);
    int calmSteps = 0;
    do {
      CpuMeter cpu = new CpuMeter(servers);
      step.run();
      boolean isCalm =
          servers.compilerCpuMicros() > 0 && cpu.compilerPercent() < WARM_COMPILER_PERCENT;
      calmSteps = isCalm ? calmSteps + 1 : 0;
    } while (calmSteps < CALM_STEPS && System.nanoTime() < deadline);
  }
}
