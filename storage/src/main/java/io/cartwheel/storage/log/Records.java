package io.cartwheel.storage.log;

import io.cartwheel.storage.HeapArrays;
import io.cartwheel.storage.WriteBatch;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Rows as bytes, one after another in a few large arrays, or pages: as objects they would cost the
 * garbage collector more than all work on them. Each is named by its place, which is higher than
 * those before it, and never 0. There are places for 16 GiB.
 *
 * <p>One thread adds at a time. A place that another thread has got from it safely may be read.
 *
 * <pre>
 * record   place of the one before it in its chain, 0 for none (4 bytes), age of the chain (4),
 *          bytes of the key (4), room for the value (4), bytes of the value, -1 if deleted (4),
 *          key, value, up to a multiple of eight
 * </pre>
 */
final class Records {
  /** The value of a key that was deleted. */
  static final byte[] DELETED = new byte[0];

  private static final int NEXT_AT = 0;
  private static final int AGE_AT = 4;
  private static final int KEY_BYTES_AT = 8;
  private static final int ROOM_AT = 12;
  private static final int VALUE_BYTES_AT = 16;
  private static final int HEADER_BYTES = 20;
  private static final int NO_VALUE = -1;

  /** Of the processor's cache. */
  private static final int LINE_BYTES = 64;

  private static final int PAGE_BITS = 20;
  private static final int PAGE_BYTES = (1 << PAGE_BITS) - HeapArrays.HEADER_BYTES;

  /** Where the first record of a page begins: so no place is 0. */
  private static final int FIRST = 8;

  private static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

  /** A page that holds a single long record may be longer than the others. */
  private volatile byte[][] pages = {new byte[PAGE_BYTES]};

  private int current;
  private int end = FIRST;

  /** What the pages before the current one take. */
  private long earlierBytes;

  /**
   * Adds a row.
   *
   * @return its place
   */
  int add(int next, int age, WriteBatch.Cursor row) {
    long needed = HEADER_BYTES + (long) row.keyBytes() + Math.max(0, row.valueBytes());
    if (needed > Integer.MAX_VALUE - 16) {
      throw new IllegalArgumentException("a row of " + needed + " bytes");
    }
    int size = ((int) needed + 7) & -Long.BYTES;
    if (end + (long) size > pages[current].length) {
      turnPage(size);
    }
    byte[] page = pages[current];
    int at = end;
    end += size;
    INTS.set(page, at + NEXT_AT, next);
    INTS.set(page, at + AGE_AT, age);
    INTS.set(page, at + KEY_BYTES_AT, row.keyBytes());
    INTS.set(page, at + ROOM_AT, size - HEADER_BYTES - row.keyBytes());
    System.arraycopy(row.bytes(), row.keyFrom(), page, at + HEADER_BYTES, row.keyBytes());
    putValue(page, at, row);
    return (int) ((((long) current << PAGE_BITS) + at) >>> 3);
  }

  private void turnPage(int size) {
    earlierBytes += footprint(pages[current]);
    current++;
    end = FIRST;
    int wanted = Math.max(PAGE_BYTES, FIRST + size);
    if (current == pages.length) {
      byte[][] more = Arrays.copyOf(pages, pages.length + 1);
      more[current] = new byte[wanted];
      pages = more;
    } else if (pages[current].length < wanted) {
      // The long page replaces as many bytes of unused pages, which sizeBytes does not count.
      int kept = Math.max(current + 1, pages.length - wanted / PAGE_BYTES + 1);
      byte[][] changed = Arrays.copyOf(pages, kept);
      changed[current] = new byte[wanted];
      pages = changed;
    }
  }

  private static long footprint(byte[] page) {
    return page.length == PAGE_BYTES ? PAGE_BYTES : HeapArrays.running().footprint(page.length);
  }

  /** Puts another value in place of a row's, if there is room for it. */
  boolean replace(int place, WriteBatch.Cursor row) {
    byte[] page = pageOf(place);
    int at = offsetOf(place);
    if (row.valueBytes() > intAt(page, at + ROOM_AT)) {
      return false;
    }
    putValue(page, at, row);
    return true;
  }

  private static void putValue(byte[] page, int at, WriteBatch.Cursor row) {
    INTS.set(page, at + VALUE_BYTES_AT, row.isDelete() ? NO_VALUE : row.valueBytes());
    if (!row.isDelete()) {
      int valueAt = at + HEADER_BYTES + row.keyBytes();
      System.arraycopy(row.bytes(), row.valueFrom(), page, valueAt, row.valueBytes());
    }
  }

  /** Has the processor fetch what most rows take; of no other use. */
  int look(int place) {
    byte[] page = pageOf(place);
    int at = offsetOf(place);
    int last = page.length - 1;
    return page[at]
        + page[Math.min(last, at + LINE_BYTES)]
        + page[Math.min(last, at + 2 * LINE_BYTES)]
        + page[Math.min(last, at + 3 * LINE_BYTES)];
  }

  /** A copy of the row's key. */
  byte[] key(int place) {
    byte[] page = pageOf(place);
    int keyAt = offsetOf(place) + HEADER_BYTES;
    return Arrays.copyOfRange(page, keyAt, keyAt + keyBytes(place));
  }

  /**
   * A copy of the row's value, or {@link #DELETED}. While the value is being replaced it may be
   * part of the old one and part of the new.
   */
  byte[] value(int place) {
    byte[] page = pageOf(place);
    int at = offsetOf(place);
    int length = intAt(page, at + VALUE_BYTES_AT);
    int valueAt = at + HEADER_BYTES + intAt(page, at + KEY_BYTES_AT);
    return length == NO_VALUE ? DELETED : Arrays.copyOfRange(page, valueAt, valueAt + length);
  }

  boolean isDeleted(int place) {
    return intAt(pageOf(place), offsetOf(place) + VALUE_BYTES_AT) == NO_VALUE;
  }

  int keyBytes(int place) {
    return intAt(pageOf(place), offsetOf(place) + KEY_BYTES_AT);
  }

  int valueBytes(int place) {
    return Math.max(0, intAt(pageOf(place), offsetOf(place) + VALUE_BYTES_AT));
  }

  int next(int place) {
    return intAt(pageOf(place), offsetOf(place) + NEXT_AT);
  }

  int age(int place) {
    return intAt(pageOf(place), offsetOf(place) + AGE_AT);
  }

  /** Compares the row's key with another, as unsigned bytes. */
  int compareKey(int place, byte[] key) {
    byte[] page = pageOf(place);
    int keyAt = offsetOf(place) + HEADER_BYTES;
    return Arrays.compareUnsigned(page, keyAt, keyAt + keyBytes(place), key, 0, key.length);
  }

  boolean hasKey(int place, byte[] from, int keyFrom, int keyBytes) {
    byte[] page = pageOf(place);
    int keyAt = offsetOf(place) + HEADER_BYTES;
    return keyBytes(place) == keyBytes
        && Arrays.equals(page, keyAt, keyAt + keyBytes, from, keyFrom, keyFrom + keyBytes);
  }

  /** What all rows take, those that were replaced by others included. */
  long sizeBytes() {
    return earlierBytes + end - FIRST;
  }

  /** What all pages take, the unused ones included. */
  long capacityBytes() {
    return Arrays.stream(pages).mapToLong(page -> page.length).sum();
  }

  /** Forgets all rows, and keeps the pages of usual size; nobody may be reading. */
  void clear() {
    pages = Arrays.stream(pages).filter(page -> page.length == PAGE_BYTES).toArray(byte[][]::new);
    earlierBytes = 0;
    current = 0;
    end = FIRST;
  }

  private byte[] pageOf(int place) {
    return pages[(int) ((long) place << 3 >>> PAGE_BITS)];
  }

  /** The place of a long record's page is its first, so the offset is below a page's usual size. */
  private static int offsetOf(int place) {
    return place << 3 & ((1 << PAGE_BITS) - 1);
  }

  private static int intAt(byte[] page, int at) {
    return (int) INTS.get(page, at);
  }
}
