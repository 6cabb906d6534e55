package io.cartwheel.cluster.membership.lease;

import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.ring.KeyspaceChange;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.LeaseStatus;
import org.jspecify.annotations.Nullable;

/**
 * A node's side of the gateways' leases, and with it the node's right to serve clients. On the
 * control loop, unless a method says otherwise.
 */
public interface Leases extends LeaseStatus {
  /** The leases that the node has granted; none at a gateway. From any thread. */
  GrantedLeases granted();

  /** Why the node must refuse clients, in one line, or null; from any thread. */
  @Nullable String refusal();

  /** Whether no request may leave for the peer; from any thread. */
  boolean forbidsRequestsTo(NodeName peer);

  /** Whether the member takes this node's requests. */
  boolean isServedBy(NodeName member);

  /**
   * Whether a node without a seat tells the members that its requests from before this step have
   * ended, without which it gets no lease; from any thread.
   */
  boolean hasAcknowledged(KeyspaceChange step);

  /** Between a member and a gateway, a heartbeat asks for a lease or grants one. */
  boolean allowHeartbeatTo(NodeName peer);

  /** Sets what sends heartbeats ahead of the next round; before the start. */
  void askBy(Runnable sendHeartbeats);

  void onConnected(Member peer);

  void onDisconnected(NodeName peer, long nowNanos);

  void onRing();

  /** Returns whether the heartbeat is a member's first grant to this node on its link. */
  boolean onHeartbeat(NodeName peer, Control.ClockReading reading);

  /** Takes the step that the grants and the time call for. */
  void review();
}
