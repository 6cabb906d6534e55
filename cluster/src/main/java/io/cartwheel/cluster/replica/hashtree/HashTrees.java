package io.cartwheel.cluster.replica.hashtree;

import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.RowSurvey;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The hash trees of one shard's partitions. Built in a {@link RowSurvey}, and updated with every
 * staged change from then on. On the shard's loop only, except for {@link HashRoots}.
 */
public final class HashTrees implements RowStore.Listener, RowSurvey.Surveyor {
  private final Share share;
  private final int partitions;
  private final Keyspaces keyspaces;
  private final HashRoots roots;

  /** By place in the share, then by class; null until the partition's snapshot has been taken. */
  private final HashTree[] @Nullable [] trees;

  private int built;

  /** What {@link #onExpected} works with. */
  private final HashTree[] expectedTrees = new HashTree[RowStore.EXPECTED];

  private final int[] expectedLeaves = new int[RowStore.EXPECTED];

  /** Of no use, but without it the compiler would leave out the looking. */
  @SuppressWarnings("UnusedVariable")
  private long seen;

  public HashTrees(Shard shard, int partitions, HashRoots roots) {
    this.share = shard.share();
    this.partitions = partitions;
    this.keyspaces = shard.ring().keyspaces();
    this.roots = roots;
    this.trees = new HashTree[share.size(partitions)][];
  }

  @Override
  public void onStaged(EntryId id, StoredRow before, StoredRow after) {
    int partition = id.partition(partitions);
    HashTree[] ofPartition = trees[share.placeOf(partition)];
    if (ofPartition == null) {
      return;
    }
    long change = HashTree.hash(id.hash(), before.row()) ^ HashTree.hash(id.hash(), after.row());
    if (change != 0) {
      int ofClass = roots.classOf(keyspaces.of(id).n());
      ofPartition[ofClass].toggle(HashTree.leafOf(id.position(), partitions), change);
      if (roots.isReady(partition)) {
        roots.set(partition, ofClass, ofPartition[ofClass].root());
      }
    }
  }

  @Override
  public void onExpected(List<? extends EntryId> ids, int from, int to) {
    int count = 0;
    for (int i = from; i < to; i++) {
      EntryId id = ids.get(i);
      HashTree[] ofPartition = trees[share.placeOf(id.partition(partitions))];
      if (ofPartition != null) {
        expectedTrees[count] = ofPartition[roots.classOf(keyspaces.of(id).n())];
        expectedLeaves[count++] = HashTree.leafOf(id.position(), partitions);
      }
    }
    for (int i = 0; i < count; i++) {
      seen ^= expectedTrees[i].leaf(expectedLeaves[i]);
    }
  }

  /** Whether all rows of all partitions of this shard are in their trees. */
  public boolean areReady() {
    return built == trees.length;
  }

  /**
   * The leaves of a partition whose trees are ready.
   *
   * @param leastCopies as in {@link HashRoots#root}
   */
  public long[] leaves(int partition, int leastCopies) {
    long[] leaves = new long[HashTree.LEAVES];
    HashTree[] ofPartition = trees[share.placeOf(partition)];
    for (int c = roots.firstClass(leastCopies); c < roots.classes(); c++) {
      for (int leaf = 0; leaf < leaves.length; leaf++) {
        leaves[leaf] ^= ofPartition[c].leaf(leaf);
      }
    }
    return leaves;
  }

  private HashTree[] emptyTrees() {
    HashTree[] empty = new HashTree[roots.classes()];
    for (int c = 0; c < empty.length; c++) {
      empty[c] = new HashTree();
    }
    return empty;
  }

  @Override
  public RowSurvey.Summary begin(int partition) {
    HashTree[] ofPartition = emptyTrees();
    trees[share.placeOf(partition)] = ofPartition;
    HashTree[] sum = emptyTrees();
    return new RowSurvey.Summary() {
      @Override
      public void add(EntryId id, Row row) {
        long hash = HashTree.hash(id.hash(), row);
        if (hash != 0) {
          int ofClass = roots.classOf(keyspaces.of(id).n());
          sum[ofClass].toggle(HashTree.leafOf(id.position(), partitions), hash);
        }
      }

      @Override
      public void complete() {
        for (int c = 0; c < sum.length; c++) {
          ofPartition[c].toggle(sum[c]);
          roots.set(partition, c, ofPartition[c].root());
        }
        roots.setReady(partition);
        built++;
      }
    };
  }
}
