package io.cartwheel.resp.server;

import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.resp.server.control.NodeServices;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Moves the clients of a node that is about to stop, while it can still answer them. It blocks, so
 * it must not run on a loop.
 */
final class ClientHandover {
  /** A drain takes longer only if a peer is silent. */
  private static final long DRAIN_MILLIS = 700;

  /** For clients that follow {@code +switch-master}, and would report a close as an error. */
  private static final long NOTICE_MILLIS = 200;

  /** Until then, counted from the beginning, a cluster client's next command gets a redirect. */
  private static final long TOTAL_MILLIS = 1_500;

  private final NodeServices services;
  private final SessionRegistry registry;

  ClientHandover(NodeServices services, SessionRegistry registry) {
    this.services = services;
    this.registry = registry;
  }

  /**
   * @param closePlainPorts keeps the clients of a load balancer from being led back here
   */
  void run(Runnable closePlainPorts) throws InterruptedException {

    if (applications().isEmpty() || !hasSuccessor()) {
      return;
    }
    long begunNanos = services.clock().monotonicNanos();
    registry.unpause();
    // After the drain, no other node's slot map or Sentinel names this one.
    CountDownLatch drained = new CountDownLatch(1);
    services.ring().admin().drain().drain(drained::countDown);
    var _ = drained.await(DRAIN_MILLIS, TimeUnit.MILLISECONDS);
    services.shedding().onStopping();
    closePlainPorts.run();
    awaitClosed(applications(), NOTICE_MILLIS);
    registry.all().forEach(session -> session.loop().execute(session.shedding()::onStopping));
    long tookMillis = TimeUnit.NANOSECONDS.toMillis(services.clock().monotonicNanos() - begunNanos);
    awaitClosed(applications(), TOTAL_MILLIS - tookMillis);
  }

  /**
   * For clients that come back to the same port, as those of a gateway do: closes each connection
   * in a gap between its commands. Does not block.
   */
  List<Session> dismissAll() {
    registry.unpause();
    List<Session> open = registry.all();
    open.forEach(session -> session.loop().execute(session.shedding()::dismissWhenQuiet));
    return open;
  }

  /** As {@link #dismissAll}, and waits a moment for that. */
  void dismissAllAndWait() throws InterruptedException {
    awaitClosed(dismissAll(), NOTICE_MILLIS);
  }

  private List<Session> applications() {
    return registry.all().stream().filter(session -> session.shedding().usesData()).toList();
  }

  private boolean hasSuccessor() {
    RingView ring = services.ring();
    return ring.isMember()
        && ring.members().stream()
            .filter(RingView.Peer::reachable)
            .map(peer -> peer.member().name())
            .anyMatch(name -> !name.equals(ring.self()) && !ring.admin().drain().isDrained(name));
  }

  /** Returns whether all have closed in time. */
  static boolean awaitClosed(List<Session> sessions, long millis) throws InterruptedException {
    CountDownLatch left = new CountDownLatch(sessions.size());
    sessions.forEach(session -> session.onceClosed(left::countDown));
    return left.await(millis, TimeUnit.MILLISECONDS);
  }
}
