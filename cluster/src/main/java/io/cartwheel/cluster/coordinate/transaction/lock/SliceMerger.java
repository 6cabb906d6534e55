package io.cartwheel.cluster.coordinate.transaction.lock;

import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.TransactionMessages.Apply;
import io.cartwheel.cluster.message.TransactionMessages.Slice;
import io.cartwheel.cluster.message.TransactionMessages.Verdict;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.TransactionStorage;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Merges the rows of committed transactions, and ends their locks with the last slice. On the
 * shard's loop only.
 */
final class SliceMerger {
  private final RequestShard shard;
  private final TransactionStorage storage;
  private final Holders holders;

  SliceMerger(RequestShard shard, TransactionStorage storage, Holders holders) {
    this.shard = shard;
    this.storage = storage;
    this.holders = holders;
  }

  /**
   * @param reply not called for a slice without rows
   */
  void onApply(NodeName from, Apply asked, Consumer<Message> reply) {
    holders.onEnded(asked.attemptId());
    Slice slice = asked.slice();
    if (slice.isEmpty()) {
      holders.unlock(asked.attemptId(), asked.partition(), slice.copies());
      return;
    }
    Message refusal = shard.ring().refusal(from, asked);
    if (refusal != null) {
      reply.accept(refusal);
    } else if (!admits(asked) || !new Merging(reply, asked).begin()) {
      reply.accept(new Message.Overloaded(asked.id()));
    }
  }

  /**
   * The same rules as for any merge: no rows that may have been purged since, nor any that could
   * not be handed on.
   */
  private boolean admits(Apply asked) {
    Ring ring = shard.ring();
    boolean isForeign = !ring.owners(asked.partition(), asked.slice().copies()).isSelfKeeper();
    return shard.isRecent(asked.sentTime())
        && (!isForeign || (shard.rows().hasSpaceForOthers() && !ring.isToGo(shard.self())));
  }

  private final class Merging {
    private final Consumer<Message> reply;
    private final Apply asked;
    private final Slice slice;
    private boolean lacksSpace;

    Merging(Consumer<Message> reply, Apply asked) {
      this.reply = reply;
      this.asked = asked;
      this.slice = asked.slice();
    }

    boolean begin() {
      if (slice.coordinator() != null) {
        shard.freshness().onPassedOver(slice.coordinator(), asked.partition());
      }
      holders.beforeMerge(asked.attemptId(), asked.partition(), slice.copies(), slice.isLast());
      boolean maySwap = !slice.swaps().isEmpty() && asked.hintFor() == null && !isDiskLow();
      if (maySwap
          && storage.trySwap(slice, (rows, ours) -> merge(rows, ours, false), this::onStored)) {
        return true;
      }
      List<KeyedRow> rows = slice.allRows();
      return storage.tryMerge(rows, ours -> merge(rows, ours, isDiskLow()), this::onStored);
    }

    /** A stored lock must not end without its rows, so they go into the disk's reserve. */
    private boolean isDiskLow() {
      return shard.health().isDiskLow(shard.self()) && !holders.isStrict(asked.attemptId());
    }

    private List<StoredRow> merge(List<KeyedRow> rows, List<StoredRow> ours, boolean isDiskLow) {
      List<StoredRow> merged = new ArrayList<>(ours.size());

      for (int i = 0; i < ours.size(); i++) {
        merged.add(ours.get(i).merge(rows.get(i).row()));
        lacksSpace |= isDiskLow && merged.get(i).row().hasValueBeside(ours.get(i).row());
      }
      if (lacksSpace) {
        return ours;
      }
      boolean isSynced = false;
      ActorLoan loan = null;
      for (int i = 0; i < ours.size(); i++) {
        KeyedRow theirs = rows.get(i);
        // A key's rows follow each other, its head first.
        if (i == 0 || theirs.entry() instanceof Key) {
          loan = holders.findLoan(asked.attemptId(), asked.partition(), Key.of(theirs.entry()));
          isSynced |= shard.ring().keyspaces().of(theirs.entry()).fsync() == Keyspace.Fsync.ONE;
        }
        if (loan != null) {
          merged.set(i, loan.adopt(theirs, merged.get(i)));
        }
        if (asked.hintFor() != null) {
          shard.rows().keepFor(asked.hintFor(), theirs.entry(), theirs.row());
        }
      }
      if (isSynced) {
        // The record is on one disk, and is deleted once the owners have answered.
        shard.rows().whenStored(Durability.SYNCED, () -> {});
      }
      return merged;
    }

    private void onStored() {
      if (lacksSpace) {
        holders.breakLocks(asked.attemptId(), LockRecovery.Fate.UNKNOWN);
        reply.accept(new Verdict(asked.id(), false));
        return;
      }
      if (slice.coordinator() != null) {
        shard.freshness().onPassedOverStored(slice.coordinator(), asked.partition());
      }
      reply.accept(new Verdict(asked.id(), true));
      if (slice.isLast()) {
        holders.unlock(asked.attemptId(), asked.partition(), slice.copies());
      }
    }
  }
}
