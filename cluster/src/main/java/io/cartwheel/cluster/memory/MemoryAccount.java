package io.cartwheel.cluster.memory;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The bytes of a table that keeps to a ceiling of its own. They count in the node's total, so the
 * caches make room for them, but they are never refused. Safe for use by all threads.
 */
public final class MemoryAccount {
  private static final int RECLAIM_EVERY_BYTES = 256 << 10;

  private final AtomicLong bytes = new AtomicLong();
  private final Runnable reclaim;

  MemoryAccount(Runnable reclaim) {
    this.reclaim = reclaim;
  }

  /** The table has grown by so many bytes, or has shrunk if they are negative. */
  public void add(long change) {
    long after = bytes.addAndGet(change);
    if (after / RECLAIM_EVERY_BYTES > (after - change) / RECLAIM_EVERY_BYTES) {
      reclaim.run();
    }
  }

  public long bytes() {
    return bytes.get();
  }
}
