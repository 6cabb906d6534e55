package io.cartwheel.cluster.replica;

import io.cartwheel.cluster.kit.OneShard;
import io.cartwheel.cluster.kit.Unbounded;
import io.cartwheel.cluster.replica.count.LiveCounts;
import io.cartwheel.cluster.replica.hashtree.DatabaseLeaves;
import io.cartwheel.cluster.replica.hashtree.HashRoots;
import io.cartwheel.cluster.replica.hashtree.HashTrees;
import io.cartwheel.cluster.replica.hints.HintBudget;
import io.cartwheel.cluster.replica.hints.Hints;
import io.cartwheel.cluster.shard.InSyncState;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.Sender;
import io.cartwheel.cluster.shard.Shard;

/**
 * Puts pieces of a replica on the rows of {@link OneShard}. Not in the kit, because only this
 * package can make them.
 */
public final class ReplicaPieces {
  private ReplicaPieces() {}

  /**
   * What answers as a node of this ring.
   *
   * @param sender gets the answers
   */
  public static ReplicaShard replica(
      OneShard on, Ring ring, Sender sender, InSyncState inSync, long oldestMergeMillis) {
    return replica(on, on.in(ring, sender), inSync, oldestMergeMillis);
  }

  /** The same on a given shard. */
  public static ReplicaShard replica(
      OneShard on, Shard shard, InSyncState inSync, long oldestMergeMillis) {
    Hints hints =
        hints(on, shard, new HintBudget(1 << 20, Unbounded.memory(), on.time, on.metrics));
    int partitions = shard.ring().table().partitions();
    LiveCounts unsurveyed =
        new LiveCounts(shard.share(), partitions, on.loop, shard.ring().keyspaces(), () -> 0);
    HashTrees unbuilt =
        new HashTrees(shard, partitions, new HashRoots(partitions), on.survey(partitions));
    ReplicaScans scans =
        new ReplicaScans(
            shard,
            on.disk,
            on.rows,
            new ReplicaScans.Known(
                unsurveyed, unbuilt, new DatabaseLeaves(shard.share(), partitions), inSync));
    return new ReplicaShard(shard, on.disk, on.rows, hints, scans, inSync, oldestMergeMillis);
  }

  /** The shard's rows, by ranges of the ring. */
  public static RowRanges ranges(OneShard on) {
    return new RowRanges(on.rows, on.disk, on.loop);
  }

  /** What is kept for others; once. */
  public static Hints hints(OneShard on, Shard shard, HintBudget budget) {
    Hints hints = new Hints(shard, shard.ring().table().partitions(), on.rows, on.disk, budget);
    on.rows.listen(hints);
    on.rows.maintain(hints.table().changes());
    return hints;
  }
}
