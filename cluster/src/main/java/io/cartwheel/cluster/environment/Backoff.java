package io.cartwheel.cluster.environment;

import java.util.SplittableRandom;

/**
 * Exponential backoff: a delay that doubles with each consecutive failure, up to a limit. It only
 * computes delays, and the caller waits. Not thread-safe.
 */
public final class Backoff {
  private final long firstMillis;
  private final long limitMillis;
  private long millis;

  public Backoff(long firstMillis, long limitMillis) {
    this.firstMillis = firstMillis;
    this.limitMillis = limitMillis;
    reset();
  }

  /**
   * Returns {@code first} doubled {@code times} times, or {@code limit} if that is less. It works
   * in any unit and never overflows.
   */
  public static long doubled(long first, int times, long limit) {
    if (first < 0 || times < 0 || limit < 0) {
      throw new IllegalArgumentException(first + " doubled " + times + " times up to " + limit);
    }
    int shift = Math.min(times, Long.SIZE - 1);
    return first > limit >> shift ? limit : first << shift;
  }

  /** The current delay. */
  public long millis() {
    return millis;
  }

  /** Records a failure: returns the current delay, and doubles it for the next failure. */
  public long nextMillis() {
    long current = millis;
    millis = doubled(current, 1, limitMillis);
    return current;
  }

  /**
   * Like {@link #nextMillis}, less a random part of up to half, so that nodes that failed together
   * do not retry together.
   */
  public long nextJitteredMillis(SplittableRandom random) {
    long full = nextMillis();
    return full - random.nextLong(full / 2 + 1);
  }

  /** Records a success: returns to the first delay. */
  public void reset() {
    millis = Math.min(firstMillis, limitMillis);
  }
}
