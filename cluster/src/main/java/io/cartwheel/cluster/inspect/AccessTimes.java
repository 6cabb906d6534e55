package io.cartwheel.cluster.inspect;

import io.cartwheel.cluster.environment.Clock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * When this node's clients have last used each key, in a table of fixed size. Keys whose hashes
 * collide share an entry, so a key can seem more recently used than it is, but never less. Only the
 * monotonic clock counts. Safe for use by all threads.
 */
@NullMarked
final class AccessTimes {
  /** An int of such ticks lasts for 17 years. */
  private static final long TICK_MILLIS = 250;

  private static final int MAX_ENTRIES = 1 << 26;

  private final Clock clock;
  private final long startNanos;
  private final int entries;

  /** Allocated at the first use, because some nodes never have clients. */
  private volatile @Nullable AtomicIntegerArray ticks;

  /** Any key may have been used up to this tick. */
  private volatile int floorTick;

  AccessTimes(Clock clock, long maxBytes) {
    this.clock = clock;
    this.startNanos = clock.monotonicNanos();
    this.entries = (int) Math.max(1, Math.min(MAX_ENTRIES, maxBytes / Integer.BYTES));
  }

  void touch(long keyHash) {
    AtomicIntegerArray table = ticks;
    if (table == null) {
      table = allocate();
    }
    int index = indexOf(keyHash);
    int now = nowTick();
    // A hot key is written once per tick, so the loops do not compete for its cache line.
    if (table.get(index) < now) {
      table.accumulateAndGet(index, now, Math::max);
    }
  }

  /** Counts all keys as used, because another node's record of uses is lost. */
  synchronized void touchAll() {
    floorTick = nowTick();
  }

  /** The time since the start or the latest {@link #touchAll}, which no idle time exceeds. */
  long coveredMillis() {
    return Math.max(0, nowTick() - floorTick) * TICK_MILLIS;
  }

  long idleMillis(long keyHash) {
    // The clock comes first: a pause after reading the entry would hide the uses during the pause.
    int now = nowTick();
    AtomicIntegerArray table = ticks;
    int used = Math.max(floorTick, table == null ? 0 : table.get(indexOf(keyHash)));
    return Math.max(0, now - used) * TICK_MILLIS;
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

  private int nowTick() {
    return (int) (TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos() - startNanos) / TICK_MILLIS);
  }
}
