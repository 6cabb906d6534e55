package io.cartwheel.cluster.antientropy;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.replica.ReplicaService;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.shard.PeerHealth;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.stream.StreamQueue;
import io.cartwheel.cluster.version.HybridClock;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What one shard's exchanges work with.
 *
 * @param freshness of the node's replicas
 * @param streams of the same shard
 * @param random decides on jitter, and on the order of partitions
 */
public record RepairPorts(
    Shard shard,
    ReplicaService replica,
    ReplicaSyncState freshness,
    StreamQueue streams,
    SplittableRandom random) {

  int index() {
    return shard.index();
  }

  FullCopies copies() {
    return freshness.ofShard(index()).copies();
  }

  Ring ring() {
    return shard.ring();
  }

  PeerHealth health() {
    return shard.health();
  }

  EventLoop loop() {
    return shard.loop();
  }

  Clock clock() {
    return shard.clock();
  }

  HybridClock hybrid() {
    return shard.hybrid();
  }

  @Nullable PartitionTable table() {
    return shard.ring().table();
  }

  /** The keys that are kept in at least this many copies. */
  Predicate<EntryId> keptIn(int leastCopies) {
    return key -> shard.ring().keyspaces().of(key).n() >= leastCopies;
  }

  /**
   * The root as it is compared. It includes the partition's epoch, so that nodes with different
   * entries for the partition find that it differs, and then why.
   */
  long root(int partition, int leastCopies) {
    return replica.roots().root(partition, leastCopies) ^ (ring().epochOf(partition) - 1);
  }
}
