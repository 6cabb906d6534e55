package io.cartwheel.resp.command.session;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.cartwheel.cluster.ring.Key;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a connection's WATCH reserves its keys. Between WATCH and EXEC lie several round
 * trips, so a busy key has nearly always changed, and a retry fares no better. A transaction is
 * recognized by its first watched key, because a pooled connection runs others in between. On the
 * connection's loop.
 */
@NullMarked
final class WatchRetries {
  /** After so many failures without a success, a transaction counts as starving. */
  private static final int FAILURES = 3;

  /** So many WATCHes after a failure reserve. The next one finds out if the writers have gone. */
  private static final int RESERVATIONS = 16;

  /** A reservation may last so many times as long as the attempt that has failed. */
  private static final int HOLD_FACTOR = 2;

  /** The hash of a key, so that an idle connection keeps no name. */
  private @Nullable Integer lastFailed;

  private int failures;
  private int reservationsLeft;
  private long holdMillis;

  boolean isStarving(Key first) {
    return reservationsLeft > 0 && hasFailedLast(first);
  }

  /** Counts a reservation, and returns how long it may last. */
  long takeHoldMillis() {
    reservationsLeft--;
    return holdMillis;
  }

  /**
   * @param attemptNanos from WATCH to the end of EXEC
   */
  void onFailed(Key first, long attemptNanos) {
    lastFailed = first.hashCode();
    failures = Math.min(FAILURES, failures + 1);
    reservationsLeft = failures == FAILURES ? RESERVATIONS : 0;
    holdMillis = 1 + NANOSECONDS.toMillis(HOLD_FACTOR * attemptNanos);
  }

  /** A transaction has succeeded without a reservation. */
  void onSucceeded(Key first) {
    if (hasFailedLast(first)) {
      lastFailed = null;
      failures = 0;
    }
  }

  private boolean hasFailedLast(Key first) {
    return lastFailed != null && lastFailed == first.hashCode();
  }
}
