package io.cartwheel.cluster.time;

import io.cartwheel.cluster.environment.Clock;
import java.util.function.LongSupplier;

/**
 * How far this machine's wall clock is ahead of its steady clock. The estimate changes only if a
 * measurement contradicts it, so a thread that stalls between two readings adds no error.
 */
final class WallOffset {
  private final Clock clock;
  private final LongSupplier steadyNanos;
  private long micros = Long.MIN_VALUE / 2;

  WallOffset(Clock clock, LongSupplier steadyNanos) {
    this.clock = clock;
    this.steadyNanos = steadyNanos;
  }

  /** Measures again, and returns the whole milliseconds. */
  long measureMillis() {
    long before = Math.floorDiv(steadyNanos.getAsLong(), 1_000);
    long wall = clock.wallMillis() * 1_000;
    long after = Math.floorDiv(steadyNanos.getAsLong(), 1_000);
    long bounded = Math.max(wall - after, Math.min(wall + 999 - before, micros));
    boolean wasSet = Math.abs(bounded - micros) >= 1_000;
    micros = wasSet ? wall - Math.floorDiv(after, 1_000) * 1_000 : bounded;
    return Math.floorDiv(micros, 1_000);
  }

  /** The rest, with which cluster time ticks at the same moment as a correct wall clock. */
  long fractionMicros() {
    return Math.floorMod(micros, 1_000);
  }
}
