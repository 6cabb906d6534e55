package io.cartwheel.cluster.ring;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * A place in the order of all entries, as bytes that sort the same way. A range of entries goes
 * from one place up to another, exclusive, so it may begin and end among the entries of one key.
 *
 * <p>An entry's own place is also the key under which it is stored: position (8 bytes, big-endian),
 * length of the client's key (4 bytes, big-endian), that key, name of the element. Outside database
 * 0, the byte 0x80 and the number of the database (3 bytes) precede the length, whose top bit is
 * never set. So a partition is one range, and so are the entries of a key. Immutable.
 */
public final class StorageKey implements Comparable<StorageKey> {
  private static final int DATABASE_MARK = 0x8000_0000;

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  /** After all entries, because no key is that long. */
  public static final StorageKey END =
      new StorageKey(new byte[] {-1, -1, -1, -1, -1, -1, -1, -1, -1});

  private final byte[] bytes;

  /**
   * @param bytes the first eight are the position; not copied, and must not be changed
   */
  public StorageKey(byte[] bytes) {
    if (bytes.length < Long.BYTES) {
      throw new IllegalArgumentException("a place of " + bytes.length + " bytes");
    }
    this.bytes = bytes;
  }

  /** Right before an entry: a range that begins here begins with that entry. */
  public static StorageKey of(EntryId entry) {
    return new StorageKey(bytesOf(entry));
  }

  /** Before all entries at a position, and after all those at earlier ones. */
  public static StorageKey startOf(long position) {
    return new StorageKey(ByteBuffer.allocate(Long.BYTES).putLong(position).array());
  }

  /**
   * Where a range of positions ends.
   *
   * @param to exclusive; 0 for the end of the ring
   */
  public static StorageKey endOf(long to) {
    return to == 0 ? END : startOf(to);
  }

  /** Before all entries of a partition. */
  public static StorageKey startOf(int partition, int partitions) {
    return startOf(Position.firstOf(partition, partitions));
  }

  /** After all entries of a partition. */
  public static StorageKey endOf(int partition, int partitions) {
    return partition + 1 == partitions ? END : startOf(partition + 1, partitions);
  }

  /** After all entries of the key that an entry belongs to, and before those of any other. */
  public static StorageKey afterKeyOf(EntryId entry) {
    byte[] next = bytesOf(entry, new byte[0]);
    int last = next.length - 1;
    while (++next[last] == 0) {
      last--;
    }
    return new StorageKey(next);
  }

  /** The bytes of an entry's place. */
  public static byte[] bytesOf(EntryId entry) {
    return bytesOf(entry, entry.element());
  }

  private static byte[] bytesOf(EntryId entry, byte[] element) {
    byte[] key = entry.key();
    int keyAt = Long.BYTES + (entry.database() == 0 ? Integer.BYTES : 2 * Integer.BYTES);
    byte[] bytes = new byte[keyAt + key.length + element.length];
    LONGS.set(bytes, 0, entry.position());
    if (entry.database() != 0) {
      INTS.set(bytes, Long.BYTES, DATABASE_MARK | entry.database());
    }
    INTS.set(bytes, keyAt - Integer.BYTES, key.length);
    System.arraycopy(key, 0, bytes, keyAt, key.length);
    System.arraycopy(element, 0, bytes, keyAt + key.length, element.length);
    return bytes;
  }

  /** The entry whose place has these bytes, or null if there can be none. */
  public static @Nullable EntryId entryAt(byte[] bytes) {
    if (bytes.length < Long.BYTES + Integer.BYTES) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(bytes);
    long position = in.getLong();
    int database = 0;
    int length = in.getInt();
    if (length < 0) {
      database = length ^ DATABASE_MARK;
      if (database == 0 || database > Database.SYSTEM || in.remaining() < Integer.BYTES) {
        return null;
      }
      length = in.getInt();
    }
    if (length < 0 || length > in.remaining()) {
      return null;
    }
    int elementAt = in.position() + length;
    byte[] key = Arrays.copyOfRange(bytes, in.position(), elementAt);
    return elementAt == bytes.length
        ? new Key(database, key, position)
        : new ElementId(
            database, key, Arrays.copyOfRange(bytes, elementAt, bytes.length), position);
  }

  public byte[] bytes() {
    return bytes;
  }

  public long position() {
    return (long) LONGS.get(bytes, 0);
  }

  /** Whether the entry comes before this place. */
  public boolean isAfter(EntryId entry) {
    int order = Long.compareUnsigned(entry.position(), position());
    return order < 0 || (order == 0 && Arrays.compareUnsigned(bytesOf(entry), bytes) < 0);
  }

  /**
   * Advances a bound from {@link #startOf} by a zero byte, which skips no entry. Returns any other
   * bound unchanged, because an entry may lie exactly there.
   */
  public StorageKey pastStart() {
    return bytes.length == Long.BYTES ? new StorageKey(Arrays.copyOf(bytes, Long.BYTES + 1)) : this;
  }

  public static StorageKey earlier(StorageKey a, StorageKey b) {
    return a.compareTo(b) <= 0 ? a : b;
  }

  @Override
  public int compareTo(StorageKey other) {
    return Arrays.compareUnsigned(bytes, other.bytes);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof StorageKey that && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  @Override
  public String toString() {
    return HexFormat.of().formatHex(bytes);
  }
}
