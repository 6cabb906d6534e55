package io.cartwheel.cluster.version;

import io.cartwheel.cluster.environment.Clock;
import java.util.concurrent.atomic.AtomicLong;

/**
 * <em>Cluster time</em>: the monotonic clock plus an offset on which the members agree. Expiry is
 * set and judged by it, and the {@link HybridClock} runs on it. Until it has an offset, it shows
 * the machine's wall clock. Safe for use by all threads of a node.
 *
 * <p>A small correction does not turn it back, so that nothing expired lives again for a moment; it
 * stands still until the difference has passed. A large correction does.
 */
public final class ExpiryClock implements Clock {
  /** Clocks that differ by no more than this count as equal, and a larger change is a step. */
  public static final long STEP_MILLIS = 1_000;

  private static final long NO_OFFSET = Long.MIN_VALUE;

  private final Clock machine;
  private final SteadyClock steady;
  private final AtomicLong last = new AtomicLong();
  private volatile long offsetMicros = NO_OFFSET;
  private volatile TimeSource source;
  private volatile long confirmedUntilMillis;

  ExpiryClock(Clock machine, TimeSource source) {
    this.machine = machine;
    this.steady = new SteadyClock(machine);
    this.source = source;
    this.confirmedUntilMillis = source == TimeSource.AGREED ? Long.MAX_VALUE : Long.MIN_VALUE;
  }

  /** Milliseconds since 1970. */
  public long nowMillis() {
    long now = exactMillis();
    long before = last.get();
    if (now < before && before - now <= STEP_MILLIS) {
      return before;
    }
    if (now != before) {
      // If another thread was faster, it has read the same moment.
      last.compareAndSet(before, now);
    }
    return now;
  }

  private long exactMillis() {
    return offsetMicros == NO_OFFSET ? machine.wallMillis() : Math.floorDiv(wallMicros(), 1_000);
  }

  /**
   * The time for steps that cannot be undone: 0 while a starting node has nothing but its own wall
   * clock to go by.
   */
  public long knownMillis() {
    return offsetMicros == NO_OFFSET && source == TimeSource.NONE ? 0 : exactMillis();
  }

  public TimeSource source() {
    return source;
  }

  /** Whether expired data may be removed: a peer confirms the time, or there is no other member. */
  public boolean isConfirmed() {
    return isConfirmed(nowMillis());
  }

  /** The same for an earlier reading of this clock. */
  public boolean isConfirmed(long millis) {
    return millis <= confirmedUntilMillis;
  }

  /** A confirmation names a time, so that it does not outlast a jump of this machine's clocks. */
  public void confirmUntil(long millis) {
    confirmedUntilMillis = millis;
  }

  /** The clock to which offsets are added. */
  public long steadyNanos() {
    return steady.nanos();
  }

  /** Runs so many microseconds ahead of {@link #steadyNanos} from here on. */
  public synchronized void follow(long newOffsetMicros, TimeSource newSource) {
    offsetMicros = newOffsetMicros;
    source = newSource;
  }

  /**
   * A starting node takes a peer's time from a frame. That covers the peer's requests that overtake
   * its first heartbeat.
   */
  public synchronized void assume(long peerMillis) {
    if (source == TimeSource.NONE && peerMillis > 0) {
      long wallMillis = machine.wallMillis();
      long millis = Math.abs(wallMillis - peerMillis) <= STEP_MILLIS ? wallMillis : peerMillis;
      offsetMicros =
          Math.max(offsetMicros, (millis - Math.floorDiv(steady.nanos(), 1_000_000)) * 1_000);
    }
  }

  @Override
  public long wallMillis() {
    return nowMillis();
  }

  @Override
  public long wallMicros() {
    long offset = offsetMicros;
    return offset == NO_OFFSET
        ? machine.wallMicros()
        : offset + Math.floorDiv(steady.nanos(), 1_000);
  }

  @Override
  public long monotonicNanos() {
    return machine.monotonicNanos();
  }

  @Override
  public double runnableThreadsPerCore() {
    return machine.runnableThreadsPerCore();
  }
}
