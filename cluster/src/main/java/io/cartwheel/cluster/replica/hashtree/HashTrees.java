package io.cartwheel.cluster.replica.hashtree;

import io.cartwheel.cluster.collection.PackSummary;
import io.cartwheel.cluster.replica.rows.RowListener;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.RowSurvey;
import io.cartwheel.cluster.replica.rows.Summarizer;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.cluster.version.TreeHash;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The hash trees of one shard's partitions. Built in a {@link RowSurvey}, and updated with every
 * staged change from then on. When the n of some keys changes, they are built again, one partition
 * at a time, and the old ones serve meanwhile. On the shard's loop only, except for {@link
 * HashRoots}.
 */
public final class HashTrees implements RowListener, Summarizer {
  private final Share share;
  private final int partitions;
  private final HashRoots roots;
  private final RowSurvey survey;

  /** What the trees are to be built by; the same object until the n of some key changes. */
  private Keyspaces keyspaces;

  /** By place in the share; null until the partition's first survey has ended. */
  private final @Nullable PartitionTrees[] trees;

  /** By place in the share; null except from a survey's snapshot to its end. */
  private final @Nullable PartitionTrees[] building;

  private int built;
  private boolean isRebuilding;

  /** What {@link #onExpected} works with. */
  private final HashTree[] expectedTrees = new HashTree[RowStore.EXPECTED];

  private final int[] expectedLeaves = new int[RowStore.EXPECTED];

  /** Of no use, but without it the compiler would leave out the looking. */
  @SuppressWarnings("UnusedVariable")
  private long seen;

  public HashTrees(Shard shard, int partitions, HashRoots roots, RowSurvey survey) {
    this.share = shard.share();
    this.partitions = partitions;
    this.keyspaces = shard.ring().keyspaces();
    this.roots = roots;
    this.survey = survey;
    this.trees = new PartitionTrees[share.size(partitions)];
    this.building = new PartitionTrees[trees.length];
  }

  @Override
  public void onStaged(EntryId id, StoredRow before, StoredRow after) {
    int place = share.placeOf(id.partition(partitions));
    long change = TreeHash.of(id.hash(), before.row()) ^ TreeHash.of(id.hash(), after.row());
    toggle(trees[place], id, change);
    toggle(building[place], id, change);
  }

  @Override
  public void onPackStaged(Key key, PackSummary summary) {
    int place = share.placeOf(key.partition(partitions));
    toggle(trees[place], key, summary.treeChange());
    toggle(building[place], key, summary.treeChange());
  }

  private void toggle(@Nullable PartitionTrees ofPartition, EntryId id, long hash) {
    if (ofPartition != null && hash != 0) {
      ofPartition.toggle(id, HashTree.leafOf(id.position(), partitions), hash);
    }
  }

  @Override
  public void onExpected(List<? extends EntryId> ids, int from, int to) {
    int count = 0;
    for (int i = from; i < to; i++) {
      EntryId id = ids.get(i);
      PartitionTrees ofPartition = trees[share.placeOf(id.partition(partitions))];
      if (ofPartition != null) {
        expectedTrees[count] = ofPartition.treeOf(id);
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
    PartitionTrees ofPartition = trees[share.placeOf(partition)];
    return ofPartition == null ? new long[HashTree.LEAVES] : ofPartition.leaves(leastCopies);
  }

  /** Where a partition holds values now; anywhere, while its trees are not ready. */
  public OccupiedLeaves occupiedLeaves(int partition) {
    BitSet occupied = new BitSet(HashTree.LEAVES);
    if (knows(partition)) {
      long[] leaves = leaves(partition, 0);
      for (int leaf = 0; leaf < leaves.length; leaf++) {
        if (leaves[leaf] != 0) {
          occupied.set(leaf);
        }
      }
    } else {
      occupied.set(0, HashTree.LEAVES);
    }
    return new OccupiedLeaves(partition, partitions, occupied);
  }

  /** Other keyspaces are in effect. */
  public void onKeyspaces(Keyspaces now) {
    if (keyspaces.anyKey(now, (before, after) -> before.n() != after.n())) {
      keyspaces = now;
      rebuildNext();
    }
  }

  /** How many partitions have no trees by the present keyspaces yet. */
  public int outdated() {
    int count = 0;
    for (int place = 0; place < trees.length; place++) {
      count += isOutdated(place) ? 1 : 0;
    }
    return count;
  }

  @SuppressWarnings("ReferenceEquality")
  private boolean isOutdated(int place) {
    PartitionTrees ofPartition = trees[place];
    return ofPartition == null || ofPartition.keyspaces() != keyspaces;
  }

  private void rebuildNext() {
    for (int place = 0; areReady() && !isRebuilding && place < trees.length; place++) {
      if (isOutdated(place)) {
        isRebuilding = true;
        survey.show(share.partitionAt(place), List.of(this), () -> {});
      }
    }
  }

  @Override
  public RowSurvey.Summary begin(int partition) {
    int place = share.placeOf(partition);
    PartitionTrees fresh = new PartitionTrees(keyspaces);
    building[place] = fresh;
    PartitionTrees sum = new PartitionTrees(keyspaces);
    return new RowSurvey.Summary() {
      @Override
      public void add(EntryId id, Row row) {
        toggle(sum, id, TreeHash.of(id.hash(), row));
      }

      @Override
      public void complete() {
        fresh.toggle(sum);
        building[place] = null;
        install(place, fresh);
        isRebuilding = false;
        rebuildNext();
      }
    };
  }

  private void install(int place, PartitionTrees complete) {
    built += trees[place] == null ? 1 : 0;
    trees[place] = complete;
    roots.publish(share.partitionAt(place), complete.roots());
  }

  @Override
  public String name() {
    return "trees";
  }

  @Override
  public int pieces() {
    return trees.length;
  }

  @Override
  public boolean knows(int partition) {
    return trees[share.placeOf(partition)] != null;
  }

  @Override
  public boolean save(int place, ByteWriter out) {
    PartitionTrees ofPartition = trees[place];
    if (ofPartition == null || isOutdated(place)) {
      return false;
    }
    ofPartition.write(out);
    return true;
  }

  @Override
  public void restore(int place, ByteReader in) {
    install(place, PartitionTrees.read(in, keyspaces));
  }

  /** Takes each row out of a copy of the trees. */
  @Override
  public Check check(int partition) {
    PartitionTrees kept = Objects.requireNonNull(trees[share.placeOf(partition)]);
    PartitionTrees rest = new PartitionTrees(kept.keyspaces());
    rest.toggle(kept);
    return new Check() {
      @Override
      public void add(EntryId id, Row row) {
        toggle(rest, id, TreeHash.of(id.hash(), row));
      }

      @Override
      public boolean agrees() {
        return rest.areEmpty();
      }
    };
  }
}
