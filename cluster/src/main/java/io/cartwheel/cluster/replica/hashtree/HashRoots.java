package io.cartwheel.cluster.replica.hashtree;

import java.util.BitSet;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * The roots of all this node's hash trees. Keyspaces with different n have different owners, so
 * each partition has one tree for each n, and two owners compare the trees that both should have.
 * Written by the shards; may be read from any thread.
 */
public final class HashRoots {
  /** By partition, then by n; null until all rows of the partition are in its trees. */
  private final AtomicReferenceArray<AtomicLongArray> roots;

  public HashRoots(int partitions) {
    this.roots = new AtomicReferenceArray<>(partitions);
  }

  /**
   * @param byCopies kept up to date by the caller
   */
  void publish(int partition, AtomicLongArray byCopies) {
    roots.set(partition, byCopies);
  }

  /** Whether all rows of the partition are in its trees. */
  public boolean isReady(int partition) {
    return roots.get(partition) != null;
  }

  /** The combined root of the rows that are kept in at least this many copies. */
  public long root(int partition, int leastCopies) {
    AtomicLongArray byCopies = roots.get(partition);
    long root = 0;
    for (int n = leastCopies; byCopies != null && n < byCopies.length(); n++) {
      root ^= byCopies.get(n);
    }
    return root;
  }

  /** The partitions that are not {@linkplain #isReady ready}. */
  public BitSet unready() {
    BitSet unready = new BitSet();
    for (int partition = 0; partition < roots.length(); partition++) {
      unready.set(partition, !isReady(partition));
    }
    return unready;
  }
}
