package io.cartwheel.cluster.coordinate.transaction.commit;

import io.cartwheel.cluster.collection.PackSwap;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.BulkMessages.ApplyAll;
import io.cartwheel.cluster.message.BulkMessages.Part;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.TransactionMessages.MergeRequest;
import io.cartwheel.cluster.message.TransactionMessages.StoreRecord;
import io.cartwheel.cluster.message.TransactionMessages.Verdict;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.storage.Durability;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Stores and confirms a chunk that a {@link Witness} has staged, and merges the witness's own
 * shares of it. Nobody may see those rows before the record is stored. They follow it in the node's
 * log, so they need not wait for it if they share its batch, or stay hidden until a sync. On the
 * shard's loop only.
 */
@NullMarked
record RecordStoring(
    RequestShard shard,
    Confirmations confirmations,
    NodeName from,
    StoreRecord asked,
    Consumer<ApplyAll> merger) {
  /**
   * @param isNew whether this turn has staged the chunk
   */
  void start(WitnessedRecord record, boolean isNew) {
    List<Part> parts = ownParts();
    boolean mayMergeEarly =
        isNew
            && !parts.isEmpty()
            && !Confirmations.isOwnersCopy(asked)
            && !mayBeCopiedAtOnce(parts)
            && (!asked.toDisk() || areHiddenUntilSynced(parts));
    // With a member as executor, an unsynced record's shared batch can cost more packets.
    boolean mayShareBatch = asked.toDisk() || shard.health().gateways().contains(from);
    if (mayMergeEarly && mayShareBatch && areOfThisShard(parts)) {
      confirmWhenStored(record, () -> {});
      merge(parts);
    } else if (mayMergeEarly && asked.toDisk()) {
      shard.rows().whenWritten(onDisk -> syncWithRows(record, parts, onDisk));
    } else {
      confirmWhenStored(record, () -> merge(parts));
    }
  }

  private void confirmWhenStored(WitnessedRecord record, Runnable then) {
    Durability durability = asked.toDisk() ? Durability.SYNCED : Durability.BUFFERED;
    shard
        .rows()
        .whenStored(
            durability,
            () -> {
              confirm(record);
              then.run();
            });
  }

  /** A sync for the record alone would begin before the other shards have written their rows. */
  private void syncWithRows(WitnessedRecord record, List<Part> parts, Executor onDisk) {
    confirmations.afterMerge(asked.attemptId(), () -> onDisk.execute(() -> confirm(record)));
    merge(parts);
  }

  private void confirm(WitnessedRecord record) {
    if (asked.index() == asked.count() - 1) {
      record.onStored();
    }
    confirmations.onStored(from, asked);
  }

  private List<Part> ownParts() {
    MergeRequest merge = asked.merge();
    return merge == null || asked.count() > 1
        ? List.of()
        : CommitRecord.readParts(asked.chunk(), merge.shares());
  }

  private boolean areOfThisShard(List<Part> parts) {
    Share own = shard.share();
    return parts.stream()
        .allMatch(part -> Share.shardOf(part.partition(), own.shards()) == own.shard());
  }

  /** Rows leave for other sites, and for a partition's next owner, as soon as they are staged. */
  private boolean mayBeCopiedAtOnce(List<Part> parts) {
    Ring ring = shard.ring();
    return ring.table() == null
        || ring.sites().isLinked()
        || ring.keyspaceChange().isUnderWay()
        || !parts.stream().allMatch(part -> ring.owners(part.partition()).isSettled());
  }

  private boolean areHiddenUntilSynced(List<Part> parts) {
    Keyspaces keyspaces = shard.ring().keyspaces();
    Predicate<EntryId> isSynced = id -> keyspaces.of(id).fsync() == Keyspace.Fsync.ALWAYS;
    return parts.stream()
        .allMatch(part ->
            part.slice().rows().stream().map(KeyedRow::entry).allMatch(isSynced)
                && part.slice().swaps().stream().map(PackSwap::key).allMatch(isSynced));
  }

  private void merge(List<Part> parts) {
    MergeRequest merge = asked.merge();
    if (merge == null || parts.isEmpty()) {
      refuseMerge(shard, from, asked);
    } else {
      merger.accept(new ApplyAll(merge.id(), asked.attemptId(), asked.sentTime(), parts));
    }
  }

  static void refuseMerge(RequestShard shard, NodeName from, StoreRecord asked) {
    if (asked.merge() != null) {
      shard.send(from, new Verdict(asked.merge().id(), false));
    }
  }
}
