package io.cartwheel.cluster.membership.lease;

import io.cartwheel.cluster.membership.gossip.RingGossip;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.ring.KeyspaceChange;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A member grants leases, and needs none: it serves for as long as it has a seat in the ring. */
@NullMarked
public final class MemberLeases implements Leases {
  private final NodeName self;
  private final RingGossip.Host host;
  private final GrantedLeases granted;
  private volatile boolean hasLostSeat;

  public MemberLeases(NodeName self, RingGossip.Host host, GrantedLeases granted) {
    this.self = self;
    this.host = host;
    this.granted = granted;
  }

  @Override
  public GrantedLeases granted() {
    return granted;
  }

  @Override
  public @Nullable String refusal() {
    return hasLostSeat ? Failure.NotReady.NO_LEASE + "it is no member any more" : null;
  }

  @Override
  public boolean isMissing() {
    return hasLostSeat;
  }

  @Override
  public boolean isAwaited() {
    return false;
  }

  @Override
  public long term() {
    return 0;
  }

  /** The rows of a removed node may have been deleted and purged since. */
  @Override
  public boolean forbidsRequestsTo(NodeName peer) {
    return hasLostSeat;
  }

  @Override
  public boolean isServedBy(NodeName member) {
    return true;
  }

  @Override
  public boolean hasAcknowledged(KeyspaceChange step) {
    return false;
  }

  @Override
  public boolean allowHeartbeatTo(NodeName peer) {
    return !granted.isFenced(peer);
  }

  @Override
  public void askBy(Runnable sendHeartbeats) {}

  @Override
  public void onConnected(Member peer) {
    granted.onConnected(peer);
  }

  @Override
  public void onDisconnected(NodeName peer, long nowNanos) {
    granted.onDisconnected(peer, nowNanos);
  }

  @Override
  public void onRing() {
    hasLostSeat = host.view().table() != null && !host.view().hasMember(self);
    granted.publish();
  }

  @Override
  public boolean onHeartbeat(NodeName peer, Control.ClockReading reading) {
    return false;
  }

  @Override
  public void review() {}
}
