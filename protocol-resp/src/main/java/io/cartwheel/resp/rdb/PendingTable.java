package io.cartwheel.resp.rdb;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The pending entries of one consumer group while it is decoded. The format lists all entries first
 * and their consumers afterwards, so they have to be kept: in 32 bytes each, sorted by ID.
 */
final class PendingTable {
  /** These take 128 MB. */
  static final int MAX_ENTRIES = 1 << 22;

  private static final int COLUMNS = 4;
  private static final int PAGE_ENTRIES = 64;

  /** In pages, so that growing copies nothing. */
  private final List<long[]> pages = new ArrayList<>();

  private final BitSet taken = new BitSet();
  private int size;

  /** Returns false unless the ID is greater than all before it. */
  boolean add(EntryId id, long deliveredMillis, long deliveries) {
    if (size > 0 && id.compareTo(id(size - 1)) <= 0) {
      return false;
    }
    if (size % PAGE_ENTRIES == 0) {
      pages.add(new long[PAGE_ENTRIES * COLUMNS]);
    }
    long[] row = {id.millis(), id.sequence(), deliveredMillis, deliveries};
    System.arraycopy(
        row, 0, pages.get(size / PAGE_ENTRIES), size % PAGE_ENTRIES * COLUMNS, COLUMNS);
    size++;
    return true;
  }

  /** Gives an entry to a consumer; null if there is no such entry, or it has a consumer. */
  Part.@Nullable Pending take(byte[] group, byte[] consumer, EntryId id) {
    int low = 0;
    for (int high = size; low < high; ) {
      int middle = (low + high) >>> 1;
      if (id(middle).compareTo(id) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    if (low == size || !id(low).equals(id) || taken.get(low)) {
      return null;
    }
    taken.set(low);
    return new Part.Pending(group, consumer, id, cell(low, 2), cell(low, 3));
  }

  boolean isAllTaken() {
    return taken.cardinality() == size;
  }

  private EntryId id(int row) {
    return new EntryId(cell(row, 0), cell(row, 1));
  }

  private long cell(int row, int column) {
    return pages.get(row / PAGE_ENTRIES)[row % PAGE_ENTRIES * COLUMNS + column];
  }
}
