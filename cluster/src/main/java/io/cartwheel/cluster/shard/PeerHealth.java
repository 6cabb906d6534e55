package io.cartwheel.cluster.shard;

import io.cartwheel.cluster.ring.NodeName;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * What this node's failure detector and the peers' heartbeats say about each node: whether it can
 * be reached, how long it has been silent, and whether it is fit for work. Unlike the {@link Ring},
 * on which the members agree, this is one node's opinion. Safe for use by all threads.
 */
@NullMarked
public interface PeerHealth {
  /** Whether a node can be reached now, as far as this one knows; this node always can. */
  boolean isReachable(NodeName node);

  /** Whether an unreachable peer has been heard from, and {@link #isReachable} is yet to say so. */
  boolean isAboutToBeReachable(NodeName peer);

  /** The peers that can be reached now, in order of their names. */
  SortedSet<NodeName> reachable();

  /** Whether no peer can be reached. That is no fault in a cluster of one. */
  default boolean isAlone() {
    return reachable().isEmpty();
  }

  /**
   * Since when some peer or other can be reached, by this process's monotonic clock; {@link
   * Long#MIN_VALUE} while none can.
   */
  long metNanos();

  /** Whether every member can be reached. */
  boolean isWhole();

  /**
   * Whether no member has failed, so that a slow one is only busy. One may be down for maintenance:
   * it was drained first, and no keyspace depends on it.
   */
  boolean isHealthy();

  /**
   * For how long nothing has come from a peer, not even a heartbeat, or it has been deaf; {@link
   * Long#MAX_VALUE} without a connection. It counts for less while this machine is short of
   * processors.
   */
  long silentNanos(NodeName peer);

  /** Whether a member keeps answering much later than the others. This node never does. */
  boolean isSlow(NodeName member);

  /** Whether a peer has missed a heartbeat, although it may still count as reachable. */
  boolean isOverdue(NodeName node);

  /**
   * Whether a member has returned a moment ago, and is still {@linkplain #isRecovering recovering}.
   */
  boolean isCold(NodeName member);

  /** Whether a {@linkplain #isCold cold} member has come with another data directory. */
  boolean hasReturnedWithoutData(NodeName member);

  /** Whether a reachable member, other than this owner, holds hints of the partition. */
  boolean isHintedBesides(NodeName owner, int partition);

  /**
   * Whether a node is better avoided where there is a choice. It has not failed, so no fallback may
   * replace it.
   */
  default boolean isLagging(NodeName node) {
    return isSlow(node) || isOverdue(node) || isCold(node);
  }

  /** Whether a peer's heartbeats show that it receives nothing from this node. */
  boolean isDeaf(NodeName peer);

  /**
   * Whether a peer is sure to count this node as reachable now, and has done so for long enough to
   * repeat what it could not send before.
   */
  boolean isInMutualContact(NodeName peer);

  /**
   * Whether a member has been silent too briefly to rule out a stall of {@link
   * io.cartwheel.cluster.ring.Consistency#MAX_STALL_MILLIS}, although it may be unreachable.
   */
  boolean mayBePaused(NodeName member);

  /**
   * Whether a peer that {@link #mayBePaused} has lost its connection while it was still reachable.
   * A pause closes no connection, so its process has ended, or its link has failed.
   */
  boolean hasHungUp(NodeName peer);

  /** Whether a pause is all that may keep a peer from answering, so that it is worth a wait. */
  default boolean mayResume(NodeName peer) {
    return mayBePaused(peer) && !hasHungUp(peer) && !isDeaf(peer);
  }

  /**
   * At a gateway, whether the members that it reaches report no failure of this one. Always false
   * at a member.
   */
  boolean isReachedByMembers(NodeName member);

  /**
   * The reachable nodes outside the ring that serve clients under a lease from this member:
   * gateways, and nodes that have left. They never count as {@linkplain #isReachable reachable}.
   */
  SortedSet<NodeName> gateways();

  /**
   * Whether the node is one of the {@link #gateways}, or a silent one whose lease has yet to end.
   */
  boolean hasLease(NodeName node);

  /**
   * Whether a node that may have clients can be reached: a member, or one of the {@link #gateways}.
   */
  default boolean mayBeServing(NodeName node) {
    return isReachable(node) || gateways().contains(node);
  }

  /** The reachable peers and gateways; the set is the caller's. */
  default SortedSet<NodeName> servingPeers() {
    SortedSet<NodeName> nodes = new TreeSet<>(reachable());
    nodes.addAll(gateways());
    return nodes;
  }

  /**
   * Whether a node, perhaps this one, may have restarted or lost a lock, and not been in sync
   * since.
   */
  boolean isRecovering(NodeName node);

  /** Whether a node, perhaps this one, last said that none of its replicas has missed a write. */
  boolean isInSync(NodeName node);

  /** Whether a node last said that it takes no more values, because its disk is low on space. */
  boolean isDiskLow(NodeName node);

  /** The free space of a node with a low disk that no compaction needs, as it last said. */
  long spareBytes(NodeName node);

  /** Whether a node last said that its storage engine has made no progress for seconds. */
  boolean isStalled(NodeName node);

  /** Whether a node last said that it has no room for rows that it would keep only for others. */
  boolean hasFullHints(NodeName node);

  /**
   * Whether an owner last said that it has the partition's rows, apart from writes that it may have
   * missed. False during a refill, and for an owner that has said nothing since it became one.
   */
  boolean hasFetched(NodeName owner, int partition);

  /** Whether a node misses writes although it may be reachable, because of its disk. */
  default boolean isImpaired(NodeName node) {
    return isDiskLow(node) || isStalled(node);
  }

  /** Whether a row that brings a value may be sent to a node. */
  default boolean takesValues(NodeName node) {
    return !isDiskLow(node) && isReachable(node);
  }

  /** Whether a node is drained, or a peer is about to end: others should coordinate writes. */
  boolean isStopping(NodeName node);

  /** Whether a node, perhaps this one, last said that it is drained. */
  boolean isDrained(NodeName node);
}
