package io.cartwheel.cluster.membership;

import io.cartwheel.cluster.ring.ClusterIdentity;
import io.cartwheel.cluster.ring.Member;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The rules for handshakes in which a gateway differs from a member. */
@NullMarked
public interface GateRules {
  /** Why a peer that has proved the cluster's name and secret may not connect, or null. */
  @Nullable String refuse(Member peer, ClusterIdentity theirs);

  /** Whether a node without a ring may connect, and learn the cluster version from this one. */
  boolean admitsEmptyNodes();

  /** Whether the node has a cluster version as soon as it wants it; a disk can refuse one. */
  boolean adoptsAtOnce();
}
