package io.cartwheel.cluster.eviction;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Which keys have been read since they were last queued: one bit per hash of a key's position. A
 * collision only changes which key is evicted. Safe for use by all threads.
 */
final class ReferenceBits {
  /**
   * One word is cleared, in turn, for so many new bits. That keeps the table sparse if a cache has
   * more keys than it has bits, or if missing keys are read.
   */
  private static final int SETS_PER_CLEARED_WORD = 16;

  private static final int MIN_WORDS = 1 << 10;
  private static final int MAX_WORDS = 1 << 24;

  private final AtomicLongArray words;
  private final AtomicLong sets = new AtomicLong();

  ReferenceBits(long maxBytes) {
    this.words =
        new AtomicLongArray((int) Math.max(MIN_WORDS, Math.min(MAX_WORDS, maxBytes / Long.BYTES)));
  }

  boolean isSet(long position) {
    return (words.get(wordOf(position)) & bitOf(position)) != 0;
  }

  void set(long position) {
    if (!isSet(position)) {
      long count = sets.incrementAndGet();
      if (count % SETS_PER_CLEARED_WORD == 0) {
        words.set((int) (count / SETS_PER_CLEARED_WORD % words.length()), 0);
      }
      words.accumulateAndGet(wordOf(position), bitOf(position), (word, bit) -> word | bit);
    }
  }

  void clear(long position) {
    if (isSet(position)) {
      words.accumulateAndGet(wordOf(position), bitOf(position), (word, bit) -> word & ~bit);
    }
  }

  private int wordOf(long position) {
    return Math.floorMod(position / Long.SIZE, words.length());
  }

  private static long bitOf(long position) {
    return 1L << (position & (Long.SIZE - 1));
  }
}
