package io.cartwheel.cluster.membership.lease;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.membership.gossip.ClusterBootstrap;
import io.cartwheel.cluster.ring.ClusterIdentity;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.PartitionTable;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Has a gateway restart when another cluster has taken the place of its own. Nothing that it holds
 * is valid there: not the ring, the users and the scripts, nor its clients' watches and caches.
 *
 * <p>A copy can also run beside the original. So the gateway stays while it is linked to any of its
 * members, and gives them the time of a lease to answer. On the control loop.
 */
@NullMarked
public final class ReplacementDetector {
  private final ClusterBootstrap bootstrap;
  private final Predicate<NodeName> isLinked;
  private final Clock clock;
  private final long graceNanos;
  private final Consumer<RuntimeException> restart;

  /** When another cluster first answered, since the last sign of this gateway's own. */
  private @Nullable Long firstOfferNanos;

  public ReplacementDetector(
      ClusterBootstrap bootstrap,
      Predicate<NodeName> isLinked,
      Clock clock,
      long graceNanos,
      Consumer<RuntimeException> restart) {
    this.bootstrap = bootstrap;
    this.isLinked = isLinked;
    this.clock = clock;
    this.graceNanos = graceNanos;
    this.restart = restart;
  }

  /**
   * Judges a peer that has proved the cluster's name and secret. A refused peer is dialled again,
   * so no timer is needed.
   *
   * @return why the peer may not connect, or null
   */
  public @Nullable String onHandshake(Member peer, ClusterIdentity theirs) {
    if (bootstrap.table() == null || theirs.id() == 0) {
      return null;
    }
    boolean isOwnCluster = theirs.id() == bootstrap.origin() && !mayBeRefounded(peer);
    if (isOwnCluster || bootstrap.members().stream().map(Member::name).anyMatch(isLinked)) {
      firstOfferNanos = null;
      return null;
    }
    long nowNanos = clock.monotonicNanos();
    if (firstOfferNanos == null) {
      firstOfferNanos = nowNanos;
    } else if (nowNanos - firstOfferNanos >= graceNanos) {
      restart.accept(new ClusterReplacedException(peer.name()));
    }
    return peer.name()
        + " belongs to a restored or rebuilt cluster; the gateway restarts unless one of its former members answers";
  }

  /**
   * A ring that one node has founded gets the same id again, so only the data directories differ.
   */
  private boolean mayBeRefounded(Member peer) {
    List<MemberState> seats = bootstrap.seats();
    return seats.stream().noneMatch(seat -> seat.member().dataId() == peer.dataId())
        && seats.stream()
            .anyMatch(seat -> PartitionTable.origin(List.of(seat.name())) == bootstrap.origin());
  }
}
