package io.cartwheel.cluster.coordinate;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.time.ClockSettings;
import io.cartwheel.cluster.time.MemberClocks;
import io.cartwheel.cluster.version.ExpiryClock;
import io.cartwheel.cluster.version.TimeSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Holds clients' requests until the node has the time from its peers. A write that a wrong clock
 * has stamped would beat later ones, even if it has failed. The front end's admission limits bound
 * the number of held requests. Safe for use by all threads.
 */
public final class TimeHold {
  private static final long POLL_MILLIS = 2;

  private record Held(int quorum, long sinceNanos, Runnable resubmit, Consumer<Failure> fail) {}

  private final ExpiryClock clock;
  private final MemberClocks clocks;
  private final EventLoop control;
  private final long timeoutMillis;

  /** On the control loop. */
  private final List<Held> held = new ArrayList<>();

  private volatile boolean mayUseOwnClock;

  /**
   * @param timeoutMillis after which a request that needs a peer fails
   */
  public TimeHold(ExpiryClock clock, MemberClocks clocks, EventLoop control, long timeoutMillis) {
    this.clock = clock;
    this.clocks = clocks;
    this.control = control;
    this.timeoutMillis = timeoutMillis;
  }

  /** The node begins to dial its peers; on the control loop. */
  public void start() {
    control.schedule(ClockSettings.PATIENCE_MILLIS, () -> mayUseOwnClock = true);
  }

  /** Whether every request may begin. */
  boolean isOpen() {
    return clock.source().isShared();
  }

  /** Whether the node has no time yet, and still waits for its peers to tell it. */
  boolean isAsking() {
    return !mayUseOwnClock && clock.source() == TimeSource.NONE;
  }

  /** Holds a walk over the keys, which would skip those that a wrong clock takes for expired. */
  boolean holdsWalk(Runnable resubmit) {
    boolean isHeld = isAsking();
    if (isHeld) {
      control.execute(() -> control.schedule(POLL_MILLIS, resubmit));
    }
    return isHeld;
  }

  /**
   * Returns false if the request may begin. Otherwise it is resubmitted or failed later.
   *
   * @param quorum how many replicas it needs
   */
  boolean holds(int quorum, Runnable resubmit, Consumer<Failure> fail) {
    if (mayBegin(quorum)) {
      return false;
    }
    Held request = new Held(quorum, clock.monotonicNanos(), resubmit, fail);
    control.execute(() -> add(request));
    return true;
  }

  private boolean mayBegin(int quorum) {
    return isOpen() || (quorum == 1 && clock.source() == TimeSource.OWN_CLOCK);
  }

  private void add(Held request) {
    if (held.isEmpty()) {
      control.schedule(POLL_MILLIS, this::poll);
    }
    held.add(request);
  }

  private void poll() {
    List<Held> waiting = List.copyOf(held);
    held.clear();
    for (Held request : waiting) {
      long waitedMillis =
          TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos() - request.sinceNanos);
      if (request.quorum == 1 && mayUseOwnClock && clock.source() == TimeSource.NONE) {
        clocks.useOwnClock();
      }
      if (mayBegin(request.quorum)) {
        request.resubmit.run();
      } else if (request.quorum > 1 && waitedMillis >= timeoutMillis) {
        request.fail.accept(new Failure.NoQuorum(1, request.quorum, waitedMillis, false));
      } else {
        add(request);
      }
    }
  }
}
