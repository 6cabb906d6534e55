package io.cartwheel.cluster.membership.gossip;

import io.cartwheel.cluster.ring.ClusterIdentity;
import io.cartwheel.cluster.ring.NodeName;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps empty seeds from founding a second ring beside one that exists. Members dial each other all
 * the time, so a member that has lost its disk is called within seconds. Its first handshake is
 * refused, because it has yet to store the cluster version, but proves that there is a ring. On the
 * control loop.
 */
@NullMarked
public final class FoundingGuard {
  /** Longer than a member's wait between two dials, plus a dial that times out. */
  public static final int LISTEN_MILLIS = 4_000;

  private final boolean autoJoins;

  /** The peers that have had a ring at their latest handshake. */
  private final SortedSet<NodeName> witnesses = new TreeSet<>();

  private boolean hasListened;

  /**
   * @param autoJoins whether nodes come and go without an operator, who would start emptied seeds
   *     one at a time
   */
  public FoundingGuard(boolean autoJoins) {
    this.autoJoins = autoJoins;
  }

  /** A peer has proved the cluster's name and secret, whichever side has dialled. */
  public void onHandshake(NodeName peer, ClusterIdentity theirs) {
    if (theirs.id() == 0) {
      witnesses.remove(peer);
    } else {
      witnesses.add(peer);
    }
  }

  /** This process has listened for {@link #LISTEN_MILLIS}. */
  public void onListened() {
    hasListened = true;
  }

  /** Whether a ring is known to exist, so that this node must not encourage a founder either. */
  boolean knowsOfRing() {
    return !witnesses.isEmpty();
  }

  /**
   * Whether a ring may be founded without a connected node that is no seed. It cannot found one
   * itself if it has met a node with a smaller name.
   */
  boolean mayJoinLater(NodeName stranger, NodeName founder) {
    return autoJoins && founder.compareTo(stranger) < 0;
  }

  /** Why this node founds no ring now, in one line, or null. */
  @Nullable String obstacle() {
    if (knowsOfRing()) {
      return "waiting for the ring of node " + witnesses.first();
    }
    return autoJoins && !hasListened ? "listening for the members of an existing ring" : null;
  }
}
