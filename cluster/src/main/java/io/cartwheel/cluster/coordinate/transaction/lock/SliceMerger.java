package io.cartwheel.cluster.coordinate.transaction.lock;

import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.TransactionMessages.Apply;
import io.cartwheel.cluster.message.TransactionMessages.Slice;
import io.cartwheel.cluster.message.TransactionMessages.Verdict;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.TransactionStorage;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.RowNews;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Merges the rows of commit records, and ends their locks with the last slice. On the shard's loop
 * only.
 */
final class SliceMerger {
  private final RequestShard shard;
  private final TransactionStorage storage;
  private final Holders holders;
  private final BasePulls pulls;

  SliceMerger(RequestShard shard, TransactionStorage storage, Holders holders) {
    this.shard = shard;
    this.storage = storage;
    this.holders = holders;
    this.pulls = new BasePulls(shard);
  }

  /**
   * @param reply not called for a slice without rows
   */
  void onApply(NodeName from, Apply asked, Consumer<Message> reply) {
    apply(from, asked, Map.of(), reply);
  }

  /**
   * @param pulled what {@link BasePulls} has found for the patches that this replica cannot apply
   */
  private void apply(
      NodeName from, Apply asked, Map<EntryId, Row> pulled, Consumer<Message> reply) {
    holders.onEnded(asked.attemptId());
    Slice slice = asked.slice();
    if (slice.isEmpty()) {
      holders.unlock(asked.attemptId(), asked.partition(), slice.copies());
      return;
    }
    Message refusal = shard.ring().refusal(from, asked);
    if (refusal != null) {
      reply.accept(refusal);
    } else if (!admits(asked) || !new Merging(from, asked, pulled, reply).begin()) {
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
    private final NodeName from;
    private final Map<EntryId, Row> pulled;
    private boolean lacksSpace;

    /** The keys whose patch no owner can apply any more. */
    private Set<EntryId> lostPatches = Set.of();

    /** A row whose patch cannot be applied yet, so that nothing of the slice is merged. */
    private @Nullable KeyedRow unapplied;

    Merging(NodeName from, Apply asked, Map<EntryId, Row> pulled, Consumer<Message> reply) {
      this.from = from;
      this.pulled = pulled;
      this.reply = reply;
      this.asked = asked;
      this.slice = asked.slice();
    }

    boolean begin() {
      if (slice.coordinator() != null) {
        shard.freshness().onPassedOver(slice.coordinator(), asked.partition());
      }
      holders.beforeMerge(asked.attemptId(), asked.partition(), slice.copies(), slice.isLast());
      boolean maySwap =
          !slice.swaps().isEmpty()
              && !slice.hasPatches()
              && asked.hintFor() == null
              && !isDiskLow();
      if (maySwap
          && storage.trySwap(slice, (rows, ours) -> merge(rows, ours, false), this::onStored)) {
        return true;
      }
      List<KeyedRow> rows = slice.allRows();
      return storage.tryMerge(rows, ours -> merge(rows, ours, isDiskLow()), this::onStored);
    }

    /**
     * A stored lock must not end without its rows, so they go into the disk's reserve. So do those
     * of a removal, whose executor has checked that they leave the room for a compaction.
     */
    private boolean isDiskLow() {
      return shard.health().isDiskLow(shard.self())
          && !slice.isRemoval()
          && !holders.isStrict(asked.attemptId());
    }

    private List<StoredRow> merge(List<KeyedRow> rows, List<StoredRow> ours, boolean isDiskLow) {
      List<StoredRow> merged = new ArrayList<>(ours.size());

      for (int i = 0; i < ours.size(); i++) {
        if (isDiskLow && rows.get(i).patchesValueBeside(ours.get(i).row())) {
          // The string would be rebuilt, or even pulled from another owner, only to be dropped.
          lacksSpace = true;
          return ours;
        }
        Row theirs = rebuilt(rows.get(i), ours.get(i).row());
        if (theirs == null) {
          unapplied = rows.get(i);
          return ours;
        }
        merged.add(ours.get(i).merge(theirs));
        lacksSpace |= isDiskLow && RowNews.hasValueBeside(merged.get(i).row(), ours.get(i).row());
      }
      if (lacksSpace) {
        return ours;
      }
      boolean isSynced = slice.isSynced();
      ActorLoan loan = null;
      for (int i = 0; i < ours.size(); i++) {
        KeyedRow theirs = rows.get(i);
        // A key's rows follow each other, its head first.
        if (i == 0 || theirs.entry() instanceof Key) {
          loan = holders.findLoan(asked.attemptId(), asked.partition(), Key.of(theirs.entry()));
          isSynced |= shard.ring().keyspaces().of(theirs.entry()).fsync() == Keyspace.Fsync.ONE;
        }
        if (loan != null && !lostPatches.contains(theirs.entry())) {
          merged.set(i, loan.adopt(theirs, merged.get(i)));
        }
        if (asked.hintFor() != null) {
          Row kept = theirs.patch() == null ? theirs.row() : merged.get(i).row();
          shard.rows().keepFor(asked.hintFor(), theirs.entry(), kept);
        }
      }
      if (isSynced) {
        // The record is on one disk, and is deleted once the owners have answered.
        shard.rows().whenStored(Durability.SYNCED, () -> {});
      }
      return merged;
    }

    /** The row with as much of its value as the merge needs; null if that is lacking. */
    private @Nullable Row rebuilt(KeyedRow theirs, Row ours) {
      if (!theirs.patchesValueBeside(ours)) {
        return theirs.row();
      }
      if (shard.rows().isStalled()) {
        // The budget has counted only the patch, and the string would stay until the commit.
        return null;
      }
      Row whole = pulled.get(theirs.entry());
      if (whole == null) {
        return storage.applyPatch(from, theirs, ours);
      }
      if (whole.isEmpty() && !theirs.row().sibling(0).isLive(shard.hybrid().expiry().nowMillis())) {
        // The string has expired with its base, and its version is all that would be kept.
        return theirs.row().withEach(Sibling::stripped);
      }
      if (whole.isEmpty()) {
        lostPatches = new HashSet<>(lostPatches);
        lostPatches.add(theirs.entry());
      }
      return whole;
    }

    private void onPulled(EntryId entry, @Nullable Row whole) {
      if (whole == null) {
        reply.accept(new Message.Overloaded(asked.id()));
      } else {
        Map<EntryId, Row> more = new HashMap<>(pulled);
        more.put(entry, whole);
        apply(from, asked, more, reply);
      }
    }

    private void onStored() {
      KeyedRow patched = unapplied;
      if (patched != null) {
        if (shard.rows().isStalled()
            || !pulls.tryAdd(asked, patched, whole -> onPulled(patched.entry(), whole))) {
          reply.accept(new Message.Overloaded(asked.id()));
        }
        return;
      }
      if (lacksSpace) {
        holders.breakLocks(asked.attemptId(), LockRecovery.Fate.UNKNOWN);
        reply.accept(new Verdict(asked.id(), false));
        return;
      }
      if (slice.coordinator() != null) {
        shard.freshness().onPassedOverStored(slice.coordinator(), asked.partition());
      }
      if (lostPatches.isEmpty()) {
        reply.accept(new Verdict(asked.id(), true));
      } else {
        // A hint may still hold the string under its dot, so the lent actor must be retired. The
        // other keys stay locked until they have their rows.
        holders.breakLocksOf(asked.attemptId(), lostPatches);
        reply.accept(new MergeMessages.PatchRefused(asked.id()));
      }
      if (slice.isLast()) {
        holders.unlock(asked.attemptId(), asked.partition(), slice.copies());
      }
    }
  }
}
