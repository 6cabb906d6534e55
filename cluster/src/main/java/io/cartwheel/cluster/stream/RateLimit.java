package io.cartwheel.cluster.stream;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.environment.EventLoop;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Limits the bytes per second that all streams of a node fetch together: a token bucket that may be
 * overdrawn, since a row can be of any size. The receiver waits before it asks, so no limit makes a
 * request time out. Safe for use by all threads.
 */
public final class RateLimit {
  /** The bucket holds the bytes of so many seconds, and so does a page at most. */
  private static final double BURST_SECONDS = 0.25;

  /** A waiting stream notices a new limit, or that it is to end, within this time. */
  private static final long MAX_WAIT_MILLIS = 100;

  private final Clock clock;
  private volatile LongSupplier bytesPerSecond = () -> 0;
  private double balanceBytes;
  private long filledNanos;

  public RateLimit(Clock clock) {
    this.clock = clock;
    this.filledNanos = clock.monotonicNanos();
  }

  /** Sets who knows the present limit; 0 is none. */
  public void follow(LongSupplier limit) {
    bytesPerSecond = limit;
  }

  /** How much a request for a page may ask for, at most {@code pageBytes}. */
  int cap(int pageBytes) {
    long rate = bytesPerSecond.getAsLong();
    return rate == 0 ? pageBytes : (int) Math.max(1, Math.min(pageBytes, rate * BURST_SECONDS));
  }

  /**
   * Takes the bytes as soon as the bucket is not overdrawn, and then runs {@code taken}.
   *
   * @param goesOn asked before each attempt; if not, {@code abandoned} runs instead
   */
  void take(
      long bytes, EventLoop loop, BooleanSupplier goesOn, Runnable taken, Runnable abandoned) {
    if (!goesOn.getAsBoolean()) {
      abandoned.run();
      return;
    }
    long waitMillis = tryTake(bytes);
    if (waitMillis == 0) {
      taken.run();
    } else {
      loop.schedule(waitMillis, () -> take(bytes, loop, goesOn, taken, abandoned));
    }
  }

  /** Returns what was taken and has not come; negative if more has come. */
  synchronized void giveBack(long bytes) {
    balanceBytes += bytes;
  }

  /** Returns 0 if the bytes have been taken, else the milliseconds until the next attempt. */
  private synchronized long tryTake(long bytes) {
    long rate = bytesPerSecond.getAsLong();
    long now = clock.monotonicNanos();
    double filledBytes = balanceBytes + rate * ((now - filledNanos) / 1e9);
    balanceBytes = rate == 0 ? 0 : Math.min(rate * BURST_SECONDS, filledBytes);
    filledNanos = now;
    if (balanceBytes < 0) {
      return (long) Math.min(MAX_WAIT_MILLIS, Math.ceil(-balanceBytes * 1_000 / rate));
    }
    balanceBytes -= rate == 0 ? 0 : bytes;
    return 0;
  }
}
