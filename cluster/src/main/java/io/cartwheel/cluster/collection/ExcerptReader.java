package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.collection.tree.CountedTree;
import io.cartwheel.cluster.collection.tree.Item;
import io.cartwheel.cluster.collection.tree.Page;
import io.cartwheel.cluster.collection.tree.Pages;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.threshold.ClusterThreshold;
import io.cartwheel.cluster.threshold.Threshold;
import io.cartwheel.cluster.threshold.Thresholds;
import io.cartwheel.cluster.version.ElementSieve;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads {@link Excerpt}s from a stored key. Its methods throw {@link CacheMiss} only after they
 * have tried everything, so that the disk is asked for all of it together.
 */
public final class ExcerptReader {
  /** An index with no more items is sent whole with the lock. */
  private static final int SMALL_ITEMS = 64;

  /** Of a larger one, so many items at each end of each order: queues work there. */
  private static final int END_ITEMS = 8;

  private static final int RANGE_ITEMS = 2_048;

  private final StoredKey key;
  private final ElementIndex index;
  private final Map<Long, Excerpt.StoredPage> pages = new LinkedHashMap<>();
  private final List<Excerpt.ElementRow> rows = new ArrayList<>();
  private final Threshold maxBytes;
  private long bytes;
  private boolean hasMissed;

  private ExcerptReader(StoredKey key, Threshold maxBytes) {
    this.key = key;
    this.maxBytes = maxBytes;
    this.index = key.index().in(Pages.over(this::page));
  }

  /** What most commands need: all of a small collection, and the ends of a large one. */
  public static Excerpt first(StoredKey key, Thresholds<ClusterThreshold> thresholds) {
    ExcerptReader reader =
        new ExcerptReader(key, thresholds.get(ClusterThreshold.FIRST_EXCERPT_BYTES));
    long size = reader.index.tree().size();
    if (size <= SMALL_ITEMS) {
      reader.addRange(0, size, false);
    } else {
      ElementKind.ALL.forEach(reader::addEnds);
      reader.addFirstExpiry();
    }
    return reader.finish(0);
  }

  /** The answer to a request; it has at least the first page or element that was asked for. */
  public static Excerpt read(
      StoredKey key, Excerpt.Request wanted, Thresholds<ClusterThreshold> thresholds) {
    ExcerptReader reader = new ExcerptReader(key, thresholds.get(ClusterThreshold.EXCERPT_BYTES));
    for (int i = 0; i < wanted.pages().size() && !reader.isFull(); i++) {
      reader.hasMissed |= reader.page(wanted.pages().get(i)) == null;
    }
    for (int i = 0; i < wanted.elements().size() && !reader.isFull(); i++) {
      reader.addElement(wanted.elements().get(i));
    }
    for (int i = 0; i < wanted.seeks().size() && !reader.isFull(); i++) {
      reader.hasMissed |= !reader.index.tree().tryComplete(wanted.seeks().get(i));
    }
    long from = wanted.fromRank();
    long to = Math.min(reader.index.tree().size(), from + RANGE_ITEMS);
    return reader.finish(from < to ? reader.addRange(from, to, false) : from);
  }

  private @Nullable Page page(long number) {
    Page page = key.page(number);
    if (page != null && !pages.containsKey(number)) {
      pages.put(number, new Excerpt.StoredPage(number, page.bytes().clone()));
      bytes += page.bytes().length;
    }
    return page;
  }

  private boolean isFull() {
    return maxBytes.isReachedBy(bytes);
  }

  private void addEnds(ElementKind kind) {
    long count = index.count(kind);
    // A filter's blocks are in order, but hashes choose among them.
    if (count > 0 && !kind.isScattered() && kind != ElementKind.FILTER_BLOCK) {
      addEnds(index.rankOf(kind.code()), count);
    }
    if (count > 0 && kind.isRanked()) {
      addEnds(index.rankOf(Items.BY_VALUE + kind.code()), count);
    }
  }

  /** Every draft looks where the order by expiry begins, to leave out what has expired. */
  private void addFirstExpiry() {
    long first = index.rankOf(Integer.MAX_VALUE);
    if (first < index.tree().size()) {
      addRange(first - 1, first + 1, false);
    }
  }

  private void addEnds(long first, long count) {
    long atStart = Math.min(count, END_ITEMS);
    addRange(first, first + atStart, false);
    addRange(first + Math.max(atStart, count - END_ITEMS), first + count, true);
  }

  /** Adds pages, and as many rows as fit; returns the rank after the last item that is complete. */
  private long addRange(long from, long wantedTo, boolean fromTheEnd) {
    try {
      long to = wantedTo;
      // Names may be as long as values.
      while (to > from && maxBytes.isExceededBy(index.tree().keyBytes(from, to))) {
        to = from + (to - from) / 2;
      }
      List<Item> items = index.tree().items(from, to);
      long bytesBefore = bytes;
      int done = 0;
      for (; done < items.size(); done++) {
        Item item = items.get(fromTheEnd ? items.size() - 1 - done : done);
        if (maxBytes.isExceededBy(bytes - bytesBefore + Items.sizeBytes(item))) {
          break;
        }
        if (Items.isByName(item.key())) {
          addRow(item, StoredKey.Use.READ_IN_RANGE);
        }
      }
      // An element that fits in no range is left to be asked for by name.
      return from + Math.max(1, done);
    } catch (CacheMiss miss) {
      hasMissed = true;
      return from;
    }
  }

  private void addElement(byte[] element) {
    try {
      CountedTree tree = index.tree();
      if (tree.contains(element)) {
        long rank = tree.rank(element);
        addRow(tree.items(rank, rank + 1).get(0), StoredKey.Use.READ);
      } else {
        Row row = removedRow(element);
        rows.add(new Excerpt.ElementRow(element, row));
        bytes += element.length + row.sizeBytes();
      }
    } catch (CacheMiss miss) {
      hasMissed = true;
    }
  }

  /** Only the tombstone of a field matters to a command; see {@link ElementWrites#removeHidden}. */
  private Row removedRow(byte[] element) {
    if (index.dead() == 0 || ElementKind.of(element) != ElementKind.FIELD) {
      return Row.EMPTY;
    }
    StoredRow stored = key.find(ElementId.of(key.key(), element), StoredKey.Use.READ_REMOVED);
    if (stored == null) {
      throw new CacheMiss();
    }
    return ElementSieve.sift(stored.row(), index.context());
  }

  /** Counts its size by the index, so that no more is loaded from the disk than will be sent. */
  private void addRow(Item item, StoredKey.Use use) {
    bytes += Items.sizeBytes(item);
    StoredRow stored = key.find(ElementId.of(key.key(), item.key()), use);
    if (stored == null) {
      hasMissed = true;
    } else {
      rows.add(new Excerpt.ElementRow(item.key(), stored.row()));
    }
  }

  private Excerpt finish(long nextRank) {
    if (hasMissed) {
      throw new CacheMiss();
    }
    return new Excerpt(
        List.copyOf(pages.values()), rows, (int) Math.min(nextRank, Excerpt.NO_RANGE));
  }
}
