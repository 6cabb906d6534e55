package io.cartwheel.cluster.handoff;

import io.cartwheel.cluster.ring.NodeName;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * What this node keeps for others, for an administrator to see and control. Safe for use by all
 * threads; answers come on a loop of the node.
 */
public interface HintsView {
  /** Counts what is kept for other nodes; leaves out those for which nothing is. */
  void held(Consumer<SortedMap<NodeName, Held>> done);

  /** Whether delivery has stopped until {@link #resume}. */
  boolean isPaused();

  /** Stops delivery until {@link #resume}, or until this process ends. */
  void pause();

  void resume();

  /**
   * Drops everything kept for a node. Rows that this node holds for it alone go to their other
   * owners; if there are none, the rows are lost.
   *
   * @param done told how many hints were dropped
   */
  void drop(NodeName target, LongConsumer done);

  /**
   * What is kept for one node.
   *
   * @param bytes about how much it takes, foreign rows included
   * @param ageMillis how long ago the oldest hint was made
   */
  record Held(long count, long bytes, long ageMillis) {
    Held plus(Held other) {
      return new Held(
          count + other.count, bytes + other.bytes, Math.max(ageMillis, other.ageMillis));
    }
  }
}
