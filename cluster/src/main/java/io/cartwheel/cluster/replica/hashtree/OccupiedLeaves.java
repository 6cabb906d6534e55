package io.cartwheel.cluster.replica.hashtree;

import io.cartwheel.cluster.ring.StorageKey;
import java.util.BitSet;

/**
 * The parts of a partition that may hold values. Dead rows are in no {@link HashTree}, so a leaf of
 * zero has only dead rows below it, and a scan need not read them. Immutable.
 */
public final class OccupiedLeaves {
  private final int partition;
  private final int partitions;
  private final BitSet leaves;

  OccupiedLeaves(int partition, int partitions, BitSet leaves) {
    this.partition = partition;
    this.partitions = partitions;
    this.leaves = leaves;
  }

  /** The leaves that are occupied according to both. */
  public OccupiedLeaves and(OccupiedLeaves other) {
    BitSet both = (BitSet) leaves.clone();
    both.and(other.leaves);
    return new OccupiedLeaves(partition, partitions, both);
  }

  /** Whether a position within the partition may hold a value. */
  public boolean contains(long position) {
    return leaves.get(HashTree.leafOf(position, partitions));
  }

  /** The first place from this one on that may hold a value; {@link #end} or later if none does. */
  public StorageKey from(StorageKey place) {
    int leaf = HashTree.leafOf(place.position(), partitions);
    int next = leaves.nextSetBit(leaf);
    return next == leaf ? place : next < 0 ? StorageKey.END : startOf(next);
  }

  /** No value lies at this place or after it. */
  public StorageKey end() {
    return leaves.length() == HashTree.LEAVES
        ? StorageKey.endOf(partition, partitions)
        : startOf(leaves.length());
  }

  private StorageKey startOf(int leaf) {
    return StorageKey.startOf(HashTree.firstOf(partition, partitions, leaf));
  }
}
