package io.cartwheel.cluster.replica;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackChange;
import io.cartwheel.cluster.collection.PackRecord;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import java.util.ArrayList;
import java.util.List;

/**
 * Merges whole keys into one shard, a slice per turn of its loop. A key that is known to have no
 * row here is staged as it is, and a small collection as one record. Any other key takes the
 * ordinary merge. Either way its rows are staged in one step, and the listeners hear of them. On
 * the shard's loop only.
 */
public final class RecordMerge {
  /** A slice ends once it has so many rows. */
  private static final int SLICE_ROWS = 1_024;

  /** A key to merge. */
  public interface Item {
    Key key();

    /** All its rows, without local fields and with nothing below the floor. */
    Pack rows();

    /**
     * Whether to merge them. It is asked in the step that would stage them, and perhaps again after
     * a yes.
     *
     * @param head the key's present row, perhaps without values
     */
    boolean admits(StoredRow head);
  }

  private final EventLoop loop;
  private final RowStore rows;
  private final List<? extends Item> items;
  private final Runnable stored;
  private int next;

  /** The commits that the present slice waits for. */
  private int awaited;

  /**
   * @param stored run once all admitted keys are committed
   */
  public RecordMerge(EventLoop loop, RowStore rows, List<? extends Item> items, Runnable stored) {
    this.loop = loop;
    this.rows = rows;
    this.items = items;
    this.stored = stored;
  }

  public void start() {
    mergeSlice();
  }

  private void mergeSlice() {
    awaited++;
    for (int count = 0; count < SLICE_ROWS && next < items.size(); next++) {
      Item item = items.get(next);
      Pack theirs = item.rows();
      if (!tryAsNew(item, theirs)) {
        merge(item, theirs);
      }
      count += 1 + theirs.entries().size();
    }
    rows.then(Durability.BUFFERED, this::onCommitted);
  }

  private void onCommitted() {
    if (--awaited == 0) {
      loop.execute(next < items.size() ? this::mergeSlice : stored);
    }
  }

  /** Returns false if the key needs the ordinary merge. */
  private boolean tryAsNew(Item item, Pack theirs) {
    Key key = item.key();
    StoredRow ours = rows.lookup().latestVersions(key);
    if (ours == null || !ours.isAbsent()) {
      return false;
    } else if (!item.admits(ours)) {
      return true;
    } else if (theirs.head().row().elements().isEmpty()) {
      rows.stage(key, ours, theirs.head());
      return true;
    }
    return theirs.entries().size() <= Pack.Limits.MAX_ELEMENTS
        && rows.stager().tryStageFirst(PackChange.between(key, Pack.EMPTY, PackRecord.of(theirs)));
  }

  private void merge(Item item, Pack theirs) {
    List<EntryId> ids = new ArrayList<>(1 + theirs.entries().size());
    ids.add(item.key());
    theirs.entries().forEach(entry -> ids.add(ElementId.of(item.key(), entry.name())));
    awaited++;
    rows.update(
        ids,
        ours -> item.admits(ours.get(0)) ? merged(ours, theirs) : ours,
        Durability.BUFFERED,
        this::onCommitted);
  }

  private static List<StoredRow> merged(List<StoredRow> ours, Pack theirs) {
    List<StoredRow> merged = new ArrayList<>(ours.size());
    merged.add(ours.get(0).merge(theirs.head().row()));
    for (int i = 1; i < ours.size(); i++) {
      merged.add(ours.get(i).merge(theirs.entries().get(i - 1).row().row()));
    }
    return merged;
  }
}
