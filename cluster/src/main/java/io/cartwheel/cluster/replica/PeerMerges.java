package io.cartwheel.cluster.replica;

import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.Message.KeyedRow;
import io.cartwheel.cluster.message.Message.Merge;
import io.cartwheel.cluster.message.Message.MergeRows;
import io.cartwheel.cluster.message.Message.Merged;
import io.cartwheel.cluster.message.Message.Overloaded;
import io.cartwheel.cluster.replica.rows.Disk;
import io.cartwheel.cluster.replica.rows.PeerUpdates;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.shard.Freshness;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Merges the rows that peers send into those of one shard, and answers once they are stored. On the
 * shard's loop only.
 */
final class PeerMerges {
  private final Shard shard;
  private final Ring ring;
  private final Disk disk;
  private final RowStore rows;
  private final PeerUpdates updates;
  private final Hints hints;
  private final Freshness freshness;
  private final long oldestMergeMillis;

  private final Arrivals arrivals;

  /**
   * @param oldestMergeMillis what was read longer ago than this is not merged
   */
  PeerMerges(
      Shard shard,
      Disk disk,
      RowStore rows,
      Hints hints,
      Freshness freshness,
      Arrivals arrivals,
      long oldestMergeMillis) {
    this.shard = shard;
    this.arrivals = arrivals;
    this.ring = shard.ring();
    this.disk = disk;
    this.rows = rows;
    this.updates = new PeerUpdates(rows);
    this.hints = hints;
    this.freshness = freshness;
    this.oldestMergeMillis = oldestMergeMillis;
  }

  /** A peer asks to merge a row into ours. */
  void onMerge(NodeName from, Merge asked) {
    EntryId id = asked.entry();
    if (!admits(from, asked, asked.readTime(), asked.passesOver(), ring.isForeign(id))) {
      return;
    }
    Merging merging = new Merging(from, asked);
    if (merging.bytes > ByteBudget.SMALL_BYTES) {
      // What is long has to find room, or go, at once.
      merging.begin();
    } else {
      arrivals.add(id, merging::begin);
    }
  }

  /** A peer asks to put rows in place of ours. */
  void onOverwrite(NodeName from, Message.Overwrite asked) {
    // What came before may be of the same keys.
    arrivals.runAll();
    Ownership ownership = ring.ownership();
    if (ownership == null) {
      shard.send(from, new Message.NotServing(asked.id(), asked.partition()));
    } else if (admits(from, asked, asked.readTime(), false, false)) {
      new Overwriting(shard, rows, hints, freshness, asked).begin(from, ownership);
    }
  }

  /** A peer asks to merge the rows of one write into ours. */
  void onMergeRows(NodeName from, MergeRows asked) {
    boolean isAnyForeign = false;
    for (KeyedRow row : asked.rows()) {
      isAnyForeign |= ring.isForeign(row.entry());
    }
    if (admits(from, asked, asked.readTime(), asked.passesOver(), isAnyForeign)) {
      new MergingRows(from, asked).begin();
    }
  }

  /** Whether a merge may begin; if not, tells the asker. */
  private boolean admits(
      NodeName from, Message.Request asked, long readTime, boolean passesOver, boolean isForeign) {
    if (shard.hybrid().nowMillis() - HybridClock.millisOf(readTime) > oldestMergeMillis) {
      disk.metrics().oldMerges.inc();
      shard.send(from, new Overloaded(asked.id()));
      return false;
    }
    if (passesOver) {
      freshness.onPassedOver(from, asked.partition());
    }
    if (isForeign && (!hints.hasRoom() || ring.isToGo(ring.self()))) {
      // A node that cannot remember for whom it keeps a row does not take it in, nor does one that
      // may be gone before it could hand it on.
      hints.onRefused();
      shard.send(from, new Overloaded(asked.id()));
      return false;
    }
    return true;
  }

  /** A merge under way: makes the new row from ours, and answers once that is stored. */
  private final class Merging implements PeerUpdates.Step, Runnable {
    private final NodeName from;
    private final Merge asked;
    private final long bytes;
    private boolean refused;
    private Row held = Row.EMPTY;

    Merging(NodeName from, Merge asked) {
      this.from = from;
      this.asked = asked;
      this.bytes = KeyedRow.sizeOf(asked.entry(), asked.row());
    }

    void begin() {
      if (!updates.tryUpdate(asked.entry(), bytes, this, asked.toDisk(), this)) {
        shard.send(from, new Overloaded(asked.id()));
      }
    }

    /** What is overwritten need not be read, but what is here already must not be written again. */
    @Override
    public boolean needsValues(StoredRow versions) {
      return !asked.row().isAheadOf(versions.row());
    }

    @Override
    public StoredRow apply(StoredRow stored) {
      EntryId id = asked.entry();
      StoredRow merged = stored.merge(asked.row());
      refused = lacksSpace(stored, merged);
      if (refused) {
        return stored;
      }
      keepFor(asked.hintFor(), id, asked.row());
      held = heldBeside(id, asked.row(), stored.row());
      return merged;
    }

    @Override
    public void run() {
      if (refused) {
        onNoSpace(from, asked);
        return;
      }
      if (hints.isDeparting(asked.entry())) {
        hints.whenTaken(List.of(asked.entry()), this::answer);
      } else {
        answer();
      }
    }

    private void answer() {
      if (asked.passesOver()) {
        freshness.onPassedOverStored(from, asked.partition());
      }
      shard.send(
          from,
          new Merged(
              asked.id(),
              freshness.isCurrent(asked.partition()),
              !ring.isForeign(asked.entry()),
              asked.toDisk() ? hints.table().lacking(asked.entry()) : List.of(),
              held));
    }
  }

  /** The same for the rows of one write: one step and one batch for all, or none is stored. */
  private final class MergingRows {
    private final NodeName from;
    private final MergeRows asked;

    private boolean refused;
    private boolean heldMore;

    MergingRows(NodeName from, MergeRows asked) {
      this.from = from;
      this.asked = asked;
    }

    void begin() {
      if (!updates.tryMerge(asked.rows(), this::merge, this::onCommitted)) {
        shard.send(from, new Overloaded(asked.id()));
      }
    }

    private List<StoredRow> merge(List<StoredRow> ours) {
      List<StoredRow> merged = new ArrayList<>(ours.size());
      for (int i = 0; i < ours.size(); i++) {
        Row theirs = asked.rows().get(i).row();
        merged.add(ours.get(i).merge(theirs));
        refused |= lacksSpace(ours.get(i), merged.get(i));
        heldMore |= !heldBeside(asked.rows().get(i).entry(), theirs, ours.get(i).row()).isEmpty();
      }
      if (refused) {
        return ours;
      }
      asked.rows().forEach(row -> keepFor(asked.hintFor(), row.entry(), row.row()));
      return merged;
    }

    private void onCommitted() {
      if (refused) {
        onNoSpace(from, asked);
      } else {
        hints.whenTaken(asked.rows().stream().map(KeyedRow::entry).toList(), this::answer);
      }
    }

    private void answer() {
      if (asked.passesOver()) {
        freshness.onPassedOverStored(from, asked.partition());
      }
      shard.send(
          from,
          new Message.RowsMerged(asked.id(), freshness.isCurrent(asked.partition()), heldMore));
    }
  }

  private boolean lacksSpace(StoredRow before, StoredRow merged) {
    return ring.isDiskLow(ring.self()) && merged.row().hasValueBeside(before.row());
  }

  private void onNoSpace(NodeName from, Message.Request asked) {
    disk.metrics().noSpace.inc();
    shard.send(from, new Overloaded(asked.id()));
  }

  private void keepFor(@Nullable NodeName target, EntryId id, Row row) {
    if (target != null && ring.ownersOf(id).isKeeper(target)) {
      hints.add(target, id, row);
    }
  }

  /** Our row if it holds live siblings that the merge does not cover, else empty. */
  private Row heldBeside(EntryId id, Row merge, Row ours) {
    for (int i = 0; i < ours.count(); i++) {
      if (!merge.context().covers(ours.sibling(i))
          && ours.sibling(i).isLive(shard.hybrid().expiry().nowMillis())) {
        // The answer must not be delayed or refused because of the size of what it tells besides.
        boolean isLarge = KeyedRow.sizeOf(id, ours) > RowComparison.LARGE_BYTES;
        return isLarge ? ours.versionsOnly() : ours;
      }
    }
    return Row.EMPTY;
  }
}
