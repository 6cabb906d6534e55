package io.cartwheel.cluster.inspect;

import java.util.concurrent.atomic.AtomicIntegerArray;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * When this node's clients have last used each key, in a table of fixed size. Keys whose hashes
 * collide share an entry, so a key can seem more recently used than it is, but never less. Safe for
 * use by all threads.
 */
@NullMarked
final class AccessTimes {
  private static final int MAX_ENTRIES = 1 << 26;

  private final IdleClock clock;
  private final int entries;

  /** Allocated at the first use, because some nodes never have clients. */
  private volatile @Nullable AtomicIntegerArray ticks;

  /** Any key may have been used up to this tick. */
  private volatile int floorTick;

  AccessTimes(IdleClock clock, long maxBytes) {
    this.clock = clock;
    this.entries = (int) Math.max(1, Math.min(MAX_ENTRIES, maxBytes / Integer.BYTES));
  }

  void touch(long keyHash) {
    AtomicIntegerArray table = ticks;
    if (table == null) {
      table = allocate();
    }
    int index = indexOf(keyHash);
    int now = clock.nowTick();
    // A hot key is written once per tick, so the loops do not compete for its cache line.
    if (table.get(index) < now) {
      table.accumulateAndGet(index, now, Math::max);
    }
  }

  /** Counts all keys as used, because another node's record of uses is lost. */
  synchronized void touchAll() {
    floorTick = clock.nowTick();
  }

  /** The time since the start or the latest {@link #touchAll}, which no idle time exceeds. */
  long coveredMillis() {
    return Math.max(0, clock.nowTick() - floorTick) * IdleClock.TICK_MILLIS;
  }

  long idleMillis(long keyHash) {
    // The clock comes first: a pause after reading the entry would hide the uses during the pause.
    int now = clock.nowTick();
    AtomicIntegerArray table = ticks;
    int used = Math.max(floorTick, table == null ? 0 : table.get(indexOf(keyHash)));
    return Math.max(0, now - used) * IdleClock.TICK_MILLIS;
  }

  private synchronized AtomicIntegerArray allocate() {
    if (ticks == null) {
      ticks = new AtomicIntegerArray(entries);
    }
    return ticks;
  }

  /** Uses the low bits, because the high bits are the hash slot. */
  private int indexOf(long keyHash) {
    return (int) ((Integer.toUnsignedLong((int) keyHash) * entries) >>> Integer.SIZE);
  }
}
