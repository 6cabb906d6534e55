package io.cartwheel.cluster.coordinate.transaction.execute.context;

import io.cartwheel.cluster.ring.Key;
import java.util.Arrays;
import java.util.Collection;

/**
 * The keys on which this node's attempts have lately run in vain. Batches lock such keys before
 * they run. It only saves time, so keys may share an entry. Safe for use by all threads.
 */
public final class Contention {
  private static final int ENTRIES = 4_096;

  /** Lasting contention costs one wasted attempt in this time. */
  private static final long MEMORY_NANOS = 2_000_000_000;

  /** A key that this node writes so often may well be wanted by other nodes too. */
  private static final long HOT_NANOS = 200_000_000;

  private final long[] untilNanos = new long[ENTRIES];

  /** The hash of the key that a shared batch has last left behind. */
  private final int[] leftBehind = new int[ENTRIES];

  /** The hash of the key that was last committed, and until when another commit finds it hot. */
  private final int[] committed = new int[ENTRIES];

  private final long[] hotUntilNanos = new long[ENTRIES];

  public Contention() {
    Arrays.fill(untilNanos, Long.MIN_VALUE);
  }

  public synchronized void onConflict(Collection<Key> keys, long nowNanos) {
    for (Key key : keys) {
      untilNanos[entryOf(key)] = nowNanos + MEMORY_NANOS;
    }
  }

  /** One collision can be chance, so only the second makes a key contended. */
  public synchronized void onLeftBehind(Key key, long nowNanos) {
    int entry = entryOf(key);
    if (leftBehind[entry] == key.hashCode()) {
      untilNanos[entry] = nowNanos + MEMORY_NANOS;
    }
    leftBehind[entry] = key.hashCode();
  }

  public synchronized boolean isAnyContended(Collection<Key> keys, long nowNanos) {
    for (Key key : keys) {
      if (nowNanos < untilNanos[entryOf(key)]) {
        return true;
      }
    }
    return false;
  }

  /**
   * Notes a commit of these keys; returns whether this node has just committed one of them before.
   */
  public synchronized boolean onCommit(Collection<Key> keys, long nowNanos) {
    boolean isHot = false;
    for (Key key : keys) {
      int entry = entryOf(key);
      isHot |= committed[entry] == key.hashCode() && nowNanos - hotUntilNanos[entry] < 0;
      committed[entry] = key.hashCode();
      hotUntilNanos[entry] = nowNanos + HOT_NANOS;
    }
    return isHot;
  }

  private static int entryOf(Key key) {
    return Math.floorMod(key.hashCode(), ENTRIES);
  }
}
