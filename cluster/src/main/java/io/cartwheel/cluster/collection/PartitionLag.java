package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.ring.EntryId;
import java.util.BitSet;
import org.jspecify.annotations.NullMarked;

/** The partitions in which reachable members still have writes to pass on. Immutable. */
@NullMarked
public final class PartitionLag {
  public static final PartitionLag NONE = new PartitionLag(new byte[1], new BitSet());

  /** More nodes lag than any quorum has. */
  public static final byte ALL_NODES = Byte.MAX_VALUE;

  public static final PartitionLag UNKNOWN = new PartitionLag(new byte[] {ALL_NODES}, new BitSet());

  private final byte[] lagging;
  private final BitSet undelivered;

  /**
   * The arguments must not be changed afterwards.
   *
   * @param lagging for each partition, as {@link #laggingNodes}
   * @param undelivered the partitions as in {@link #hasUndeliveredRecord}
   */
  public PartitionLag(byte[] lagging, BitSet undelivered) {
    this.lagging = lagging;
    this.undelivered = undelivered;
  }

  /** How many reachable nodes may lack a write of the key, or hold one that its owners lack. */
  int laggingNodes(EntryId key) {
    return lagging[partitionOf(key)];
  }

  /** Whether the owners may hold a part of a transaction on the key, and no lock for the rest. */
  boolean hasUndeliveredRecord(EntryId key) {
    return undelivered.get(partitionOf(key));
  }

  /** Whether the partition's owners have changed so lately that their reports may be older. */
  public boolean awaitsReports(int partition) {
    return lagging[lagging.length == 1 ? 0 : partition] == ALL_NODES;
  }

  private int partitionOf(EntryId key) {
    return lagging.length == 1 ? 0 : key.partition(lagging.length);
  }
}
