package io.cartwheel.cluster.version;

import io.cartwheel.cluster.environment.Clock;

/**
 * The monotonic clock without its leaps. A faulty hypervisor can advance the monotonic clock alone,
 * which must not expire any key. A pause of the process differs from such a leap in that the wall
 * clock sees it too. Safe for use by all threads.
 */
final class SteadyClock {
  /** How often the wall clock is consulted. */
  private static final long CHECK_NANOS = 500_000_000;

  /** A leap is this many times longer than both that interval and what the wall clock has seen. */
  private static final int LEAP_RATIO = 10;

  private record Check(long nanos, long wallMillis, long skippedNanos) {}

  private final Clock machine;
  private volatile Check last;

  SteadyClock(Clock machine) {
    this.machine = machine;
    this.last = new Check(machine.monotonicNanos(), machine.wallMillis(), 0);
  }

  long nanos() {
    Check before = last;
    long nanos = machine.monotonicNanos();
    return nanos - before.nanos < CHECK_NANOS ? nanos - before.skippedNanos : check();
  }

  private synchronized long check() {
    Check before = last;
    long nanos = machine.monotonicNanos();
    long wallMillis = machine.wallMillis();
    long passedNanos = nanos - before.nanos;
    long passedWallMillis = wallMillis - before.wallMillis;
    boolean hasLeapt =
        passedNanos > LEAP_RATIO * CHECK_NANOS
            && passedWallMillis >= 0
            && passedWallMillis < passedNanos / 1_000_000 / LEAP_RATIO;
    long leapNanos = hasLeapt ? passedNanos - passedWallMillis * 1_000_000 : 0;
    last = new Check(nanos, wallMillis, before.skippedNanos + leapNanos);
    return nanos - last.skippedNanos;
  }
}
