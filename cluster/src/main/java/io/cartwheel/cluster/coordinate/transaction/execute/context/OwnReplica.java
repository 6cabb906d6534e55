package io.cartwheel.cluster.coordinate.transaction.execute.context;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackBase;
import io.cartwheel.cluster.collection.SharedSnapshot;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.message.Attempt;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.shard.KeyLocks;
import io.cartwheel.cluster.shard.OptimisticReads;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * This node's keys as its executors read them, without waiting for a loop. Safe for use by all
 * threads.
 *
 * @param shards in order of their indices; empty at a gateway, which owns no key
 */
public record OwnReplica(List<Part> shards, Pack.Limits packing) {
  public record Part(KeyLocks locks, OptimisticReads reads) {}

  /** As {@link OptimisticReads#peek}; null also if another attempt is about to change the key. */
  public @Nullable PackBase peek(KeyReplicas key, Attempt reader) {
    Part shard = shardOf(key);
    KeyLocks.Lock lock = shard.locks.getShared(key.entry());
    return lock == null || lock.holder().id().equals(reader.id())
        ? shard.reads.peek(Key.of(key.entry()))
        : null;
  }

  /** Null unless the attempt has opened the key here, and it has elements. */
  public @Nullable SharedSnapshot snapshot(KeyReplicas key, Attempt reader) {
    KeyLocks.Lock lock = shardOf(key).locks.getShared(key.entry());
    return lock != null && lock.holder().id().equals(reader.id()) ? lock.snapshot() : null;
  }

  private Part shardOf(KeyReplicas key) {
    return shards.get(Share.shardOf(key.partition(), shards.size()));
  }
}
