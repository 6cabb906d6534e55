package io.cartwheel.conformance.bench;

import java.util.concurrent.locks.LockSupport;

/** Lets time pass, where that is a part of what is measured. */
final class Pause {
  private Pause() {}

  /**
   * @param dueNanos as {@link System#nanoTime} counts
   */
  static void until(long dueNanos) {
    while (dueNanos - System.nanoTime() > 0 && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(dueNanos - System.nanoTime());
    }
  }
}
