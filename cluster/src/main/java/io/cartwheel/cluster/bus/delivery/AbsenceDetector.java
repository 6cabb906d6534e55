package io.cartwheel.cluster.bus.delivery;

import io.cartwheel.cluster.bus.route.RouteMonitor;
import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.ring.NodeName;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Tells a gateway that it has returned from a long absence. The members may not report its gap
 * then: they may have restarted.
 *
 * <p>Only the wall clock counts a suspension of the machine, and it cannot tell one from a step.
 * But a gateway's links end with its leases, so an absence also needs all links to be new. For one
 * thread.
 */
@NullMarked
final class AbsenceDetector {
  private static final long MAX_ABSENCE_MILLIS = RouteMonitor.FORGET_MILLIS * 2 / 3;

  /** A gateway that wakes has noticed its dead links by then. */
  private static final long SUSPICION_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Clock clock;

  /** The members that have been found since the suspicion began. */
  private final Set<NodeName> found = new TreeSet<>();

  // When a member was last reachable.
  private long contactMillis;
  private long contactNanos;

  private boolean isSuspected;
  private long suspectedNanos;

  AbsenceDetector(Clock clock) {
    this.clock = clock;
  }

  /** Earlier absences do not count. */
  void reset() {
    isSuspected = false;
    noteContact();
  }

  private void noteContact() {
    contactMillis = clock.wallMillis();
    contactNanos = clock.monotonicNanos();
  }

  /**
   * To be called about every second, and for each new link. Returns true once for each absence.
   *
   * @param justFound the members whose links or routes are new
   */
  boolean hasReturned(Set<NodeName> reachable, Set<NodeName> justFound) {
    if (reachable.isEmpty()) {
      return false;
    }
    long nowNanos = clock.monotonicNanos();
    long absentMillis =
        Math.max(
            clock.wallMillis() - contactMillis,
            TimeUnit.NANOSECONDS.toMillis(nowNanos - contactNanos));
    noteContact();
    if (absentMillis > MAX_ABSENCE_MILLIS) {
      isSuspected = true;
      suspectedNanos = nowNanos;
      found.clear();
    }
    if (!isSuspected) {
      return false;
    }
    found.addAll(justFound);
    boolean areAllNew = found.containsAll(reachable);
    isSuspected = !areAllNew && nowNanos - suspectedNanos < SUSPICION_NANOS;
    return areAllNew;
  }
}
