package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.ElementIndex;
import io.cartwheel.cluster.collection.Items;
import io.cartwheel.cluster.collection.tree.Item;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.version.ElementContext;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Sifts the rows of an index's doubtful items, a slice after each commit: the floor has risen above
 * a part of a collection, as when a DEL meets a concurrent add. On the shard's loop only.
 */
final class IndexRevalidator {
  private static final int SLICE_ITEMS = 512;
  private static final int SLICE_BYTES = 1 << 20;

  private final OpenKey open;
  private List<Runnable> waiting = new ArrayList<>();
  private boolean isUnderWay;

  /** All items up to {@link #after} have been sifted by this. */
  private ElementContext context = ElementContext.NONE;

  private byte[] after = Items.FIRST;

  IndexRevalidator(OpenKey open) {
    this.open = open;
  }

  /** Whether no item is doubtful; if any is, sees to it. */
  boolean isSifted(ElementIndex index) {
    boolean isSifted = index.doubtfulTime() == 0;
    if (!isSifted && !isUnderWay) {
      isUnderWay = true;
      open.use();
      open.ports.loop().execute(this::next);
    }
    return isSifted;
  }

  /** Runs a task when it is not under way; at once if it is not now. */
  void whenDone(Runnable task) {
    if (isUnderWay) {
      waiting.add(task);
    } else {
      task.run();
    }
  }

  private void next() {
    open.read(this::slice, this::sift);
  }

  private List<EntryId> slice(ElementIndex index) {
    if (!context.floor().covers(index.context().floor())) {
      context = index.context();
      after = Items.FIRST;
    }
    List<EntryId> ids = new ArrayList<>();
    long bytes = 0;
    for (Item item : index.tree().upTo(index.doubtfulTime(), after, SLICE_ITEMS)) {
      if (bytes < SLICE_BYTES) {
        bytes += Items.sizeBytes(item);
        after = item.key();
        ids.add(ElementId.of(open.key, after));
      }
    }
    return ids;
  }

  private void sift(List<EntryId> ids) {
    if (!ids.isEmpty()) {
      sift(open, ids, context, this::next);
      return;
    }
    open.index().onSifted();
    open.onChanged();
    isUnderWay = false;
    List<Runnable> due = waiting;
    waiting = new ArrayList<>();
    due.forEach(Runnable::run);
    open.leave();
  }

  /** Sifts some rows, and runs {@code stored} after their commit. */
  static void sift(OpenKey open, List<EntryId> ids, ElementContext by, Runnable stored) {
    UnaryOperator<List<StoredRow>> step =
        rows -> {
          for (int i = 0; i < rows.size(); i++) {
            open.sift(ids.get(i), rows.get(i), by);
          }
          return rows;
        };
    open.ports.rows().update(ids, step, Durability.BUFFERED, stored);
  }
}
