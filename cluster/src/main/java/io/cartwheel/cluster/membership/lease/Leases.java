package io.cartwheel.cluster.membership.lease;

import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import org.jspecify.annotations.NullMarked;

/** Both sides of the gateways' leases. A node changes sides when it leaves the ring. */
@NullMarked
public record Leases(GrantedLeases granted, OwnLease own) {
  public void onConnected(Member peer) {
    granted.onConnected(peer);
    own.onConnected(peer.name());
  }

  public void onDisconnected(NodeName peer, long nowNanos) {
    granted.onDisconnected(peer, nowNanos);
    own.onDisconnected(peer);
  }

  public void onRing() {
    granted.publish();
    own.onRing();
  }

  /** Between a member and a gateway, a heartbeat asks for a lease or grants one. */
  public boolean allowHeartbeatTo(NodeName peer) {
    return !granted.isFenced(peer) && own.mayAsk(peer);
  }
}
