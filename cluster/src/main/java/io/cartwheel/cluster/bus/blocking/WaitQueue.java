package io.cartwheel.cluster.bus.blocking;

import io.cartwheel.cluster.collection.BlockingQueues.Line;
import io.cartwheel.cluster.collection.BlockingQueues.Place;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.version.RequestId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The places that wait in one line of a key, and the state of their calls. On the shard's loop
 * only.
 */
@NullMarked
final class WaitQueue {
  final Line line;

  /** Few: about one for each node. */
  final List<Entry> entries = new ArrayList<>(1);

  /** Whether there may be something that nobody has looked at. */
  boolean isStirred;

  /** The latest request that came for this line. It has said what its own write leaves. */
  @Nullable RequestId visitor;

  /** The place that has been called and has not come, and the timer that gives up on it. */
  @Nullable Place called;

  EventLoop.@Nullable Timer patience;

  /** Runs from the first correction of a rank until some client has its turn. */
  EventLoop.@Nullable Timer correcting;

  /** Whether that timer has run out, so that the next called client is served. */
  boolean isOverdue;

  /** Nobody is called while one is under way. */
  @Nullable Wave wave;

  /** Stirs the line when its key expires, which changes no row until much later. */
  EventLoop.@Nullable Timer expiry;

  WaitQueue(Line line) {
    this.line = line;
  }

  long clients() {
    return entries.stream().mapToLong(entry -> entry.clients).sum();
  }

  void cancelExpiry() {
    if (expiry != null) {
      expiry.cancel();
      expiry = null;
    }
  }

  void endCorrections() {
    if (correcting != null) {
      correcting.cancel();
      correcting = null;
    }
    isOverdue = false;
  }

  void endCallOf(Place place) {
    if (place.equals(called)) {
      Objects.requireNonNull(patience).cancel();
      called = null;
    }
  }

  /** One place in the queue. */
  static final class Entry {
    final Place place;
    final WaitQueue queue;
    long rankMicros = Long.MAX_VALUE;
    int clients;

    /** How many sweeps there had been when it came last. */
    long sweeps;

    /** The same for the sweeps of other coordinators' keys. */
    long foreignSweeps;

    Entry(Place place, WaitQueue queue) {
      this.place = place;
      this.queue = queue;
    }
  }
}
