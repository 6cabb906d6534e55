package io.cartwheel.server.migration.live;

import io.cartwheel.server.client.Retries;
import java.io.InterruptedIOException;
import java.util.concurrent.TimeUnit;

/**
 * Limits a loop to a number of keys per second. Time spent waiting for others is not made up for.
 */
public final class Throttle {
  private final long keysPerSecond;
  private long nextNanos = System.nanoTime();

  /**
   * @param keysPerSecond 0 for no limit
   */
  public Throttle(long keysPerSecond) {
    this.keysPerSecond = keysPerSecond;
  }

  /** At most a tenth of a second's worth, so that a low rate does not come in bursts. */
  public int batchKeys(int unlimited) {
    return keysPerSecond == 0 ? unlimited : (int) Math.min(unlimited, keysPerSecond / 10 + 1);
  }

  /** Waits until the previous keys are paid for. */
  public void admit(int keys) throws InterruptedIOException {
    Retries.checkCancelled();
    if (keysPerSecond > 0) {
      long nowNanos = System.nanoTime();
      long waitNanos = Math.max(0, nextNanos - nowNanos);
      nextNanos = nowNanos + waitNanos + TimeUnit.SECONDS.toNanos(keys) / keysPerSecond;
      Retries.sleep(TimeUnit.NANOSECONDS.toMillis(waitNanos));
    }
  }
}
