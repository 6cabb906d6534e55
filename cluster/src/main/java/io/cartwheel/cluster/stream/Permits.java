package io.cartwheel.cluster.stream;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * A fair semaphore that calls back instead of blocking. Each running stream waits at most once, so
 * {@link StreamQueue} bounds the waiters. On the shard's loop only.
 */
final class Permits {
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private int limit;
  private int taken;

  Permits(int limit) {
    this.limit = limit;
  }

  /** Runs {@code holder} once it has a permit, perhaps at once. */
  void acquire(Runnable holder) {
    waiting.add(holder);
    grant();
  }

  void release() {
    taken--;
    grant();
  }

  int limit() {
    return limit;
  }

  /** Takes effect at the next release; holders beyond a lower limit keep their permits. */
  void setLimit(int permits) {
    limit = permits;
  }

  private void grant() {
    while (taken < limit && !waiting.isEmpty()) {
      taken++;
      waiting.remove().run();
    }
  }
}
