package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.collection.tree.Seek;
import io.cartwheel.cluster.ring.EntryId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Collects the rows and index pages that a {@link RemoteKey} has missed, and decides what each
 * fetch asks for. For one thread at a time.
 */
@NullMarked
final class FetchPlanner {
  /**
   * A round trip costs about as much as sending this many elements. Once the round trips for a key
   * have cost as much as sending all of it, the rest is loaded in bulk.
   */
  private static final int ITEMS_PER_FETCH = 64;

  /**
   * Pages are sent as they are stored, so a round trip costs as much as the pages of this many
   * items.
   */
  private static final int PAGE_ITEMS_PER_FETCH = 2_048;

  /**
   * One command may take so many fetches to descend a few paths of the index. That is no sign that
   * other pages will be needed.
   */
  private static final int DESCENT_FETCHES = 32;

  private static final int MAX_WANTED = 2_048;
  private static final int MAX_WANTED_BYTES = 256 << 10;

  /** Further descents, and those for longer keys, take a fetch for each level. */
  private static final int MAX_SEEKS = 512;

  private static final int MAX_SEEK_KEY_BYTES = 512;

  private final Set<Long> wantedPages = new LinkedHashSet<>();
  private final Set<EntryId> wantedRows = new LinkedHashSet<>();
  private final List<Seek> seeks = new ArrayList<>(0);
  private int fetches;
  private int fetchesOfCommand;
  private int nextRank;

  void wantRow(EntryId id) {
    wantedRows.add(id);
  }

  void wantPage(long number) {
    wantedPages.add(number);
  }

  void onMissed(Seek seek) {
    byte[] target = seek.key();
    if (seeks.size() < MAX_SEEKS && (target == null || target.length <= MAX_SEEK_KEY_BYTES)) {
      seeks.add(seek);
    }
  }

  int missing() {
    return wantedPages.size() + wantedRows.size();
  }

  /** Null unless exactly one row is wanted. */
  @Nullable EntryId onlyWantedRow() {
    return wantedRows.size() == 1 ? wantedRows.iterator().next() : null;
  }

  /** Whether pages are wanted, and the fetches so far have cost as much as sending all pages. */
  boolean isWholeIndexCheaper(long items) {
    int counted = fetches - Math.min(fetchesOfCommand, DESCENT_FETCHES);
    return !wantedPages.isEmpty() && (counted - 1L) * PAGE_ITEMS_PER_FETCH >= items;
  }

  /**
   * @param items of the snapshot's index
   * @param mayReadAhead whether there is memory for more than what is wanted
   */
  Excerpt.Request next(long items, boolean mayReadAhead) {
    List<byte[]> elements = new ArrayList<>();
    long bytes = 0;
    for (EntryId id : wantedRows) {
      if (elements.size() == MAX_WANTED || bytes > MAX_WANTED_BYTES) {
        break;
      }
      elements.add(id.element());
      bytes += id.element().length;
    }
    boolean readsAhead =
        mayReadAhead && nextRank < items && (long) fetches * ITEMS_PER_FETCH >= items;
    return new Excerpt.Request(
        wantedPages.stream().limit(MAX_WANTED).toList(),
        elements,
        readsAhead ? nextRank : Excerpt.NO_RANGE,
        List.copyOf(seeks));
  }

  /** Its rows follow through {@link #onRowFetched}. */
  void onFetched(Excerpt excerpt) {
    fetches++;
    fetchesOfCommand++;
    seeks.clear();
    if (excerpt.nextRank() != Excerpt.NO_RANGE) {
      nextRank = Math.max(nextRank, excerpt.nextRank());
    }
    for (Excerpt.StoredPage page : excerpt.pages()) {
      wantedPages.remove(page.number());
    }
  }

  void onRowFetched(EntryId id) {
    wantedRows.remove(id);
  }

  void onCommandEnded() {
    fetchesOfCommand = 0;
  }
}
