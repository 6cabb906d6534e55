package io.cartwheel.cluster.replica.rows.cache;

import io.cartwheel.cluster.ring.EntryId;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * A row among the bytes of a page of {@link RecordCache}, by where it begins there. {@link
 * #sizeBytes} tells where the next one does.
 *
 * <pre>
 * record   hash of the id (8 bytes), turn of the row (8), bytes of the record (4), of the key (4),
 *          of the element (4), of the row, -1 if the record was dropped (4), whether it was read (4),
 *          key, element, row as stored, up to a multiple of eight
 * </pre>
 */
final class CachedRecord {
  private static final int TURN_AT = 8;
  private static final int SIZE_AT = 16;
  private static final int KEY_BYTES_AT = 20;
  private static final int ELEMENT_BYTES_AT = 24;
  private static final int ROW_BYTES_AT = 28;
  private static final int READ_AT = 32;
  private static final int HEADER_BYTES = 36;
  private static final int DROPPED = -1;

  private static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private CachedRecord() {}

  /** How many bytes a record takes. */
  static long sizeBytes(long idBytes, long rowBytes) {
    return (HEADER_BYTES + idBytes + rowBytes + Long.BYTES - 1) & -Long.BYTES;
  }

  /**
   * Writes a record, which has not been read.
   *
   * @param from has the row, which begins at {@code rowAt}
   */
  static void write(
      byte[] page, int at, EntryId id, long hash, long turn, byte[] from, int rowAt, int rowBytes) {
    byte[] key = id.key();
    byte[] element = id.element();
    LONGS.set(page, at, hash);
    INTS.set(page, at + SIZE_AT, (int) sizeBytes(key.length + element.length, rowBytes));
    INTS.set(page, at + KEY_BYTES_AT, key.length);
    INTS.set(page, at + ELEMENT_BYTES_AT, element.length);
    System.arraycopy(key, 0, page, at + HEADER_BYTES, key.length);
    System.arraycopy(element, 0, page, at + HEADER_BYTES + key.length, element.length);
    putRow(page, at, turn, from, rowAt, rowBytes);
    setRead(page, at, false);
  }

  /** Puts another row in place of the record's, if there is room for it. */
  static boolean replace(byte[] page, int at, long turn, byte[] from, int rowAt, int rowBytes) {
    if (rowAt(page, at) + rowBytes > at + sizeBytes(page, at)) {
      return false;
    }
    putRow(page, at, turn, from, rowAt, rowBytes);
    setRead(page, at, true);
    return true;
  }

  private static void putRow(byte[] page, int at, long turn, byte[] from, int rowAt, int rowBytes) {
    LONGS.set(page, at + TURN_AT, turn);
    INTS.set(page, at + ROW_BYTES_AT, rowBytes);
    System.arraycopy(from, rowAt, page, rowAt(page, at), rowBytes);
  }

  static long hash(byte[] page, int at) {
    return (long) LONGS.get(page, at);
  }

  static long turn(byte[] page, int at) {
    return (long) LONGS.get(page, at + TURN_AT);
  }

  static int sizeBytes(byte[] page, int at) {
    return intAt(page, at + SIZE_AT);
  }

  static int keyAt(int at) {
    return at + HEADER_BYTES;
  }

  static int keyBytes(byte[] page, int at) {
    return intAt(page, at + KEY_BYTES_AT);
  }

  static int elementBytes(byte[] page, int at) {
    return intAt(page, at + ELEMENT_BYTES_AT);
  }

  static int rowAt(byte[] page, int at) {
    return keyAt(at) + keyBytes(page, at) + elementBytes(page, at);
  }

  static int rowBytes(byte[] page, int at) {
    return intAt(page, at + ROW_BYTES_AT);
  }

  static boolean isDropped(byte[] page, int at) {
    return rowBytes(page, at) == DROPPED;
  }

  static void drop(byte[] page, int at) {
    INTS.set(page, at + ROW_BYTES_AT, DROPPED);
  }

  static boolean isRead(byte[] page, int at) {
    return intAt(page, at + READ_AT) != 0;
  }

  static void setRead(byte[] page, int at, boolean isRead) {
    INTS.set(page, at + READ_AT, isRead ? 1 : 0);
  }

  static boolean isOf(EntryId id, long hash, byte[] page, int at) {
    int keyAt = keyAt(at);
    int elementAt = keyAt + id.key().length;
    byte[] element = id.element();
    return hash(page, at) == hash
        && keyBytes(page, at) == id.key().length
        && elementBytes(page, at) == element.length
        && Arrays.equals(page, keyAt, elementAt, id.key(), 0, id.key().length)
        && (element.length == 0
            || Arrays.equals(
                page, elementAt, elementAt + element.length, element, 0, element.length));
  }

  private static int intAt(byte[] page, int at) {
    return (int) INTS.get(page, at);
  }
}
