package io.cartwheel.cluster.transport.loop;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Some counts, which the loops add to {@linkplain PerLoop cheaply}. Safe for use by all threads.
 */
public final class LoopCounts {
  /** A line of the processor's cache behind the counts: the collector puts parts side by side. */
  private static final int PADDING = 8;

  private final PerLoop<AtomicLongArray> ofLoops;
  private final AtomicLongArray ofOthers;

  /**
   * @param size how many counts there are
   */
  public LoopCounts(int size) {
    this.ofLoops = new PerLoop<>(() -> new AtomicLongArray(size + PADDING));
    this.ofOthers = new AtomicLongArray(size);
  }

  /** Adds to one count. */
  public void add(int index, long amount) {
    AtomicLongArray own = ofLoops.own();
    if (own == null) {
      ofOthers.addAndGet(index, amount);
    } else {
      own.setRelease(index, own.getPlain(index) + amount);
    }
  }

  /** What all threads have added to one count. */
  public long get(int index) {
    return ofOthers.get(index) + ofLoops.all().stream().mapToLong(own -> own.get(index)).sum();
  }
}
