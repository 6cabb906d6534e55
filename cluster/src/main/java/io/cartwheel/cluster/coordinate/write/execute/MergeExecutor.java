package io.cartwheel.cluster.coordinate.write.execute;

import io.cartwheel.cluster.collection.DiskNeeds;
import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.write.PendingWrite;
import io.cartwheel.cluster.coordinate.write.RemoteRows;
import io.cartwheel.cluster.coordinate.write.replicate.Mutation;
import io.cartwheel.cluster.environment.EventLoop.Phase;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Lifetimes;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Merges {@link RemoteRows} in one step, and replicates the merged rows. Had the other owners got
 * the rows directly, this node would fall out of sync, and its next write could miss a value just
 * read.
 */
final class MergeExecutor {
  private final RequestShard shard;
  private final WriteOperation operation;
  private final PendingWrite write;
  private final RemoteRows remote;
  private final Mutation mutation;
  private @Nullable Runnable onStoredHere;
  private boolean isStoredHere;

  MergeExecutor(RequestShard shard, WriteOperation operation, RemoteRows remote) {
    this.shard = shard;
    this.operation = operation;
    this.write = operation.group().requests().get(0);
    this.remote = remote;
    this.mutation = new Mutation(shard.ring(), remote.readTime());
  }

  void start() {
    shard
        .rows()
        .update(
            remote.rows().stream().map(KeyedRow::entry).toList(),
            this::step,
            KeyReplicas.durability(operation.keys()),
            this::onStoredHere);
  }

  private List<StoredRow> step(List<StoredRow> own) {
    List<StoredRow> merged = new ArrayList<>(own.size());
    boolean takesSpace = false;
    for (int i = 0; i < own.size(); i++) {
      merged.add(own.get(i).merge(remote.rows().get(i).row()));
      takesSpace |=
          DiskNeeds.addsData(remote.rows().get(i).entry(), merged.get(i).row(), own.get(i).row());
    }
    // An old row may hold a value whose tombstone has been purged since.
    if (!shard.isRecent(remote.readTime())
        || operation.refusal(List.of(write)) != null
        || (takesSpace && operation.noSpace(write) != null)) {
      shard.loop().execute(() -> operation.refuseAll(AttemptResult.BUSY));
      return own;
    }
    for (int i = 0; i < own.size(); i++) {
      EntryId entry = remote.rows().get(i).entry();
      mutation.add(
          KeyReplicas.of(shard.ring(), entry), entry, own.get(i).row(), merged.get(i).row());
      reportExpiry(entry, own.get(i).row(), merged.get(i).row());
      remote.onMerged().accept(entry, merged.get(i).row());
    }
    write.onExecuted(true);
    shard.loop().atTurnEnd(Phase.STAMP, this::replicate);
    return merged;
  }

  /** A write from before the deadline is a renewal that has come late. */
  private void reportExpiry(EntryId entry, Row before, Row after) {
    if (entry instanceof Key
        && shard.events().areWanted()
        && shard.freshness().isCurrent(operation.keys().get(0).partition())
        && Lifetimes.isWrittenAfterEnd(before, after, shard.hybrid().expiry().nowMillis())) {
      shard.events().onFoundExpired(entry, Lifetimes.lastMillis(before));
    }
  }

  private void replicate() {
    onStoredHere = operation.replicate(List.of(write), mutation);
    operation.finish();
    if (isStoredHere) {
      onStoredHere();
    }
  }

  /** After a wait for the disk, the commit may come before {@link #replicate}. */
  private void onStoredHere() {
    isStoredHere = true;
    if (onStoredHere != null) {
      onStoredHere.run();
    }
  }
}
