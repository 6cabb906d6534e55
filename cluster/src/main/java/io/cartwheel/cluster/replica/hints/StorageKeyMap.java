package io.cartwheel.cluster.replica.hints;

import io.cartwheel.cluster.ring.StorageKey;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map from places to a few bytes each, packed into pages as in the leaves of a B+ tree
 * (Comer, "The Ubiquitous B-Tree", 1979). As objects, entries that come by thousands a second and
 * stay would make each pause of the garbage collector several times as long. For one thread.
 */
final class StorageKeyMap {
  static final int PAGE_ENTRIES = 128;

  /** A page of long places has fewer. */
  private static final int PAGE_BYTES = 32 << 10;

  private static final StorageKey FIRST = StorageKey.startOf(0);

  private final int valueBytes;

  /** By the least place that each may hold. None is empty, except perhaps the first. */
  private final NavigableMap<StorageKey, Page> pages = new TreeMap<>();

  private int size;

  /**
   * @param valueBytes the length of every value
   */
  StorageKeyMap(int valueBytes) {
    this.valueBytes = valueBytes;
    pages.put(FIRST, new Page(FIRST));
  }

  int size() {
    return size;
  }

  /** A copy of the value, null if there is none. */
  byte @Nullable [] get(StorageKey place) {
    Page page = pageOf(place);
    int index = page.search(place);
    return index < 0 ? null : page.value(index);
  }

  void put(StorageKey place, byte[] value) {
    Page page = pageOf(place);
    int index = page.search(place);
    if (index >= 0) {
      page.setValue(index, value);
    } else if (!page.isFull()) {
      page.insert(-index - 1, place, value);
      size++;
    } else {
      Page upper = page.split();
      pages.put(upper.least, upper);
      put(place, value);
    }
  }

  /** Returns the value that was there, or null. */
  byte @Nullable [] remove(StorageKey place) {
    Page page = pageOf(place);
    int index = page.search(place);
    if (index < 0) {
      return null;
    }
    byte[] value = page.value(index);
    page.remove(index);
    size--;
    if (page.count == 0 && !page.least.equals(FIRST)) {
      pages.remove(page.least);
    }
    return value;
  }

  /** The first place after {@code last}, the first of all if that is null; null at the end. */
  @Nullable StorageKey next(@Nullable StorageKey last) {
    Page page = pageOf(last == null ? FIRST : last);
    int found = last == null ? -1 : page.search(last);
    int index = found >= 0 ? found + 1 : -found - 1;
    if (index < page.count) {
      return page.place(index);
    }
    Map.Entry<StorageKey, Page> after = pages.higherEntry(page.least);
    return after == null ? null : after.getValue().place(0);
  }

  /** Shows a copy of each value; the map must not change meanwhile. */
  void forEachValue(Consumer<byte[]> reader) {
    for (Page page : pages.values()) {
      for (int i = 0; i < page.count; i++) {
        reader.accept(page.value(i));
      }
    }
  }

  /** No place comes before the first page's. */
  @SuppressWarnings("NullAway")
  private Page pageOf(StorageKey place) {
    return pages.floorEntry(place).getValue();
  }

  /**
   * Entries, each a value and then its place, lie in {@link #bytes} as they came; the other arrays
   * are in the order of the places.
   */
  private final class Page {
    final StorageKey least;

    /** These decide nearly every comparison, and lie close together. */
    private final long[] positions = new long[PAGE_ENTRIES];

    private final int[] starts = new int[PAGE_ENTRIES];
    private final int[] ends = new int[PAGE_ENTRIES];
    private byte[] bytes = {};
    private int usedBytes;
    int count;

    Page(StorageKey least) {
      this.least = least;
    }

    boolean isFull() {
      return count == PAGE_ENTRIES || (count > 1 && usedBytes > PAGE_BYTES);
    }

    /** As {@link Arrays#binarySearch(long[], long)}. */
    int search(StorageKey place) {
      long position = place.position();
      byte[] wanted = place.bytes();
      int low = 0;
      int high = count - 1;
      while (low <= high) {
        int middle = (low + high) >>> 1;
        int order = Long.compareUnsigned(positions[middle], position);
        if (order == 0) {
          int from = starts[middle] + valueBytes;
          order = Arrays.compareUnsigned(bytes, from, ends[middle], wanted, 0, wanted.length);
        }
        if (order == 0) {
          return middle;
        } else if (order < 0) {
          low = middle + 1;
        } else {
          high = middle - 1;
        }
      }
      return -low - 1;
    }

    StorageKey place(int index) {
      return new StorageKey(Arrays.copyOfRange(bytes, starts[index] + valueBytes, ends[index]));
    }

    byte[] value(int index) {
      return Arrays.copyOfRange(bytes, starts[index], starts[index] + valueBytes);
    }

    void setValue(int index, byte[] value) {
      System.arraycopy(value, 0, bytes, starts[index], valueBytes);
    }

    void insert(int index, StorageKey place, byte[] value) {
      int length = valueBytes + place.bytes().length;
      if (length > bytes.length - usedBytes) {
        pack(length);
      }
      copy(index, this, index + 1);
      count++;
      positions[index] = place.position();
      starts[index] = usedBytes;
      System.arraycopy(place.bytes(), 0, bytes, usedBytes + valueBytes, length - valueBytes);
      usedBytes += length;
      ends[index] = usedBytes;
      setValue(index, value);
    }

    void remove(int index) {
      copy(index + 1, this, index);
      count--;
      if (count == 0) {
        pack(0);
      }
    }

    /** Gives the upper half of the entries to a new page. */
    Page split() {
      int half = count / 2;
      Page upper = new Page(place(half));
      copy(half, upper, 0);
      upper.count = count - half;
      upper.bytes = bytes;
      upper.pack(0);
      count = half;
      pack(0);
      return upper;
    }

    /** Copies what the sorted arrays say of the entries from {@code from} on. */
    private void copy(int from, Page page, int to) {
      System.arraycopy(positions, from, page.positions, to, count - from);
      System.arraycopy(starts, from, page.starts, to, count - from);
      System.arraycopy(ends, from, page.ends, to, count - from);
    }

    /** Moves the entries to an array without gaps, with room for these bytes and some to grow. */
    private void pack(int moreBytes) {
      long needed = moreBytes;
      for (int i = 0; i < count; i++) {
        needed += ends[i] - starts[i];
      }
      byte[] packed = new byte[Math.toIntExact(needed + needed / 2)];
      usedBytes = 0;
      for (int i = 0; i < count; i++) {
        int length = ends[i] - starts[i];
        System.arraycopy(bytes, starts[i], packed, usedBytes, length);
        starts[i] = usedBytes;
        usedBytes += length;
        ends[i] = usedBytes;
      }
      bytes = packed;
    }
  }
}
