package io.cartwheel.cluster.eviction;

import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntUnaryOperator;

/**
 * How often keys have been used, and which ones have earned a place in a main queue: four bits per
 * hash of a key's position. A collision only changes which key is evicted. A key's bits are reset
 * when it is created or removed, so the table needs no aging. Safe for use by all threads.
 */
final class UseCounts {
  /** A key that is no longer used survives two laps of the main queue at most. Also the mask. */
  static final int MAX_USES = 3;

  private static final int PROTECTED = 4;
  private static final int SLOT_BITS = 4;
  private static final long SLOT_MASK = (1 << SLOT_BITS) - 1;
  private static final int SLOTS_PER_WORD = Long.SIZE / SLOT_BITS;
  private static final int MIN_WORDS = 1 << 12;
  private static final int MAX_WORDS = 1 << 24;

  private final AtomicLongArray words;

  UseCounts(long maxBytes) {
    this.words =
        new AtomicLongArray((int) Math.max(MIN_WORDS, Math.min(MAX_WORDS, maxBytes / Long.BYTES)));
  }

  int uses(long position) {
    return slot(position) & MAX_USES;
  }

  boolean isProtected(long position) {
    return (slot(position) & PROTECTED) != 0;
  }

  void addUse(long position) {
    update(position, slot -> (slot & MAX_USES) == MAX_USES ? slot : slot + 1);
  }

  /** The key has passed its probation. */
  void protect(long position) {
    update(position, slot -> slot | PROTECTED);
  }

  /** The key pays half its uses for another lap of the main queue. */
  void halve(long position) {
    update(position, slot -> (slot & MAX_USES) / 2 | PROTECTED);
  }

  /** Takes back a key's only use. */
  void dropSingleUse(long position) {
    update(position, slot -> (slot & MAX_USES) == 1 ? slot - 1 : slot);
  }

  void reset(long position, boolean isProtected) {
    update(position, slot -> isProtected ? PROTECTED : 0);
  }

  private int slot(long position) {
    return (int) (words.get(wordOf(position)) >>> shiftOf(position) & SLOT_MASK);
  }

  /** Writes only if the slot changes, so that the readers of a hot key share its cache line. */
  private void update(long position, IntUnaryOperator change) {
    int index = wordOf(position);
    int shift = shiftOf(position);
    long word;
    long flipped;
    do {
      word = words.get(index);
      int slot = (int) (word >>> shift & SLOT_MASK);
      flipped = (long) (slot ^ change.applyAsInt(slot)) << shift;
    } while (flipped != 0 && !words.compareAndSet(index, word, word ^ flipped));
  }

  private int wordOf(long position) {
    return Math.floorMod(Math.floorDiv(position, SLOTS_PER_WORD), words.length());
  }

  private static int shiftOf(long position) {
    return Math.floorMod(position, SLOTS_PER_WORD) * SLOT_BITS;
  }
}
