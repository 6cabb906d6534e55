package io.cartwheel.storage;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Puts and deletes that take effect together. Later ones for a key win over earlier ones. Nothing
 * of an engine is in it, so it may outlive the engine and be written several times. For one thread.
 *
 * <p>What is put is copied into one array, in the form in which a log keeps it. Numbers are
 * big-endian:
 *
 * <pre>
 * operation   place of the table among {@link #tables} (1 byte), bytes of the key (4), of the value
 *             or -1 to delete (4), key, value
 * </pre>
 */
public final class WriteBatch implements AutoCloseable {
  /**
   * One step of a batch.
   *
   * @param table where
   * @param key of which entry
   * @param value what to store, or null to delete
   */
  public record Operation(Table table, byte[] key, byte @Nullable [] value) {}

  private static final int HEADER_BYTES = 1 + 4 + 4;
  private static final int DELETED = -1;
  private static final int LEAST_BYTES = 1 << 10;
  private static final int MOST_BYTES = Integer.MAX_VALUE - 8;

  /** An array that has grown larger is not kept for the next operations. */
  private static final int KEPT_BYTES = 1 << 20;

  private static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  private final List<Table> tables;

  /** Whether any table may be written to. */
  private final boolean isOpen;

  private byte[] bytes = new byte[LEAST_BYTES];
  private int end;
  private int size;

  /**
   * A batch for an engine.
   *
   * @param tables with which the engine was opened
   */
  public WriteBatch(List<Table> tables) {
    this(tables, false);
  }

  /** A batch for an engine that has any table. */
  public WriteBatch() {
    this(new ArrayList<>(), true);
  }

  private WriteBatch(List<Table> tables, boolean isOpen) {
    this.tables = tables;
    this.isOpen = isOpen;
  }

  /**
   * The operations that another batch had.
   *
   * @param tables the other's
   * @param bytes all that it held; not copied
   */
  public static WriteBatch of(List<Table> tables, byte[] bytes) {
    WriteBatch batch = new WriteBatch(tables);
    batch.bytes = bytes;
    batch.end = bytes.length;
    for (Cursor at = batch.cursor(); at.next(); ) {
      batch.size++;
    }
    return batch;
  }

  public void put(Table table, byte[] key, byte[] value) {
    int at = begin(table, key.length, value.length);
    System.arraycopy(key, 0, bytes, at, key.length);
    System.arraycopy(value, 0, bytes, at + key.length, value.length);
  }

  /**
   * Puts a key and a value that lie one after the other at the beginning of an array.
   *
   * @return where in {@link #bytes} the value is now
   */
  public int put(Table table, byte[] keyAndValue, int keyBytes, int valueBytes) {
    int at = begin(table, keyBytes, valueBytes);
    System.arraycopy(keyAndValue, 0, bytes, at, keyBytes + valueBytes);
    return at + keyBytes;
  }

  /**
   * Puts another value of the same length in place of one.
   *
   * @param at where in {@link #bytes} the value is
   * @param from has the other one, from {@code fromAt} on
   */
  public void replaceAt(int at, byte[] from, int fromAt, int length) {
    System.arraycopy(from, fromAt, bytes, at, length);
  }

  public void delete(Table table, byte[] key) {
    int at = begin(table, key.length, DELETED);
    System.arraycopy(key, 0, bytes, at, key.length);
  }

  /** Makes room for an operation, and returns where its key goes. */
  private int begin(Table table, int keyBytes, int valueBytes) {
    int place = placeOf(table);
    long needed = (long) end + HEADER_BYTES + keyBytes + Math.max(0, valueBytes);
    if (needed > bytes.length) {
      if (needed > MOST_BYTES) {
        throw new IllegalArgumentException("a batch of " + needed + " bytes");
      }
      grow(needed);
    }
    bytes[end] = (byte) place;
    INTS.set(bytes, end + 1, keyBytes);
    INTS.set(bytes, end + 5, valueBytes);
    int keyAt = end + HEADER_BYTES;
    end = (int) needed;
    size++;
    return keyAt;
  }

  /** A large batch grows by less, and has slack for the short rows that follow a long one. */
  private void grow(long neededBytes) {
    long wanted =
        neededBytes <= KEPT_BYTES
            ? Math.max(neededBytes, 2L * bytes.length)
            : Math.max(neededBytes + neededBytes / 16, 3L * bytes.length / 2);
    bytes = Arrays.copyOf(bytes, (int) Math.min(wanted, MOST_BYTES));
  }

  // Callers pass the same few objects.
  @SuppressWarnings("ReferenceEquality")
  private int placeOf(Table table) {
    for (int i = 0; i < tables.size(); i++) {
      if (tables.get(i) == table) {
        return i;
      }
    }
    int place = tables.indexOf(Objects.requireNonNull(table, "table"));
    if (place < 0 && isOpen) {
      tables.add(table);
      return tables.size() - 1;
    }
    if (place < 0) {
      throw new IllegalArgumentException("there is no table " + table);
    }
    return place;
  }

  /** How many operations there are. */
  public int size() {
    return size;
  }

  /** The tables that operations name by their places. */
  public List<Table> tables() {
    return tables;
  }

  /** All operations, up to {@link #end}; not to be changed, and valid until the next call. */
  public byte[] bytes() {
    return bytes;
  }

  /** How many of {@link #bytes} count. */
  public int end() {
    return end;
  }

  /**
   * Forgets the last operations.
   *
   * @param toSize what {@link #size} was before them
   * @param toEnd what {@link #end} was
   */
  public void cut(int toSize, int toEnd) {
    size = toSize;
    end = toEnd;
  }

  public void clear() {
    cut(0, 0);
    if (bytes.length > KEPT_BYTES) {
      bytes = new byte[LEAST_BYTES];
    }
  }

  /** The same as {@link #clear}: there is nothing else to give back. */
  @Override
  public void close() {
    clear();
  }

  /** Copies of the operations, in order. */
  public List<Operation> operations() {
    List<Operation> operations = new ArrayList<>(size);
    for (Cursor at = cursor(); at.next(); ) {
      byte[] key = Arrays.copyOfRange(bytes, at.keyFrom, at.keyFrom + at.keyBytes);
      byte[] value =
          at.isDelete()
              ? null
              : Arrays.copyOfRange(bytes, at.valueFrom(), at.valueFrom() + at.valueBytes);
      operations.add(new Operation(tables.get(at.table), key, value));
    }
    return operations;
  }

  /** Reads the operations where they are; it stands before the first. */
  public Cursor cursor() {
    return new Cursor(bytes, end);
  }

  /** Stands at one operation after the other, and says where in {@link WriteBatch#bytes} it is. */
  public static final class Cursor {
    private final byte[] bytes;
    private final int end;
    private int next;
    private int table;
    private int keyFrom;
    private int keyBytes;
    private int valueBytes;

    private Cursor(byte[] bytes, int end) {
      this.bytes = bytes;
      this.end = end;
    }

    /** Moves to the next operation; false where there is none. */
    public boolean next() {
      if (next == end) {
        return false;
      }
      table = bytes[next];
      keyBytes = (int) INTS.get(bytes, next + 1);
      valueBytes = (int) INTS.get(bytes, next + 5);
      keyFrom = next + HEADER_BYTES;
      next = keyFrom + keyBytes + Math.max(0, valueBytes);
      return true;
    }

    /** Where the operation is. */
    public byte[] bytes() {
      return bytes;
    }

    /** The table's place among {@link WriteBatch#tables}. */
    public int table() {
      return table;
    }

    public int keyFrom() {
      return keyFrom;
    }

    public int keyBytes() {
      return keyBytes;
    }

    public boolean isDelete() {
      return valueBytes == DELETED;
    }

    public int valueFrom() {
      return keyFrom + keyBytes;
    }

    /** -1 for a delete. */
    public int valueBytes() {
      return valueBytes;
    }
  }
}
