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
 * length of the client's key (4 bytes, big-endian), that key, name of the element. So a partition
 * is one range, and so are the entries of a key. Immutable.
 */
public final class StorageKey implements Comparable<StorageKey> {
  private static final int KEY_AT = Long.BYTES + Integer.BYTES;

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
    byte[] next = bytesOf(entry.key(), new byte[0], entry.position());
    int last = next.length - 1;
    while (++next[last] == 0) {
      last--;
    }
    return new StorageKey(next);
  }

  /** The bytes of an entry's place. */
  public static byte[] bytesOf(EntryId entry) {
    return bytesOf(entry.key(), entry.element(), entry.position());
  }

  private static byte[] bytesOf(byte[] key, byte[] element, long position) {
    byte[] bytes = new byte[KEY_AT + key.length + element.length];
    LONGS.set(bytes, 0, position);
    INTS.set(bytes, Long.BYTES, key.length);
    System.arraycopy(key, 0, bytes, KEY_AT, key.length);
    System.arraycopy(element, 0, bytes, KEY_AT + key.length, element.length);
    return bytes;
  }

  /** The entry whose place has these bytes, or null if there can be none. */
  public static @Nullable EntryId entryAt(byte[] bytes) {
    if (bytes.length < KEY_AT) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(bytes);
    long position = in.getLong();
    int length = in.getInt();
    if (length < 0 || length > in.remaining()) {
      return null;
    }
    byte[] key = Arrays.copyOfRange(bytes, KEY_AT, KEY_AT + length);
    return KEY_AT + length == bytes.length
        ? new Key(key, position)
        : new ElementId(key, Arrays.copyOfRange(bytes, KEY_AT + length, bytes.length), position);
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
