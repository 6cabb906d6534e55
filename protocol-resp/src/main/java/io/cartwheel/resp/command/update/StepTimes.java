package io.cartwheel.resp.command.update;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * How long each step of one run of a transaction took, with its waits for rows. The slow log finds
 * the slow command of a MULTI or a batch by it. For one thread at a time.
 */
public final class StepTimes {
  private final LongSupplier clockNanos;

  /** The beginning of each step, and the end of the last. */
  private final long[] nanos;

  private int ended;

  /** The first step begins now. */
  public StepTimes(LongSupplier clockNanos, int steps) {
    this.clockNanos = clockNanos;
    this.nanos = new long[steps + 1];
    nanos[0] = clockNanos.getAsLong();
  }

  public void onStepEnded() {
    nanos[++ended] = clockNanos.getAsLong();
  }

  /** Of the steps from one index up to another, which have ended. */
  long micros(int from, int to) {
    return TimeUnit.NANOSECONDS.toMicros(nanos[to] - nanos[from]);
  }
}
