package io.cartwheel.cluster.inspect;

import io.cartwheel.cluster.ring.NodeName;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** The busiest keys of the cluster. Safe for use by all threads. */
public interface HotKeysView {
  /**
   * @param keys of all databases, the busiest first
   * @param answered the nodes whose clients are counted
   */
  record HotKeys(List<HotKey> keys, Set<NodeName> answered) {}

  /** This node's sample, which the front end feeds. */
  KeySample sample();

  /**
   * Adds up the samples of the nodes that answer.
   *
   * @param done called on a loop of the node
   */
  void hotKeys(Consumer<HotKeys> done);
}
