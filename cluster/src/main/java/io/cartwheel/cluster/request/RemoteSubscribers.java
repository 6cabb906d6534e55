package io.cartwheel.cluster.request;

import io.cartwheel.cluster.ring.NodeName;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What a node's bus knows of the subscribers at other nodes. On the first shard's loop only. */
@NullMarked
public interface RemoteSubscribers {
  /** The gateways that may have subscribers, also those that have been absent for a while. */
  List<NodeName> gatewaysWithSubscribers();

  /**
   * Has a node close its subscribers of these channels, once it can be reached.
   *
   * @param channels null for all
   */
  void disconnect(NodeName node, @Nullable List<byte[]> channels);
}
