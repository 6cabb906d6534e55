package io.cartwheel.resp.command.flush;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Limits the pages that a node's flushes work on at once, and with that their memory and the
 * deletions in flight. Pages run in order of arrival, so a small flush never waits for a large one
 * to end.
 */
final class PageQueue {
  static final int AT_ONCE = 4;

  /** At most one for each walk. */
  private final Queue<Runnable> waiting = new ArrayDeque<>();

  private int running;

  /** Runs {@code page} in its turn, which lasts until {@link #release}. */
  void acquire(Runnable page) {
    if (running < AT_ONCE) {
      running++;
      page.run();
    } else {
      waiting.add(page);
    }
  }

  void release() {
    Runnable next = waiting.poll();
    if (next == null) {
      running--;
    } else {
      next.run();
    }
  }
}
