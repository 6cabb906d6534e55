package io.cartwheel.cluster.replica.hashtree;

import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The roots of all this node's hash trees. Keyspaces with different n have different owners, so
 * each partition has one tree for each n, and two owners compare the trees that both should have.
 * Written by the shards; may be read from any thread.
 */
public final class HashRoots {
  private final int[] copies;
  private final int classes;
  private final AtomicLongArray roots;
  private final AtomicIntegerArray ready;

  public HashRoots(int partitions, Keyspaces keyspaces) {
    this.copies = keyspaces.all().stream().mapToInt(Keyspace::n).distinct().sorted().toArray();
    this.classes = copies.length;
    this.roots = new AtomicLongArray(partitions * classes);
    this.ready = new AtomicIntegerArray(partitions);
  }

  int classes() {
    return classes;
  }

  /** The class of the trees that hold the keys of a keyspace with this n. */
  int classOf(int n) {
    int index = 0;
    while (copies[index] != n) {
      index++;
    }
    return index;
  }

  /** The first class of rows kept in at least this many copies; all later classes are too. */
  int firstClass(int leastCopies) {
    int index = 0;
    while (index < classes && copies[index] < leastCopies) {
      index++;
    }
    return index;
  }

  void set(int partition, int ofClass, long root) {
    // Readers may see it a moment later; to wait until all see it would cost each write dearly.
    roots.setRelease(partition * classes + ofClass, root);
  }

  void setReady(int partition) {
    ready.set(partition, 1);
  }

  /** Whether all rows of the partition are in its trees. */
  public boolean isReady(int partition) {
    return ready.get(partition) != 0;
  }

  /** The combined root of the rows that are kept in at least this many copies. */
  public long root(int partition, int leastCopies) {
    long root = 0;
    for (int c = firstClass(leastCopies); c < classes; c++) {
      root ^= roots.get(partition * classes + c);
    }
    return root;
  }
}
