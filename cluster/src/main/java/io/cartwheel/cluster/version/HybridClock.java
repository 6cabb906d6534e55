package io.cartwheel.cluster.version;

import io.cartwheel.cluster.environment.Clock;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A hybrid logical clock (Kulkarni, Demirbas, Madappa, Avva and Leone, 2014): 48 bits of
 * milliseconds, 16 of counter. Every message carries its time. It never goes back, and it runs on
 * cluster time, so no single wall clock moves it. Safe for use by all threads of a node.
 *
 * <p>Nor does it ever stand still. If cluster time is behind it, it goes on at about half speed
 * until cluster time has caught up. So deadlines still pass meanwhile, and a node that stood still
 * can tell by them what came too late.
 *
 * <p>It orders events and judges deadlines. Expiry depends on the time of day: {@link #expiry}.
 */
public final class HybridClock {
  /**
   * A peer further ahead than this is refused: its clock is wrong, and would pull everybody along.
   */
  public static final long MAX_AHEAD_MILLIS = 60_000;

  private static final int COUNTER_BITS = 16;

  /** A smaller lead over cluster time passes before it matters. */
  private static final long SMALL_LEAD = ofMillis(50);

  /** A time of this clock, and what the monotonic clock showed then. */
  private record Moment(long time, long nanos) {
    /** Runs at about half speed: a millisecond has 65,536 steps, and each takes 32 ns here. */
    long goneOn(long nowNanos) {
      return time + ((nowNanos - nanos) >> 5);
    }

    /** Exactly half speed, which no peer's {@link #goneOn} overtakes. */
    long boundMillis(long nowNanos) {
      return millisOf(time) + (nowNanos - nanos) / 2_000_000;
    }
  }

  private final Clock clock;

  /** Where this clock goes on from while cluster time is behind it; else null. */
  private final AtomicReference<@Nullable Moment> lead = new AtomicReference<>();

  private final AtomicLong last = new AtomicLong();
  private final ExpiryClock expiry;

  /** A lead over cluster time that the peers are known to share; null for none. */
  private volatile @Nullable Moment sharedLead;

  /** A clock that trusts the machine's wall clock. */
  public HybridClock(Clock clock) {
    this(clock, TimeSource.AGREED);
  }

  private HybridClock(Clock clock, TimeSource source) {
    this.clock = clock;
    this.expiry = new ExpiryClock(clock, source);
  }

  /** The clock of a starting node. It stays near 0 until cluster time is known. */
  public static HybridClock unset(Clock clock) {
    return new HybridClock(clock, TimeSource.NONE);
  }

  /** A time later than any returned or observed before. */
  public long tick() {
    return tickAfter(0);
  }

  /**
   * A time later than {@code seen}, and than any returned or observed before. If {@code seen} is
   * too far ahead to be credible, so is the time returned, but this clock does not follow it.
   */
  public long tickAfter(long seen) {
    boolean follow = observe(seen);
    // Past 65,536 steps in one millisecond the counter carries into the next: still later.
    long present = present();
    long ticked = last.accumulateAndGet(present, (before, now) -> Math.max(before + 1, now));
    return follow ? ticked : Math.max(ticked, seen + 1);
  }

  /** The present time, without taking a step: not earlier than any returned or observed before. */
  public long now() {
    long present = present();
    return present > last.get() ? last.accumulateAndGet(present, Math::max) : present;
  }

  private long present() {
    long known = last.get();
    long wall = ofMillis(expiry.knownMillis());
    if (known - wall < SMALL_LEAD && lead.get() == null) {
      return Math.max(known, wall);
    }
    long nanos = expiry.steadyNanos();
    Moment from =
        lead.updateAndGet(m -> m == null || m.goneOn(nanos) < known ? new Moment(known, nanos) : m);
    long goneOn = from.goneOn(nanos);
    if (goneOn <= wall) {
      lead.compareAndSet(from, null);
      return wall;
    }
    return goneOn;
  }

  /** The clock by which this node sets and judges expiry. */
  public ExpiryClock expiry() {
    return expiry;
  }

  /** The milliseconds since 1970 by which this cluster judges deadlines and ages. */
  public long nowMillis() {
    return millisOf(now());
  }

  /** The latest time that a client may claim to have seen; anything later is damage or malice. */
  public long latestCredible() {
    return now() + ofMillis(MAX_AHEAD_MILLIS);
  }

  /**
   * Takes note of a peer's time.
   *
   * @return false if it is not {@linkplain #isCredible credible}, and was ignored
   */
  public boolean observe(long remote) {
    boolean isCredible = isCredible(remote);
    if (isCredible && remote > last.get()) {
      last.accumulateAndGet(remote, Math::max);
    }
    return isCredible;
  }

  /**
   * Whether a time is at most {@link #MAX_AHEAD_MILLIS} ahead. That is not measured from this clock
   * itself, which a series of small leads could then pull along without limit.
   */
  public boolean isCredible(long remote) {
    long millis = millisOf(remote);
    if ((remote >= 0 && remote <= last.get()) || millis - expiry.nowMillis() <= MAX_AHEAD_MILLIS) {
      return true;
    }
    Moment shared = sharedLead;
    // A peer that agrees with this machine's wall clock is the first to follow a step of both.
    return Math.abs(millis - clock.wallMillis()) <= MAX_AHEAD_MILLIS
        || (shared != null
            && millis - shared.boundMillis(expiry.steadyNanos()) <= MAX_AHEAD_MILLIS);
  }

  /** Takes over a time on which the cluster runs, however far ahead it is. */
  public void catchUp(long time) {
    sharedLead = new Moment(last.accumulateAndGet(time, Math::max), expiry.steadyNanos());
  }

  public static long millisOf(long hybridTime) {
    return hybridTime >>> COUNTER_BITS;
  }

  public static long ofMillis(long millis) {
    return millis << COUNTER_BITS;
  }
}
