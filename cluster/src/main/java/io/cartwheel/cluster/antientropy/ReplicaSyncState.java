package io.cartwheel.cluster.antientropy;

import io.cartwheel.cluster.membership.health.PeerReports;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.shard.InSyncState;
import io.cartwheel.cluster.shard.KeyLocks;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.Shard;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The freshness of all this node's replicas; each is asked about on its shard's loop, except where
 * noted.
 */
public final class ReplicaSyncState implements InSyncState {
  private final Ring ring;
  private final List<KeyLocks> locks;
  private final List<ShardSyncState> shards;
  private final PassedOwners passed;
  private final boolean isEmptied;
  private final @Nullable List<Integer> salvaged;
  private final AtomicInteger unfilled;
  private final Runnable onFilled;

  /**
   * @param of this node's shards
   * @param reports of the peers, which may hold what this node has missed
   * @param onFilled run once, on the loop of a shard, when the replicas of a new data directory
   *     hold all they should
   */
  public ReplicaSyncState(
      List<Shard> of, PeerReports reports, ShardSyncState.Settings settings, Runnable onFilled) {
    this.ring = of.get(0).ring();
    this.locks = of.stream().map(Shard::locks).toList();
    this.shards = of.stream().map(shard -> new ShardSyncState(shard, reports, settings)).toList();
    this.passed = new PassedOwners(of);
    this.isEmptied = settings.isEmptied();
    this.salvaged =
        settings.salvaged() == null ? null : settings.salvaged().list(settings.partitions());
    this.unfilled = new AtomicInteger(of.size());
    this.onFilled = onFilled;
  }

  /** Whether the data directory had never been filled when this process started. */
  public boolean startedEmpty() {
    return isEmptied;
  }

  /** Whether the data directory has ever held all that it should; from any thread. */
  public boolean isFilled() {
    return !isEmptied || unfilled.get() == 0;
  }

  /** As {@link io.cartwheel.cluster.shard.PeerHealth#hasFetched}; from any thread. */
  public boolean hasFetched(int partition) {
    return of(partition).copies().fetched().get(partition);
  }

  /** All such partitions, as the bitmap of a heartbeat; from any thread. */
  public byte[] fetched() {
    BitSet all = new BitSet();
    shards.forEach(shard -> all.or(shard.copies().fetched()));
    return all.toByteArray();
  }

  /** The only partitions that lacked rows when this process started; null without a salvage. */
  public @Nullable List<Integer> salvaged() {
    return salvaged;
  }

  /** For use on that shard's loop. */
  public ShardSyncState ofShard(int index) {
    return shards.get(index);
  }

  /** The partitions in which this node has held a lock for at least so long; from any thread. */
  BitSet partitionsLockedFor(long nanos) {
    BitSet found = new BitSet();
    PartitionTable table = ring.table();
    for (int i = 0; table != null && i < locks.size(); i++) {
      found.or(locks.get(i).partitionsLockedFor(nanos, table.partitions()));
    }
    return found;
  }

  PassedOwners passed() {
    return passed;
  }

  /** All replicas of a shard hold what they should; once for each shard. */
  void onShardFilled() {
    if (unfilled.decrementAndGet() == 0 && isEmptied) {
      onFilled.run();
    }
  }

  private ShardSyncState of(int partition) {
    return shards.get(Share.shardOf(partition, shards.size()));
  }

  @Override
  public boolean isCurrent(int partition) {
    return of(partition).isCurrent(partition);
  }

  @Override
  public boolean isSurelyCurrent(int partition) {
    return of(partition).isSurelyCurrent(partition);
  }

  @Override
  public void onMissed(int partition) {
    of(partition).onMissed(partition);
  }

  @Override
  public void onLockLost(int partition) {
    of(partition).onLockLost(partition);
  }

  /** Whether a replica has lost a lock, and has not been current since; from any thread. */
  public boolean hasLostLocks() {
    for (ShardSyncState shard : shards) {
      if (shard.hasLostLocks()) {
        return true;
      }
    }
    return false;
  }

  @Override
  public long wokenNanos(int partition) {
    return of(partition).wokenNanos();
  }

  @Override
  public void onPassedOver(NodeName coordinator, int partition) {
    Owners owners = ring.owners(partition);
    if (owners.ownPlace() >= 0
        && (!owners.include(coordinator) || owners.precedes(ring.self(), coordinator))) {
      onMissed(partition);
    }
  }

  /**
   * Tells the owners that this node can reach: a bad link to the coordinator may be the very reason
   * why they were passed over.
   */
  @Override
  public void onPassedOverStored(NodeName coordinator, int partition) {
    Owners owners = ring.owners(partition);
    boolean isOwner = owners.ownPlace() >= 0;
    for (NodeName owner : owners.committed()) {
      if (owner.equals(coordinator)) {
        return;
      }
      if (!owner.equals(ring.self()) && ring.health().isReachable(owner)) {
        passed.tell(partition, owner, owners.epoch(), isOwner);
      }
    }
  }

  /** The peer cannot be reached any more; from any thread. */
  public void onUnreachable(NodeName peer) {
    passed.onUnreachable(peer);
  }

  /** How many own replicas are not current; from any thread. */
  public int notCurrent() {
    return shards.stream().mapToInt(ShardSyncState::notCurrent).sum();
  }

  /** As {@link ShardSyncState#addLagTo}, for all shards. */
  public void addLagTo(BitSet behind, BitSet undelivered) {
    shards.forEach(shard -> shard.addLagTo(behind, undelivered));
  }

  /** Whether all own replicas are current; false without a table. From any thread. */
  public boolean areAllCurrent() {
    return shards.stream().allMatch(ShardSyncState::areAllCurrent);
  }
}
