package io.cartwheel.cluster.stream;

import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.ring.NodeName;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Where the rows of a stream come from.
 *
 * @param epoch of the partition's entry in this cluster; the stream ends with it
 * @param isMove whether the node is giving the partition to this one
 * @param quorum null if the node is of this cluster, whose rows go to this node's replica alone
 */
public record StreamSource(
    NodeName node, int partition, long epoch, boolean isMove, @Nullable QuorumWrites quorum) {
  /** Stores the rows of another site, which all owners here lack. */
  public interface QuorumWrites {
    /**
     * @param readTime hybrid time before the source read them
     * @param done told whether a write quorum has them
     */
    void merge(List<KeyedRow> rows, long readTime, Consumer<Boolean> done);
  }

  /** A node of this cluster. */
  public StreamSource(NodeName node, int partition, long epoch, boolean isMove) {
    this(node, partition, epoch, isMove, null);
  }

  boolean isOtherSite() {
    return quorum != null;
  }
}
