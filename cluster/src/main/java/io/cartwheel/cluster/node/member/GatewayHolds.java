package io.cartwheel.cluster.node.member;

import io.cartwheel.cluster.coordinate.WriteHold;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.membership.lease.GrantedLeases;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.node.ControlPlane;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.shard.Sender;
import io.cartwheel.cluster.version.HybridClock;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Extends a backup's {@link WriteHold} from a member to its gateways, which the backup tool cannot
 * reach. On the control loop, unless a method says otherwise.
 */
@NullMarked
final class GatewayHolds {
  private static final int REPEAT_MILLIS = 50;

  /** A member's request to all its gateways. */
  private static final class Request {
    private final long id;
    private final int millis;
    private final Set<NodeName> confirmed = new TreeSet<>();
    private volatile boolean isMet;

    Request(long id, int millis) {
      this.id = id;
      this.millis = millis;
    }
  }

  private final EventLoop loop;
  private final HybridClock clock;
  private final GrantedLeases leases;

  private final Sender sender;

  private @Nullable Request current;

  GatewayHolds(ControlPlane control, Sender sender) {
    this.loop = control.ports.control();
    this.clock = control.clock;
    this.leases = control.membership.leases().granted();

    this.sender = sender;
  }

  /** Why a hold would only stall the other clients, and then fail; from any thread. */
  Optional<String> obstacle() {
    return leases
        .silentHolder()
        .map(gateway -> "gateway " + gateway + " is silent, and its lease has yet to end");
  }

  /**
   * Returns what tells whether all gateways hold their writes or have lost their leases; from any
   * thread.
   */
  BooleanSupplier hold(int millis) {
    Request request = new Request(clock.tick(), millis);
    loop.execute(() -> {
      current = request;
      leases.suspendGrants(true);
      ask(request);
    });
    return () -> request.isMet;
  }

  /** This method is thread-safe. */
  void release() {
    loop.execute(() -> {
      Request ended = current;
      current = null;
      leases.suspendGrants(false);
      if (ended != null) {
        leases
            .holders()
            .forEach(gateway -> send(gateway.name(), new Control.HoldWrites(ended.id, 0)));
      }
    });
  }

  private void ask(Request request) {
    if (request != current) {
      return;
    }
    List<NodeName> awaited = awaitedBy(request);
    request.isMet = awaited.isEmpty();
    for (NodeName gateway : awaited) {
      send(gateway, new Control.HoldWrites(request.id, request.millis));
    }
    if (!request.isMet) {
      loop.schedule(REPEAT_MILLIS, () -> ask(request));
    }
  }

  private List<NodeName> awaitedBy(Request request) {
    return leases.holders().stream()
        .map(Member::name)
        .filter(gateway -> !request.confirmed.contains(gateway))
        .toList();
  }

  void onMessage(NodeName from, Control.OfBackup message) {
    if (message instanceof Control.WritesHeld held
        && current != null
        && current.id == held.hold()) {
      current.confirmed.add(from);
      current.isMet = awaitedBy(current).isEmpty();
    }
  }

  /** A lost request is repeated, and a timer stands in for a lost release. */
  private void send(NodeName peer, Control message) {
    var _ = sender.send(Share.CONTROL, peer, message);
  }
}
