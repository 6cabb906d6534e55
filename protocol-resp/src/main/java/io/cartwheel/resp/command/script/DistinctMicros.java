package io.cartwheel.resp.command.script;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The replies of {@code TIME} in a node's scripts. Instants are whole milliseconds, and all scripts
 * of a batch share one, but rate limiters use the reply as a unique name. So the microseconds count
 * the scripts of each instant. Safe for use by all threads.
 */
final class DistinctMicros {
  private static final long MICROS_PER_MILLI = 1_000;

  /** Batches that run at the same time have instants less than this many milliseconds apart. */
  private static final int INSTANTS = 1_024;

  private final AtomicLongArray latest = new AtomicLongArray(INSTANTS);

  /** A time within this millisecond, and after those given for it before, if there is one left. */
  long within(long millis) {
    long first = millis * MICROS_PER_MILLI;
    long last = first + MICROS_PER_MILLI - 1;
    return latest.updateAndGet(
        Math.floorMod(millis, INSTANTS),
        given -> given < first || given > last ? first : Math.min(given + 1, last));
  }
}
