package io.cartwheel.resp.command.session;

import io.cartwheel.cluster.request.Caller;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Reservation;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Reading;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** The keys that a connection watches, and what was there when it began to. */
public final class WatchedKeys {
  /** What a key and its versions take besides its bytes. */
  private static final long KEY_OVERHEAD_BYTES = 320;

  private final Set<Key> keys = new LinkedHashSet<>();
  private final Map<Key, KeyVersion> seen = new ConcurrentHashMap<>();

  private long sizeBytes;

  /** The reads by WATCH that have not succeeded, whether they are under way or have failed. */
  private final AtomicInteger unread = new AtomicInteger();

  /** Whether there was no room for some key, or a read has shown another version of one. */
  private volatile boolean isSpoilt;

  private final WatchRetries retries;

  /** When the first WATCH began to read. */
  private final AtomicLong begunNanos = new AtomicLong(Long.MAX_VALUE);

  private @Nullable Reservation reservation;
  private boolean isReleased;

  /**
   * @param retries of the connection
   */
  WatchedKeys(WatchRetries retries) {
    this.retries = retries;
  }

  /**
   * These are about to be read. On the connection's loop.
   *
   * @return false if there is no memory for them; none is added then
   */
  boolean expect(List<Key> more, LongPredicate reserveState) {
    long newBytes = 0;
    for (Key key : more) {
      newBytes += keys.contains(key) ? 0 : sizeOf(key);
    }
    if (!reserveState.test(newBytes)) {
      isSpoilt = true;
      return false;
    }
    for (Key key : more) {
      sizeBytes += keys.add(key) ? sizeOf(key) : 0;
    }
    unread.addAndGet(more.size());
    return true;
  }

  private static long sizeOf(Key key) {
    return KEY_OVERHEAD_BYTES + key.bytes().length;
  }

  /** About how many bytes they take. On the connection's loop. */
  public long sizeBytes() {
    return sizeBytes;
  }

  /**
   * Whether WATCH should {@link #reserve} its keys before it reads them. On the connection's loop.
   */
  public boolean wantsReservation() {
    return !isReleased && (reservation != null || retries.isStarving(first()));
  }

  /**
   * Holds other clients' writes of these keys off until EXEC, if that comes soon. On the
   * connection's loop.
   *
   * @param then run on any thread
   */
  public void reserve(Coordinator cluster, Caller caller, List<Key> more, Runnable then) {
    if (reservation == null) {
      reservation = cluster.reserve(caller, retries.takeHoldMillis());
    }
    reservation.add(more, then);
  }

  /** The keys are no longer watched. On the connection's loop. */
  public void release() {
    isReleased = true;
    if (reservation != null) {
      reservation.release();
    }
  }

  /** A WATCH begins to read. From any thread. */
  public void onReading(long nowNanos) {
    begunNanos.accumulateAndGet(nowNanos, Math::min);
  }

  /** EXEC has compared the keys; only the first call counts. On the connection's loop. */
  public void onCompared(boolean areUnchanged, long nowNanos) {
    if (isReleased || begunNanos.get() > nowNanos) {
      return;
    }
    release();
    if (!areUnchanged) {
      retries.onFailed(first(), nowNanos - begunNanos.get());
    } else if (reservation == null) {
      retries.onSucceeded(first());
    }
  }

  private Key first() {
    return keys.iterator().next();
  }

  /** WATCH has read a key; only the first time counts. From any thread. */
  public void onWatched(Key key, Reading reading) {
    if (seen.putIfAbsent(key, KeyVersion.of(reading)) != null) {
      onRead(key, reading);
    }
    unread.decrementAndGet();
  }

  /**
   * Another command of the connection has read a key. From any thread.
   *
   * <p>While a write has reached only one replica, WATCH can see it and a later read can miss it,
   * or the other way round. EXEC may then find the watched version, although the client has
   * computed its writes from another.
   */
  public void onRead(Key key, Reading reading) {
    KeyVersion watched = seen.get(key);
    if (watched != null && !watched.matches(reading)) {
      isSpoilt = true;
    }
  }

  /** All of them, in their order. On the connection's loop. */
  public Set<Key> keys() {
    return keys;
  }

  /**
   * False if a key has changed, or could not be watched. A later WATCH of that key does not help:
   * the client may have read an older version in between. On the connection's loop.
   */
  public boolean mayBeUnchanged() {
    return !isSpoilt && unread.get() == 0;
  }

  /** What WATCH has seen of one of the {@link #keys}; only if they {@link #mayBeUnchanged}. */
  public KeyVersion versionOf(Key key) {
    return Objects.requireNonNull(seen.get(key));
  }
}
