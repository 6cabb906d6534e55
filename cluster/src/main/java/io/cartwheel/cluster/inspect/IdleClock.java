package io.cartwheel.cluster.inspect;

import io.cartwheel.cluster.environment.Clock;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Counts the ticks by which keys age. It follows the monotonic clock, but never runs ahead of
 * cluster time, so a leap of either one ages no key. Safe for use by all threads.
 */
@NullMarked
final class IdleClock {
  /** An int of such ticks lasts for 17 years. */
  static final long TICK_MILLIS = 250;

  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS);

  private record Reading(long monotonicNanos, long clusterMillis, long countedNanos) {}

  private final Clock clock;
  private final LongSupplier clusterMillis;
  private volatile Reading last;

  IdleClock(Clock clock, LongSupplier clusterMillis) {
    this.clock = clock;
    this.clusterMillis = clusterMillis;
    this.last = new Reading(clock.monotonicNanos(), clusterMillis.getAsLong(), 0);
  }

  int nowTick() {
    Reading known = last;
    long passedNanos = clock.monotonicNanos() - known.monotonicNanos;
    // Every command asks, so the two clocks are compared only once per tick.
    long countedNanos = passedNanos < TICK_NANOS ? known.countedNanos + passedNanos : advance();
    return (int) (countedNanos / TICK_NANOS);
  }

  private synchronized long advance() {
    long nanos = clock.monotonicNanos();
    long millis = clusterMillis.getAsLong();
    long ownNanos = nanos - last.monotonicNanos;
    long clusterNanos = TimeUnit.MILLISECONDS.toNanos(Math.max(0, millis - last.clusterMillis));
    // Always taking the lesser would add up the small corrections of cluster time.
    long passedNanos = ownNanos - clusterNanos > TICK_NANOS ? clusterNanos : ownNanos;
    last = new Reading(nanos, millis, last.countedNanos + passedNanos);
    return last.countedNanos;
  }
}
