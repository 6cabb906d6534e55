package io.cartwheel.cluster.version;

import io.cartwheel.cluster.environment.Clock;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The time of day by which expiry is set and judged. It is this machine's until the node knows
 * enough other clocks to follow theirs. From then on, no single wrong clock, not even this
 * machine's, changes how long a value lives. Safe for use by all threads of a node.
 *
 * <p>A small correction does not turn it back, so that nothing expired lives again for a moment; it
 * stands still until the difference has passed. A large correction does: a clock that was very
 * wrong is right at once.
 */
public final class ExpiryClock {
  private static final long SMALL_STEP_MILLIS = 1_000;
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final Clock clock;

  /** How far the time of day is ahead of the monotonic clock; null to use this machine's own. */
  private volatile @Nullable Long aheadOfMonotonicMillis;

  private volatile boolean isCompared;

  private final AtomicLong last = new AtomicLong();

  ExpiryClock(Clock clock) {
    this.clock = clock;
  }

  /** Milliseconds since 1970. */
  public long nowMillis() {
    Long ahead = aheadOfMonotonicMillis;
    long now =
        ahead == null
            ? clock.wallMillis()
            : ahead + Math.floorDiv(clock.monotonicNanos(), NANOS_PER_MILLI);
    long before = last.get();
    if (now < before && before - now <= SMALL_STEP_MILLIS) {
      return before;
    }
    if (now != before) {
      // If another thread was faster, it has read the same moment.
      last.compareAndSet(before, now);
    }
    return now;
  }

  /** Whether enough members' clocks are known to outvote a wrong one, or all that there are. */
  public boolean isCompared() {
    return isCompared;
  }

  /** Sets what {@link #isCompared} says; after {@link #follow}. */
  public void setCompared(boolean compared) {
    isCompared = compared;
  }

  /**
   * Follows another clock than this machine's from now on.
   *
   * @param aheadOfMonotonic how many milliseconds that clock is ahead of this machine's monotonic
   *     clock; null for this machine's own time of day
   */
  public void follow(@Nullable Long aheadOfMonotonic) {
    aheadOfMonotonicMillis = aheadOfMonotonic;
  }
}
