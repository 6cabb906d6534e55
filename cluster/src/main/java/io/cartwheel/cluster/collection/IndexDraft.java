package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.collection.tree.CountedTree;
import io.cartwheel.cluster.collection.tree.Pages;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The index of a key with the changes of its {@link Edits}. Most commands change something and are
 * done, so the stored index is copied and updated only for one that then asks for an order.
 */
@NullMarked
final class IndexDraft {
  private final StoredKey stored;

  /** The changes that the index lacks. */
  private final List<KnownElement> unindexed = new ArrayList<>();

  private ElementIndex index;
  private boolean isIndexOwn;

  IndexDraft(StoredKey stored, ElementIndex index) {
    this.stored = stored;
    this.index = index;
  }

  void beforeChange(KnownElement known) {
    if (known.isIndexed()) {
      unindexed.add(known);
    }
  }

  void clear() {
    unindexed.clear();
    index = new ElementIndex(new CountedTree(Pages.over(stored::page)));
    isIndexOwn = true;
  }

  /** The index with all changes, for the orders of one kind. */
  ElementIndex ordering(ElementKind kind) {
    if (kind == ElementKind.FIELD
        && !unindexed.isEmpty()
        && index.canStayPacked(unindexed.size())) {
      followInPack();
    }
    return current();
  }

  /** A small hash is listed in the order of its pack, which is cheaper to copy than to index. */
  private void followInPack() {
    List<Pack.Entry> written = new ArrayList<>(unindexed.size());
    for (KnownElement known : unindexed) {
      written.add(new Pack.Entry(known.id().element(), new StoredRow(known.row(), null)));
      known.markIndexed();
    }
    unindexed.clear();
    index = index.packedWith(written, Pages.over(stored::page));
    isIndexOwn = true;
  }

  /** The index with all changes. */
  ElementIndex current() {
    if (!unindexed.isEmpty()) {
      if (unindexed.size() > RowChange.TOGETHER) {
        requirePages();
      }
      if (!isIndexOwn) {
        index = index.in(Pages.over(stored::page, stored::onMissed));
        isIndexOwn = true;
      }
      for (int from = 0; from < unindexed.size(); from += RowChange.TOGETHER) {
        if (!index.tryFollow(unindexedFrom(from))) {
          // Otherwise the command would run again for each page that the later changes miss.
          arePagesResident(from + RowChange.TOGETHER);
          throw new CacheMiss();
        }
      }
      unindexed.forEach(KnownElement::markIndexed);
      unindexed.clear();
    }
    return index;
  }

  /**
   * Makes sure that the pages which the changes concern are in memory; others are fetched together.
   */
  void requirePages() {
    if (!unindexed.isEmpty() && stored.missesPages() && !arePagesResident(0)) {
      throw new CacheMiss();
    }
  }

  /** Whether the pages of the changes from this one on are in memory; requests the missing ones. */
  boolean arePagesResident(int first) {
    boolean areResident = true;
    for (int from = first;
        from < unindexed.size() && !index.isOnePage();
        from += RowChange.TOGETHER) {
      areResident &= index.canFollow(unindexedFrom(from));
    }
    return areResident;
  }

  private List<RowChange> unindexedFrom(int from) {
    int to = Math.min(unindexed.size(), from + RowChange.TOGETHER);
    List<RowChange> changes = new ArrayList<>(to - from);
    for (int i = from; i < to; i++) {
      changes.add(unindexed.get(i).unindexedChange());
    }
    return changes;
  }
}
