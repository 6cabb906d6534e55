package io.cartwheel.cluster.replica.rows.cache;

import io.cartwheel.storage.HeapArrays;
import java.util.ArrayDeque;

/**
 * The arrays in which a {@link RecordCache} keeps its records, in the order in which they were
 * filled. A record's <em>place</em> is its page and offset in one number. For one thread, except
 * for {@link #pageOf} and {@link #offsetOf}.
 */
final class RecordPages {
  /** Where the first record of a page begins: so no place is 0, which means that there is none. */
  static final int FIRST = 8;

  private static final int MIN_PAGES = 32;
  private static final int MAX_PAGE_BYTES = 1 << 20;

  /** The length of each array. */
  final int pageBytes;

  private final int shift;
  private final byte[][] pages;

  /** Up to where each page is filled. */
  private final int[] ends;

  private final ArrayDeque<Integer> used = new ArrayDeque<>();
  private final ArrayDeque<Integer> released = new ArrayDeque<>();
  private long sizeBytes;

  RecordPages(long maxBytes) {
    int span = Integer.highestOneBit((int) Math.min(MAX_PAGE_BYTES, maxBytes / MIN_PAGES));
    this.pageBytes = span == MAX_PAGE_BYTES ? span - HeapArrays.HEADER_BYTES : span;
    this.shift = Integer.numberOfTrailingZeros(span);
    this.pages = new byte[span == 0 ? 0 : (int) (maxBytes / span)][];
    this.ends = new int[pages.length];
  }

  long sizeBytes() {
    return sizeBytes;
  }

  int count() {
    return used.size();
  }

  boolean canGrow() {
    return used.size() < pages.length;
  }

  /** Whether the newest page has room for a record. */
  boolean fits(int bytes) {
    return !used.isEmpty() && ends[used.getLast()] + bytes <= pageBytes;
  }

  /** Returns the place for a record that {@link #fits}. */
  int append(int bytes) {
    int newest = used.getLast();
    ends[newest] += bytes;
    return placeOf(newest, ends[newest] - bytes);
  }

  /** Adds an empty page as the newest. */
  void grow() {
    int page = released.isEmpty() ? used.size() : released.remove();
    pages[page] = new byte[pageBytes];
    ends[page] = FIRST;
    used.add(page);
    sizeBytes += pageBytes;
  }

  /** The place of an offset in the oldest page. */
  int placeInOldest(int at) {
    return placeOf(used.getFirst(), at);
  }

  int endOfOldest() {
    return ends[used.getFirst()];
  }

  /** Makes the oldest page the newest, filled up to this offset. */
  void reuseOldest(int end) {
    ends[used.getFirst()] = end;
    used.add(used.remove());
  }

  /** Leaves the oldest page to the garbage collector. */
  void releaseOldest() {
    pages[used.getFirst()] = null;
    released.add(used.remove());
    sizeBytes -= pageBytes;
  }

  private int placeOf(int page, int at) {
    return (int) ((((long) page << shift) + at) / Long.BYTES);
  }

  /** Another thread may get null, for a place that is out of date. */
  byte[] pageOf(int place) {
    return pages[(int) (((long) place * Long.BYTES) >>> shift)];
  }

  int offsetOf(int place) {
    return (place * Long.BYTES) & ((1 << shift) - 1);
  }
}
