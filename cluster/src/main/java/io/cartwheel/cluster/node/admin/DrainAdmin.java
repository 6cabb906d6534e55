package io.cartwheel.cluster.node.admin;

import io.cartwheel.cluster.ring.NodeName;
import java.util.List;
import java.util.function.Consumer;

/** Prepares a node for maintenance. Safe for use by all threads. */
public interface DrainAdmin {
  /**
   * The {@linkplain io.cartwheel.cluster.state.NodeState#unreadyReason reason} why a drained node
   * is not ready.
   */
  String DRAINED = "drained: RING UNDRAIN or a restart ends that";

  /** The same for a node that stays drained after its start until it has caught up. */
  String WARMING_UP = "drained: warming up after a start, for at most a minute";

  /** Why this node is drained, if it is: {@link #DRAINED} or {@link #WARMING_UP}. */
  String reason();

  /**
   * Has other nodes coordinate all writes, and makes this one not ready. It stays a replica.
   *
   * @param done run once it can stop without failing a request of another node, or has been
   *     undrained meanwhile
   */
  void drain(Runnable done);

  /**
   * Ends that; so does a restart.
   *
   * @param done run once this node coordinates again, or has been drained again meanwhile
   */
  void undrain(Runnable done);

  /** Whether a member, perhaps this node, has said that it is drained. */
  boolean isDrained(NodeName member);

  /** Why the last heartbeats forbid stopping a node, one line for each reason. */
  List<String> obstaclesToStopping(NodeName node);

  /**
   * Asks the members for their links, and adds the obstacles that those show to {@link
   * #obstaclesToStopping}.
   *
   * @param done gets an empty list if it is safe to stop the node; once, on any thread
   */
  void checkStop(NodeName node, Consumer<List<String>> done);
}
