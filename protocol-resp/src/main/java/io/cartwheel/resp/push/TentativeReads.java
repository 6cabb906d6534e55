package io.cartwheel.resp.push;

import io.cartwheel.cluster.ring.Key;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Tracks the keys that a call may read, when only its end shows which it does: the call runs a
 * script, or blocks. The connection hears nothing of these keys meanwhile. In the end it takes over
 * those that were read, and gets an invalidation for each of them that has changed or was missed.
 * Safe for use by all threads.
 */
public final class TentativeReads {
  private final PushRouter router;
  private final Tracker tracker;
  private final Reader reader;
  private final TrackingMode mode;
  private final boolean holdsPushes;

  private final Set<Key> tentative = new LinkedHashSet<>();

  /** Keys that were tracked before the call began to run. */
  private final Set<Key> early = new HashSet<>();

  /** Keys whose next change the connection hears of anyway, after the call's reply. */
  private final Set<Key> watched = new HashSet<>();

  /**
   * On the connection's loop, and only while its tracking is on.
   *
   * @param holdsPushes whether all invalidations wait for the call's reply
   */
  public TentativeReads(Tracker tracker, boolean holdsPushes) {
    this.router = tracker.router();
    this.tracker = tracker;
    this.reader = tracker.newTentativeReader();
    this.mode = Objects.requireNonNull(tracker.mode());
    this.holdsPushes = holdsPushes;
  }

  /**
   * Tracks a key before the call begins to run.
   *
   * @param done run on any loop when the key may be read
   */
  public void track(Key key, Runnable done) {
    synchronized (this) {
      early.add(key);
    }
    trackSince(key, PushRouter.NOW, done);
  }

  /** Whether a key that the call has read still needs {@link #trackSince}. */
  public synchronized boolean lacks(Key key) {
    return mode.covers(key) && !early.contains(key);
  }

  /**
   * Tracks a key that has been read already. Afterwards the caller must validate that read.
   *
   * @param readMillis the instant of the read
   */
  public void trackSince(Key key, long readMillis, Runnable done) {
    if (!mode.covers(key)) {
      done.run();
      return;
    }
    boolean isWatched = holdsPushes && tracker.watches(key);
    synchronized (this) {
      (isWatched ? watched : tentative).add(key);
    }
    if (isWatched) {
      tracker.trackSince(key, readMillis, done);
    } else {
      router.track(reader, key, readMillis, done);
    }
  }

  /** The call has read these keys, and its reply precedes all further pushes. */
  public void settle(List<Key> read) {
    List<Key> stale = new ArrayList<>(0);
    synchronized (this) {
      for (Key key : read) {
        boolean isUnchanged =
            tentative.remove(key) && router.trackers().settle(reader, key, !mode.isBroadcast());
        if (!isUnchanged && !watched.contains(key) && mode.covers(key)) {
          stale.add(key);
        }
      }
      tentative.forEach(unread -> router.trackers().settle(reader, unread, false));
      tentative.clear();
    }
    tracker.invalidate(stale);
  }
}
