package io.cartwheel.cluster.antientropy;

import io.cartwheel.cluster.ring.NodeName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How far this node's rows match those of its peers, for front ends. Safe for use by all threads.
 */
public interface RepairView {
  /**
   * The state of this node's exchanges with one peer.
   *
   * @param sync all shards together
   */
  record OfPeer(NodeName name, PeerSync sync) {}

  /** The other members, in order of their names; none before there is a ring. */
  List<OfPeer> peers();

  /** The current time, by the same clock as {@link PeerSync#completedMillis}. */
  long nowMillis();

  /** How many own replicas may have missed a write, as far as this node knows. */
  int notCurrent();

  /**
   * Begins an exchange of everything that both nodes own; if the peer is away, once it is back.
   *
   * @param peer null for all peers
   * @param noted called, on any thread, when {@link #peers} shows that the exchange is due; not
   *     called if the result is false
   * @return false if no other member has this name
   */
  boolean repair(@Nullable NodeName peer, Runnable noted);
}
