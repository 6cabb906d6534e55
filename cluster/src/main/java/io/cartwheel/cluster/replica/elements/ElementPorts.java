package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.StoredIndexes;
import io.cartwheel.cluster.replica.rows.Walker;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.Shard;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * What the collections of one shard work with.
 *
 * @param whenTaken runs a task once these entries may be acknowledged, though their partition moves
 * @param budget for the rows that are fetched for steps, or kept for snapshots; shared by all
 *     shards
 * @param oldestMergeMillis what was read longer ago than this is not merged
 * @param packing which collections are stored as one record
 */
public record ElementPorts(
    Shard shard,
    RowStore rows,
    Disk disk,
    Walker walker,
    StoredIndexes indexes,
    BiConsumer<List<EntryId>, Runnable> whenTaken,
    ByteBudget budget,
    long oldestMergeMillis,
    Pack.Limits packing) {
  EventLoop loop() {
    return shard.loop();
  }

  Ring ring() {
    return shard.ring();
  }
}
