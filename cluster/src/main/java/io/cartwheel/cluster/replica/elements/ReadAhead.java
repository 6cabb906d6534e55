package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.ElementIndex;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Items;
import io.cartwheel.cluster.collection.tree.CountedTree;
import io.cartwheel.cluster.collection.tree.Item;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.ring.ElementId;
import java.util.List;

/**
 * While a long queue is emptied, brings its next rows and pages from the disk before they are
 * wanted, and a range at a time. Each replica does: it needs the row of an element to remove it. On
 * the shard's loop only.
 */
final class ReadAhead {
  /** After so many removals it is taken for a queue, if it is longer than the most that is read. */
  private static final int LEAST_REMOVED = 16;

  /** It keeps ahead by so many times what a commit removes. */
  private static final int LEAD = 4;

  private static final int LEAST_ROWS = 256;
  private static final int MAX_ROWS = 2_048;
  private static final int MAX_BYTES = 1 << 20;

  private final OpenKey open;
  private byte[] lastRemoved = {};
  private long removed;
  private int removedNow;

  /** So many rows at the end have been asked for. */
  private long ahead;

  private boolean isUnderWay;

  ReadAhead(OpenKey open) {
    this.open = open;
  }

  /** A live element has been removed. */
  void onRemoved(byte[] stored) {
    ElementKind kind = ElementKind.of(stored);
    if (kind == ElementKind.ITEM || kind == ElementKind.ENTRY) {
      lastRemoved = stored;
      removed++;
      removedNow++;
      ahead = Math.max(0, ahead - 1);
    }
  }

  void onCommitted() {
    int wanted = Math.max(LEAST_ROWS, Math.min(MAX_ROWS, LEAD * removedNow));
    boolean isDue = removedNow > 0 && removed >= LEAST_REMOVED && ahead < wanted / 2;
    removedNow = 0;
    if (isDue && !isUnderWay && !open.ports.rows().lookup().isBusyReading()) {
      isUnderWay = true;
      // Not in the midst of the commit.
      open.use();
      open.ports
          .loop()
          .execute(() -> open.read(index -> next(index, wanted), items -> read(items, wanted)));
    }
  }

  /** None unless the last removal was at an end. */
  private List<Item> next(ElementIndex index, int wanted) {
    CountedTree tree = index.tree();
    long first = tree.rank(new byte[] {lastRemoved[0]});
    long end = tree.rank(new byte[] {(byte) (lastRemoved[0] + 1)});
    long rank = tree.rank(lastRemoved);
    if (end - first <= MAX_ROWS || (rank != first && rank != end)) {
      return List.of();
    }
    long from = rank == first ? first + ahead : end - wanted;
    long to = from + wanted - ahead;
    return tree.keyBytes(from, to) > MAX_BYTES ? List.of() : tree.items(from, to);
  }

  private void read(List<Item> items, int wanted) {
    RowStore rows = open.ports.rows();
    if (items.stream().mapToLong(Items::sizeBytes).sum() <= MAX_BYTES) {
      for (Item item : items) {
        rows.readAmongMany(ElementId.of(open.key, item.key()), row -> {});
      }
    }
    ahead = wanted;
    isUnderWay = false;
    open.leave();
  }
}
