package io.cartwheel.cluster.kit;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Checks the acknowledged operations on one lease, which clients take under unique names, renew and
 * read, but never release. Each operation takes effect at one instant between its call and its
 * reply. The rules hold whatever unacknowledged operations have done. Safe for use by all threads.
 */
public final class LeaseHistory {
  public enum Kind {
    /** The client has got the lease. */
    GRANT,
    /** The time to live of the holder, if any, has begun again. */
    RENEWAL,
    /** Nothing has changed. */
    READ
  }

  /**
   * @param holder after the operation; null if the lease was free
   */
  public record Event(Kind kind, @Nullable String holder, long beganNanos, long endedNanos) {
    boolean precedes(Event other) {
      return endedNanos < other.beganNanos;
    }
  }

  private final long heldNanos;
  private final boolean areClocksEqual;
  private final List<Event> events = new ArrayList<>();

  /**
   * @param skewMillis by how much the nodes' clocks may differ
   */
  public LeaseHistory(long ttlMillis, long skewMillis) {
    // Expiry is stored in whole milliseconds.
    this.heldNanos = TimeUnit.MILLISECONDS.toNanos(ttlMillis - skewMillis - 1);
    this.areClocksEqual = skewMillis == 0;
  }

  public synchronized void add(Event event) {
    events.add(event);
  }

  /** In the order of their replies. */
  public synchronized List<Event> grants() {
    return events.stream()
        .filter(event -> event.kind == Kind.GRANT)
        .sorted(Comparator.comparingLong(Event::endedNanos))
        .toList();
  }

  /** What no single server with a correct clock could have answered. */
  public synchronized List<String> violations() {
    List<String> found = new ArrayList<>();
    List<Event> grants = grants();
    for (Event grant : grants) {
      checkGrantsFrom(grant, grants, found);
      checkTenure(grant, found);
    }
    return found;
  }

  /**
   * N grants take N - 1 times the time to live. Pairs are not enough: any two calls that have
   * waited for longer than the time to live could both be right.
   */
  private void checkGrantsFrom(Event first, List<Event> grants, List<String> found) {
    int count = 0;
    for (Event last : grants) {
      if (last.beganNanos >= first.beganNanos
          && count++ * heldNanos > last.endedNanos - first.beganNanos) {
        found.add("too many holders: " + count + " from " + first + " to " + last);
        return;
      }
    }
  }

  /** A holder keeps the lease for its time to live, and never gets it back once it has lost it. */
  private void checkTenure(Event grant, List<String> found) {
    String holder = String.valueOf(grant.holder);
    List<Event> held = events.stream().filter(event -> holder.equals(event.holder)).toList();
    Event first = held.stream().min(Comparator.comparingLong(Event::endedNanos)).orElseThrow();
    Event lost =
        events.stream()
            .filter(event -> !holder.equals(event.holder) && first.precedes(event))
            .min(Comparator.comparingLong(Event::endedNanos))
            .orElse(null);
    for (int i = 0; lost != null && i < held.size(); i++) {
      Event seen = held.get(i);
      // With skew, a node whose clock is behind may renew what another has shown as expired.
      boolean isRenewedInTime = areClocksEqual || seen.precedes(lost);
      if (seen.kind != Kind.READ
          && isRenewedInTime
          && lost.endedNanos < seen.beganNanos + heldNanos) {
        found.add("expired early: " + lost + " despite " + seen);
        return;
      } else if (areClocksEqual && lost.precedes(seen)) {
        found.add("alive again: " + seen + " after " + lost);
        return;
      }
    }
  }
}
