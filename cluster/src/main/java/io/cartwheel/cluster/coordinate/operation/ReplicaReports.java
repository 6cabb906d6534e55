package io.cartwheel.cluster.coordinate.operation;

import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.InSyncState;
import io.cartwheel.cluster.shard.Shard;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * The partitions of which each node last said that its replica was current; every answer says so.
 * On the shard's loop only.
 */
public final class ReplicaReports {
  private final Shard shard;
  private final InSyncState own;
  private final Map<NodeName, BitSet> current = new HashMap<>();

  ReplicaReports(Shard shard, InSyncState own) {
    this.shard = shard;
    this.own = own;
  }

  /**
   * Whether the node's replica was current when it last said so. This node's is asked now, unless
   * it belongs to another shard, and so to another thread.
   */
  public boolean isCurrent(int partition, NodeName node) {
    if (node.equals(shard.self()) && shard.share().has(partition)) {
      return own.isCurrent(partition);
    }
    BitSet partitions = current.get(node);
    // A stalled node answers no scan, and so would never take back what it has said.
    // A slow one is asked only together with the other owners, whose answers then suffice.
    return partitions != null
        && partitions.get(partition)
        && !shard.health().isStalled(node)
        && !shard.health().isSlow(node);
  }

  /** The node has said whether its replica is current. */
  public void onTold(int partition, NodeName node, boolean isCurrent) {
    BitSet partitions = current.get(node);
    if (partitions != null) {
      partitions.set(partition, isCurrent);
    } else if (isCurrent) {
      partitions = new BitSet();
      partitions.set(partition);
      current.put(node, partitions);
    }
  }

  /** The node cannot be reached: nothing is known of its replicas any more. */
  void forget(NodeName node) {
    current.remove(node);
  }
}
