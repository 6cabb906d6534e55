package io.cartwheel.cluster.site;

import io.cartwheel.cluster.antientropy.CatchUp;
import io.cartwheel.cluster.coordinate.RemoteWrites;
import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.replica.ReplicaService;
import io.cartwheel.cluster.replica.RowRanges;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.shard.InSyncState;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.stream.StreamShard;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/**
 * What one shard needs to exchange rows with other sites.
 *
 * @param isAnyHandingOn whether any member holds rows of a partition for others
 * @param budget for the rows that other sites have yet to acknowledge; shared by all shards
 * @param fairQueue for that budget
 * @param maxRowAgeMillis a row that was read longer ago is not merged
 * @param repairIntervalMillis between comparisons for which there is no particular reason
 */
public record ShardPorts(
    Shard shard,
    ReplicaService replica,
    InSyncState inSync,
    CatchUp catchUp,
    RemoteWrites writes,
    StreamShard streams,
    IntPredicate isAnyHandingOn,
    ByteBudget budget,
    FairQueue fairQueue,
    long maxRowAgeMillis,
    long repairIntervalMillis) {
  int partitions() {
    return shard.ring().requireTable().partitions();
  }

  /** Of all keyspaces together. */
  long[] leaves(int partition) {
    return replica.trees(shard.index()).leaves(partition, 1);
  }

  RowRanges ranges() {
    return replica.ranges(shard.index());
  }

  /** Whether this node is the owner that coordinates the partition's writes, and can compare it. */
  boolean coordinates(int partition) {
    Ring ring = shard.ring();
    return canCompare(partition)
        && ring.choice().master(ring.owners(partition)).equals(ring.self());
  }

  /** Whether this node owns the partition, and has built its hash trees. */
  boolean canCompare(int partition) {
    Ring ring = shard.ring();
    return ring.table() != null
        && partition < partitions()
        && !ring.isSelfRemoved()
        && ring.owners(partition).ownPlace() >= 0
        && replica.roots().isReady(partition);
  }

  /** Whether this node and the members that it reaches are enough for a write to any keyspace. */
  boolean reachesWriteQuorum(int partition) {
    Ring ring = shard.ring();
    int owners = ring.owners(partition).copies();
    int members = 1 + ring.health().reachable().size();
    return ring.keyspaces().all().stream()
        .allMatch(keyspace -> keyspace.quorums(owners).w() <= members);
  }

  /** False if some keyspace has too few copies for this owner to hold one. */
  boolean keepsAllKeyspaces(int partition) {
    int place = shard.ring().owners(partition).ownPlace();
    return place == 0
        || shard.ring().keyspaces().all().stream().allMatch(keyspace -> place < keyspace.n());
  }

  /**
   * Whether the node stores no row, dead or alive, and this shard expects none of a transaction.
   */
  void isEmpty(Consumer<Boolean> done) {
    boolean hasLocks = !shard.locks().isEmpty();
    ranges()
        .versions(
            StorageKey.startOf(0, partitions()),
            StorageKey.endOf(partitions() - 1, partitions()),
            entry -> true,
            page -> done.accept(!hasLocks && page.rows().isEmpty()));
  }
}
