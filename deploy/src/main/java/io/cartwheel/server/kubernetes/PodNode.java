package io.cartwheel.server.kubernetes;

import io.cartwheel.cluster.state.NodeState;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The node in the hook's own pod. */
public interface PodNode {
  /** A member of the ring. */
  record Seat(String name, boolean isSelf, boolean isLeaving) {}

  /**
   * @param members as this node knows them; without a ring, the seeds that it has met
   * @param copies N of the keyspace that keeps the most
   */
  record Status(NodeState state, List<Seat> members, int copies) {}

  Status status() throws IOException;

  /** Why the cluster needs this node now; null if it does not, or if waiting cannot help. */
  @Nullable String obstacleToStopping() throws IOException;

  /** Returns once the reachable peers know of the drain, and this node of theirs. */
  void drain() throws IOException;

  void undrain() throws IOException;

  /** Has the node begin to leave the ring. Returns why it does not, or null. */
  @Nullable String retire() throws IOException;

  /** How far the moves of partitions are, in one line. */
  String progress() throws IOException;
}
