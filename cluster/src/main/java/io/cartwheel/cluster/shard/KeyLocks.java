package io.cartwheel.cluster.shard;

import io.cartwheel.cluster.collection.SharedSnapshot;
import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.Attempt;
import io.cartwheel.cluster.message.BulkReadMessages;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The keys of one shard that transactions have locked at this node, and who waits for them. In
 * memory; transactions also store those of strict keys. On the shard's loop, except where noted.
 *
 * <p>Waiting is a long poll: nobody waits here for longer than a moment. A request that is still
 * locked out then goes back to its origin, which knows that the node is alive, and asks again. So
 * no other timeout on the way has to know about locks.
 */
public final class KeyLocks {
  /** The rank of a read or a write; they go before the transactions that wait. */
  public static final long FIRST = Long.MIN_VALUE;

  /** The lock of one key. */
  public static final class Lock {
    private final Attempt holder;
    private final long sinceNanos;
    private final Set<Waiter> waiters = new LinkedHashSet<>(2);
    private boolean isPartlyMerged;
    private boolean isBlocked;
    private StoredRow.@Nullable Mint passingMint;
    private volatile boolean isRestored;
    private volatile @Nullable SharedSnapshot snapshot;

    private Lock(Attempt holder, long sinceNanos) {
      this.holder = holder;
      this.sinceNanos = sinceNanos;
    }

    public Attempt holder() {
      return holder;
    }

    /** An earlier process has set it, so it may be of any age. */
    public void onRestored() {
      isRestored = true;
    }

    /** Whether its executor is missing and no timeout ends it, so that it may last for long. */
    public boolean isBlocked() {
      return isBlocked;
    }

    public void setBlocked(boolean now) {
      isBlocked = now;
    }

    /**
     * Stamps writes that pass this lock. The row's own actor may be lent to the holder, so they get
     * another, which only this lock remembers.
     */
    public StoredRow stampBeside(StoredRow own, UnaryOperator<StoredRow> writes) {
      boolean isLatest =
          passingMint != null
              && own.row().context().counterOf(passingMint.actor()) == passingMint.counter();
      StoredRow before = new StoredRow(own.row(), isLatest ? passingMint : null);
      StoredRow after = writes.apply(before);
      passingMint = after.mint();
      return after == before ? own : new StoredRow(after.row(), own.mint());
    }

    /** Lets a holder that runs on this node read its snapshot without messages. */
    public void share(SharedSnapshot taken) {
      snapshot = taken;
    }

    /** From any thread; null if none was shared. */
    public @Nullable SharedSnapshot snapshot() {
      return snapshot;
    }

    /** Some of the holder's rows are here, and others are not. */
    public void onPartlyMerged() {
      isPartlyMerged = true;
    }

    public boolean isPartlyMerged() {
      return isPartlyMerged;
    }
  }

  private static final class Waiter {
    private final long rank;
    private final Runnable onUnlocked;
    private EventLoop.@Nullable Timer timer;

    Waiter(long rank, Runnable onUnlocked) {
      this.rank = rank;
      this.onUnlocked = onUnlocked;
    }
  }

  private final EventLoop loop;
  private final Clock clock;

  /** When a lock last ended, by the hash of its key. A restart may have ended any. */
  private final long[] unlockedNanos = new long[1 << 13];

  /** Changed under this object's monitor, which only other threads need for reading. */
  private final Map<EntryId, Lock> locks = new LinkedHashMap<>();

  /** Spares requests the look-up while there is no transaction. */
  private volatile boolean isEmpty = true;

  KeyLocks(EventLoop loop, Clock clock) {
    this.loop = loop;
    this.clock = clock;
    Arrays.fill(unlockedNanos, clock.monotonicNanos());
  }

  /** From any thread. */
  public boolean isEmpty() {
    return isEmpty;
  }

  /** The key's lock, or null. */
  public @Nullable Lock get(EntryId key) {
    return isEmpty ? null : locks.get(key);
  }

  /** The first of these keys that is locked, or null. */
  public @Nullable EntryId firstLocked(List<? extends EntryId> keys) {
    for (int k = 0; !isEmpty && k < keys.size(); k++) {
      if (locks.containsKey(keys.get(k))) {
        return keys.get(k);
      }
    }
    return null;
  }

  /** From any thread. */
  public boolean isLocked(EntryId key) {
    return getShared(key) != null;
  }

  /** As {@link #get}, from any thread. */
  public @Nullable Lock getShared(EntryId key) {
    if (isEmpty) {
      return null;
    }
    synchronized (this) {
      return locks.get(key);
    }
  }

  /** Whether no lock of the key has ended for {@link BulkReadMessages#UNCHANGED_MILLIS}. */
  public boolean isLongUnlocked(Key key) {
    return clock.monotonicNanos() - unlockedNanos[placeOf(key)]
        > TimeUnit.MILLISECONDS.toNanos(BulkReadMessages.UNCHANGED_MILLIS);
  }

  private int placeOf(Key key) {
    return (int) key.hash() & (unlockedNanos.length - 1);
  }

  /** Whether this node's rows of the key show a part of a transaction. */
  public boolean isPartlyMerged(EntryId key) {
    Lock lock = get(key);
    return lock != null && lock.isPartlyMerged;
  }

  /** The partitions with a lock that is at least so old; from any thread. */
  public synchronized BitSet partitionsLockedFor(long nanos, int partitions) {
    BitSet found = new BitSet();
    long now = clock.monotonicNanos();
    locks.forEach((key, lock) -> {
      if (lock.isRestored || now - lock.sinceNanos >= nanos) {
        found.set(key.partition(partitions));
      }
    });
    return found;
  }

  /** Locks a key that is not locked. */
  public synchronized Lock lock(Key key, Attempt holder) {
    Lock lock = new Lock(holder, clock.monotonicNanos());
    if (locks.putIfAbsent(key, lock) != null) {
      throw new IllegalStateException(key + " is locked twice");
    }
    isEmpty = false;
    return lock;
  }

  /** Unlocks all these keys, and then resumes those who wait for them, in order of their ranks. */
  public void unlock(List<Key> keys) {
    List<Waiter> waiters = new ArrayList<>(0);
    long now = clock.monotonicNanos();
    synchronized (this) {
      for (Key key : keys) {
        unlockedNanos[placeOf(key)] = now;
        waiters.addAll(Objects.requireNonNull(locks.remove(key)).waiters);
      }
      isEmpty = locks.isEmpty();
    }
    waiters.sort(Comparator.comparingLong(waiter -> waiter.rank));
    for (Waiter waiter : waiters) {
      Objects.requireNonNull(waiter.timer).cancel();
      waiter.onUnlocked.run();
    }
  }

  /**
   * Waits for the end of a key's present lock, and runs one of the two tasks.
   *
   * @param rank {@link #FIRST}, or the age of an attempt that wants the lock
   */
  public void await(
      EntryId key, long rank, long maxMillis, Runnable onUnlocked, Runnable onTimeout) {
    Lock lock = Objects.requireNonNull(get(key));
    Waiter waiter = new Waiter(rank, onUnlocked);
    lock.waiters.add(waiter);
    waiter.timer =
        loop.schedule(
            maxMillis,
            () -> {
              lock.waiters.remove(waiter);
              onTimeout.run();
            });
  }
}
