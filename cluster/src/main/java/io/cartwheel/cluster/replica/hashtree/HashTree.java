package io.cartwheel.cluster.replica.hashtree;

import io.cartwheel.cluster.ring.Position;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What one partition holds, in 1,024 numbers. A leaf is the exclusive or of the hashes of the rows
 * below its prefix of the position, a child of the root is that of its {@value #FANOUT} leaves, and
 * the root is that of all. So it takes one operation to add or remove a row, in any order, and a
 * tree built from a snapshot is completed by the changes made since. (These are Merkle trees as in
 * the paper, section 4.7, except for the way hashes are combined, which here must resist accident,
 * not malice.)
 *
 * <p>A row is in the tree if and only if it holds a value's bytes. That depends on the stored row
 * and on nothing else, so replicas with equal rows have equal trees whatever their clocks say. An
 * expired value leaves the tree when its bytes go. A row's hash covers the hash of its entry's id
 * and the dots of all its siblings. It does not cover values, which dots identify, nor the context,
 * which may have been cut on one side and would be repaired for ever.
 *
 * <p>Not safe for use by several threads at once.
 */
public final class HashTree {
  /** How many children the root has, and how many leaves each child. */
  public static final int FANOUT = 32;

  public static final int LEAVES = FANOUT * FANOUT;

  private static final int LEAF_BITS = 10;

  /** Null while every leaf is 0, as in most trees of a small or new node. */
  private long @Nullable [] leaves;

  private long root;

  /** The leaf of a position. */
  public static int leafOf(long position, int partitions) {
    return (int) (position << partitionBits(partitions) >>> (Long.SIZE - LEAF_BITS));
  }

  /** The first position below a leaf; for leaf {@link #LEAVES}, the end of the partition. */
  public static long firstOf(int partition, int partitions, int leaf) {
    int shift = Long.SIZE - LEAF_BITS - partitionBits(partitions);
    return Position.firstOf(partition, partitions) + ((long) leaf << shift);
  }

  private static int partitionBits(int partitions) {
    return Integer.numberOfTrailingZeros(partitions);
  }

  /** Adds a hash, or removes it. */
  void toggle(int leaf, long hash) {
    if (leaves == null) {
      leaves = new long[LEAVES];
    }
    leaves[leaf] ^= hash;
    root ^= hash;
  }

  /** Adds what another tree of the partition holds. */
  void toggle(HashTree other) {
    if (other.leaves != null) {
      for (int leaf = 0; leaf < LEAVES; leaf++) {
        toggle(leaf, other.leaves[leaf]);
      }
    }
  }

  public long root() {
    return root;
  }

  long leaf(int leaf) {
    return leaves == null ? 0 : leaves[leaf];
  }

  boolean isEmpty() {
    return leaves == null || Arrays.stream(leaves).allMatch(leaf -> leaf == 0);
  }

  void write(ByteWriter out) {
    out.writeVarint(IntStream.range(0, LEAVES).filter(leaf -> leaf(leaf) != 0).count());
    for (int leaf = 0; leaf < LEAVES; leaf++) {
      if (leaf(leaf) != 0) {
        out.writeVarint(leaf).writeLong(leaf(leaf));
      }
    }
  }

  /** Adds what another tree has written. */
  void read(ByteReader in) {
    for (int left = in.readVarint(LEAVES); left > 0; left--) {
      toggle(in.readVarint(LEAVES - 1), in.readLong());
    }
  }
}
