package io.cartwheel.cluster.replica.hashtree;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;

/** The hash trees of one partition: one for each n of the keyspaces that they were built by. */
final class PartitionTrees {
  private final Keyspaces keyspaces;

  /** By n; null where no keyspace has that n. */
  private final HashTree[] trees;

  private final AtomicLongArray roots;

  PartitionTrees(Keyspaces keyspaces) {
    this.keyspaces = keyspaces;
    this.trees = new HashTree[keyspaces.greatestN() + 1];
    this.roots = new AtomicLongArray(trees.length);
    for (Keyspace keyspace : keyspaces.all()) {
      if (trees[keyspace.n()] == null) {
        trees[keyspace.n()] = new HashTree();
      }
    }
  }

  Keyspaces keyspaces() {
    return keyspaces;
  }

  /** By n, for other threads. */
  AtomicLongArray roots() {
    return roots;
  }

  HashTree treeOf(EntryId id) {
    return trees[keyspaces.of(id).n()];
  }

  void toggle(EntryId id, int leaf, long hash) {
    int n = keyspaces.of(id).n();
    trees[n].toggle(leaf, hash);
    // Readers may see it a moment later; to wait until all see it would cost each write dearly.
    roots.setRelease(n, trees[n].root());
  }

  /** Adds the rows of other trees of the same keyspaces. */
  void toggle(PartitionTrees other) {
    for (int n = 0; n < trees.length; n++) {
      if (trees[n] != null) {
        trees[n].toggle(other.trees[n]);
        roots.setRelease(n, trees[n].root());
      }
    }
  }

  /** The combined leaves of the rows that are kept in at least this many copies. */
  long[] leaves(int leastCopies) {
    long[] leaves = new long[HashTree.LEAVES];
    for (int n = leastCopies; n < trees.length; n++) {
      for (int leaf = 0; trees[n] != null && leaf < leaves.length; leaf++) {
        leaves[leaf] ^= trees[n].leaf(leaf);
      }
    }
    return leaves;
  }

  boolean areEmpty() {
    return Arrays.stream(trees).allMatch(tree -> tree == null || tree.isEmpty());
  }

  void write(ByteWriter out) {
    for (int n = 0; n < trees.length; n++) {
      if (trees[n] != null && !trees[n].isEmpty()) {
        trees[n].write(out.writeVarint(n));
      }
    }
  }

  /** From all remaining bytes, written by trees in which every key had the same n. */
  static PartitionTrees read(ByteReader in, Keyspaces keyspaces) {
    PartitionTrees read = new PartitionTrees(keyspaces);
    while (in.remaining() > 0) {
      int n = in.readVarint(read.trees.length - 1);
      read.trees[n].read(in);
      read.roots.set(n, read.trees[n].root());
    }
    return read;
  }
}
