package io.cartwheel.cluster.coordinate.read.bulk;

import io.cartwheel.cluster.ring.Key;
import java.util.Arrays;

/**
 * The keys for which a bulk read has lately wasted a round trip. It only saves time, so it is a
 * direct-mapped cache of hashes. A slot that two such keys need at once stands for all its keys,
 * which bounds the waste however many keys are large. For one thread.
 */
public final class SkippedKeys {
  private static final int SLOTS = 1_024;
  private static final int ANY_KEY = 0;

  private final int[] tags = new int[SLOTS];
  private final long[] untilNanos = new long[SLOTS];

  public SkippedKeys() {
    Arrays.fill(untilNanos, Long.MIN_VALUE);
  }

  public void add(Key key, long nowNanos, long durationNanos) {
    int slot = slotOf(key);
    boolean isTaken = nowNanos < untilNanos[slot] && tags[slot] != tagOf(key);
    tags[slot] = isTaken ? ANY_KEY : tagOf(key);
    untilNanos[slot] = Math.max(untilNanos[slot], nowNanos + durationNanos);
  }

  public boolean contains(Key key, long nowNanos) {
    int slot = slotOf(key);
    return nowNanos < untilNanos[slot] && (tags[slot] == ANY_KEY || tags[slot] == tagOf(key));
  }

  private static int slotOf(Key key) {
    return tagOf(key) & (SLOTS - 1);
  }

  private static int tagOf(Key key) {
    return Long.hashCode(key.hash());
  }
}
