package io.cartwheel.cluster.ring;

import org.jspecify.annotations.Nullable;

/**
 * Which cluster a node belongs to. Names and secrets cannot tell, because a copy of a cluster has
 * the same ones.
 *
 * @param id of the cluster, fixed when its ring forms; 0 while the node belongs to none
 * @param restoredFrom id of the cluster on whose checkpoint the node was started; 0 for none
 */
public record ClusterIdentity(long id, long restoredFrom) {
  /** Of a node with an empty data directory, which may meet anybody. */
  public static final ClusterIdentity NONE = new ClusterIdentity(0, 0);

  /** Whether the node runs on a checkpoint and belongs to no cluster yet. */
  public boolean isCopy() {
    return id == 0 && restoredFrom != 0;
  }

  /** Why two nodes must not talk, in words that both understand; null if they may. */
  public @Nullable String conflict(NodeName self, ClusterIdentity theirs, NodeName peer) {
    if (equals(NONE) || theirs.equals(NONE)) {
      return null;
    }
    if (!isCopy() && theirs.isCopy()) {
      return theirs.conflict(peer, this, self);
    }
    if (!isCopy()) {
      return id == theirs.id
          ? null
          : "the cluster id is "
              + text(id)
              + " at "
              + self
              + ", "
              + text(theirs.id)
              + " at "
              + peer;
    }
    if (restoredFrom == theirs.restoredFrom) {
      return null;
    }
    return restoredFrom == theirs.id
        ? self
            + " runs on a checkpoint of the cluster of "
            + peer
            + ", and cluster.rejoin is not set"
        : self + " runs on a checkpoint of another cluster than that of " + peer;
  }

  /** A cluster id as operators see it. */
  public static String text(long id) {
    return "%016x".formatted(id);
  }
}
