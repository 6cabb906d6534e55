package io.cartwheel.server.process;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Gives up on a clean stop that has ceased to make progress. It counts ticks instead of reading a
 * clock, so a pause of the whole process is no stall.
 */
final class StopWatchdog implements AutoCloseable {
  private final LongSupplier progress;
  private final long limitSeconds;
  private final Runnable onStalled;
  private final AtomicLong stalledSeconds = new AtomicLong();

  /** Two threads, because asking a stuck engine for its progress may block too. */
  private final ScheduledExecutorService timer =
      Executors.newScheduledThreadPool(2, task -> new Thread(task, "stop-watchdog"));

  private long lastProgress;

  /**
   * @param progress a number that changes while the stop advances
   */
  StopWatchdog(LongSupplier progress, long limitSeconds, Runnable onStalled) {
    this.progress = progress;
    this.limitSeconds = limitSeconds;
    this.onStalled = onStalled;
  }

  /** Watches until it is closed, or the process has ended. */
  void start() {
    timer.scheduleWithFixedDelay(this::sample, 0, 1, TimeUnit.SECONDS);
    timer.scheduleWithFixedDelay(this::tick, 1, 1, TimeUnit.SECONDS);
  }

  void sample() {
    long now = progress.getAsLong();
    if (now != lastProgress) {
      lastProgress = now;
      stalledSeconds.set(0);
    }
  }

  void tick() {
    if (stalledSeconds.incrementAndGet() == limitSeconds) {
      onStalled.run();
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
