package io.cartwheel.cluster.membership;

import io.cartwheel.cluster.ring.NodeName;

/** Told of changes of the membership, after the view has changed. */
public interface MembershipListener {
  /** The members or the table have changed. */
  void onRing();

  /** A peer has become reachable or unreachable. */
  void onReachability(NodeName peer, boolean reachable);

  /**
   * The peer had found this node unreachable, and sees it again; it may have done without this node
   * meanwhile.
   */
  void onHadUsDown(NodeName peer);

  /** A gateway has become reachable under a lease, or has ceased to be. */
  void onGateway(NodeName gateway, boolean reachable);

  /** A gateway has been gone for long. */
  void onForgotten(NodeName gateway);

  /** A round of heartbeats has been sent, and the silent peers have been judged. */
  void onTick();

  /**
   * This member has handed all over, or was removed. It is to send its clients away, and to
   * complete its leave as it stops. Told once.
   */
  void onLeaveDue();
}
