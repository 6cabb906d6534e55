package io.cartwheel.cluster.replica;

import io.cartwheel.cluster.collection.DiskNeeds;
import io.cartwheel.cluster.collection.PackSwap;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.message.MergeMessages.Merge;
import io.cartwheel.cluster.message.MergeMessages.Merged;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.Message.Overloaded;
import io.cartwheel.cluster.replica.hints.Hints;
import io.cartwheel.cluster.replica.rows.PeerUpdates;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.InSyncState;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.RowNews;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.cluster.version.StringPatch;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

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
  private final ContextRepair contexts;
  private final Hints hints;
  private final InSyncState inSync;
  private final long oldestMergeMillis;

  /**
   * @param oldestMergeMillis what was read longer ago than this is not merged
   */
  PeerMerges(
      Shard shard,
      Disk disk,
      RowStore rows,
      Hints hints,
      InSyncState inSync,
      long oldestMergeMillis) {
    this.shard = shard;
    this.ring = shard.ring();
    this.disk = disk;
    this.rows = rows;
    this.updates = new PeerUpdates(rows);
    this.contexts = new ContextRepair(shard, rows, updates);
    this.hints = hints;
    this.inSync = inSync;
    this.oldestMergeMillis = oldestMergeMillis;
  }

  /** A peer asks to merge rows into ours. */
  void onMerge(NodeName from, Merge asked, Consumer<Message.Reply> reply) {
    if (!admits(from, asked) || !new Merging(from, asked, reply).begin()) {
      reply.accept(new Overloaded(asked.id()));
    }
  }

  private boolean admits(NodeName from, Merge asked) {
    long readTime = asked.readTime();
    if (shard.hybrid().nowMillis() - HybridClock.millisOf(readTime) > oldestMergeMillis) {
      disk.metrics().oldMerges.inc();
      return false;
    }
    if (asked.passesOver()) {
      inSync.onPassedOver(from, asked.partition());
    }
    if (hasForeignRow(asked) && (lacksRoomFor(asked) || ring.isToGo(ring.self()))) {
      // A node that cannot store a hint does not take in another's row, nor does one that may be
      // gone before it could hand the row off.
      hints.onRefused();
      return false;
    }
    return true;
  }

  /** Tombstones for rows that are held already only make room. */
  private boolean lacksRoomFor(Merge asked) {
    return !hints.hasCapacity()
        && asked.rows().stream()
            .anyMatch(one ->
                one.patch() != null
                    || RowNews.hasValueBeside(one.row(), Row.EMPTY)
                    || !hints.table().isHeld(one.entry()));
  }

  private boolean hasForeignRow(Merge asked) {
    List<KeyedRow> rows = asked.decodedRows();
    for (int i = 0; i < rows.size(); i++) {
      if (ring.isForeign(rows.get(i).entry())) {
        return true;
      }
    }
    return false;
  }

  /** A merge under way. All its rows are stored in one step and one batch, or none is. */
  private final class Merging implements PeerUpdates.Step, Runnable {
    private final NodeName from;
    private final Merge asked;
    private final Consumer<Message.Reply> reply;
    private boolean lacksSpace;
    private boolean heldMore;
    private boolean isSwapped;
    private boolean isPatchRefused;
    private boolean isOverloaded;
    private Row held = Row.EMPTY;

    Merging(NodeName from, Merge asked, Consumer<Message.Reply> reply) {
      this.reply = reply;
      this.from = from;
      this.asked = asked;
    }

    /** Returns false if too many merges are waiting already. */
    boolean begin() {
      PackSwap swap = asked.swap();
      isSwapped =
          swap != null
              && asked.hintFor() == null
              && !asked.toDisk()
              && !ring.health().isDiskLow(ring.self())
              && updates.trySwap(swap, this);
      if (isSwapped) {
        return true;
      }
      return asked.rows().size() == 1
          ? updates.tryUpdate(
              asked.entry(), asked.rows().get(0).sizeBytes(), this, asked.toDisk(), this)
          : updates.tryMerge(asked.rows(), this::mergeAll, this);
    }

    /** What is overwritten need not be read, but what is here already must not be written again. */
    @Override
    public boolean needsValues(StoredRow versions) {
      StringPatch patch = asked.rows().get(0).patch();
      return !RowNews.supersedes(asked.row(), versions.row())
          || (patch != null && patch.baseIn(versions.row()) != null);
    }

    @Override
    public StoredRow apply(StoredRow ours) {
      StoredRow merged = merge(asked.rows().get(0), ours);
      if (heldMore) {
        // The answer must not be delayed or refused because of the size of what it tells besides.
        boolean isLarge = KeyedRow.sizeOf(asked.entry(), ours.row()) > RowComparison.LARGE_BYTES;
        held = isLarge ? ours.row().versionsOnly() : ours.row();
      }
      return accept(List.of(merged)) ? merged : ours;
    }

    private List<StoredRow> mergeAll(List<StoredRow> ours) {
      List<StoredRow> merged = new ArrayList<>(ours.size());
      for (int i = 0; i < ours.size(); i++) {
        merged.add(merge(asked.rows().get(i), ours.get(i)));
      }
      return accept(merged) ? merged : ours;
    }

    /** The sender's row with as much of its value as the merge needs; empty if that is lacking. */
    private Row rebuilt(KeyedRow theirs, Row ours) {
      if (!theirs.patchesValueBeside(ours)) {
        return theirs.row();
      }
      if (ring.health().isDiskLow(ring.self())) {
        // A refusal of the patch would bring the whole string, for which there is no space either.
        lacksSpace = true;
        return Row.EMPTY;
      }
      if (updates.isStalled()) {
        // The stall began while the base was read. The budget has counted only the patch, and the
        // whole string would stay in memory until the commit.
        isOverloaded = true;
        return Row.EMPTY;
      }
      Row whole = updates.applyPatch(from, theirs, ours);
      isPatchRefused |= whole == null;
      return whole == null ? Row.EMPTY : whole;
    }

    private StoredRow merge(KeyedRow sent, StoredRow ours) {
      Row theirs = rebuilt(sent, ours.row());
      StoredRow merged = ours.merge(theirs);
      isOverloaded |=
          sent.sizeBytes() > RowComparison.LARGE_BYTES
              && rows.refusesMerge(ours.row(), merged.row());
      lacksSpace |=
          ring.health().isDiskLow(ring.self())
              && DiskNeeds.addsData(sent.entry(), merged.row(), ours.row());
      for (int i = 0; i < ours.row().count(); i++) {
        Sibling sibling = ours.row().sibling(i);
        heldMore |=
            !theirs.context().covers(sibling)
                && sibling.isLive(shard.hybrid().expiry().nowMillis());
      }
      return merged;
    }

    /** Whether the merged rows are to be stored; if so, adds the hints that go with them. */
    private boolean accept(List<StoredRow> merged) {
      boolean isAccepted = !lacksSpace && !isPatchRefused && !isOverloaded;
      NodeName target = isAccepted ? asked.hintFor() : null;
      for (int i = 0; target != null && i < asked.rows().size(); i++) {
        KeyedRow row = asked.rows().get(i);
        if (ring.ownersOf(row.entry()).isKeeper(target)) {
          hints.add(target, row.entry(), row.patch() == null ? row.row() : merged.get(i).row());
        }
      }
      return isAccepted;
    }

    /** The step has been committed. */
    @Override
    public void run() {
      if (lacksSpace) {
        disk.metrics().noSpace.inc();
        reply.accept(new Overloaded(asked.id()));
      } else if (isOverloaded) {
        disk.metrics().overloads.inc();
        reply.accept(new Overloaded(asked.id()));
      } else if (isPatchRefused) {
        reply.accept(new MergeMessages.PatchRefused(asked.id()));
      } else if (hints.isDeparting(asked.entry())) {
        hints.whenTaken(asked.rows().stream().map(KeyedRow::entry).toList(), this::acknowledge);
      } else if (!held.isEmpty()) {
        rows.whenCopyable(asked.partition(), this::acknowledge);
      } else {
        acknowledge();
        PackSwap swap = asked.swap();
        if (swap != null && !isSwapped && !ring.isForeign(swap.key())) {
          contexts.afterMerge(from, asked, swap);
        }
      }
    }

    private void acknowledge() {
      if (asked.passesOver()) {
        inSync.onPassedOverStored(from, asked.partition());
      }
      reply.accept(
          new Merged(
              asked.id(),
              inSync.isCurrent(asked.partition()),
              !ring.isForeign(asked.entry()),
              asked.toDisk() ? hints.table().lacking(asked.entry()) : List.of(),
              heldMore,
              held));
      for (int i = 0; i < asked.replies().size(); i++) {
        // The coordinator has stored the rows, and now so has this node: together they are a
        // quorum.
        shard.calls().onReply(from, asked.replies().get(i));
      }
    }
  }
}
