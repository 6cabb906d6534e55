package io.cartwheel.cluster.collection;

import com.dynatrace.hash4j.hashing.Hashing;
import io.cartwheel.cluster.version.KeyType;
import io.cartwheel.cluster.version.Notation;
import io.cartwheel.cluster.version.Sibling;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The kinds of elements. Each has names of its own within a key, and belongs to one type. Their
 * codes rise with those of their types.
 *
 * <p>An element is stored under the kind's code, four bytes of a hash of its name if the kind is
 * scattered, and the name.
 */
public enum ElementKind {
  /** The members of a set; they have no values. */
  MEMBER(0, KeyType.SET),
  /** The fields of a hash. */
  FIELD(1, KeyType.HASH),
  /** The members of a sorted set, with their scores. */
  SCORE(2, KeyType.SORTED_SET),
  /** The items of a list, named by their positions. */
  ITEM(3, KeyType.LIST),
  /** The entries of a stream; ranked by the first 16 bytes of their values. */
  ENTRY(4, KeyType.STREAM),
  /** What a stream knows of itself, its groups and their consumers. */
  STREAM_STATE(5, KeyType.STREAM),
  /** The entries that consumers have not acknowledged; ranked without the last 16 bytes. */
  PENDING(6, KeyType.STREAM),
  /** Where entries have been deleted from the middle of a stream. */
  GAP(7, KeyType.STREAM),
  /** The layers of a Bloom filter, named by their geometry, with their numbers of items. */
  FILTER_LAYER(8, KeyType.BLOOM),
  /** The bits of those layers, in blocks. */
  FILTER_BLOCK(9, KeyType.BLOOM);

  /** In the order of their codes. */
  static final List<ElementKind> ALL = List.of(values());

  private static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  private final int code;
  private final byte type;

  ElementKind(int code, KeyType type) {
    this.code = code;
    this.type = type.code();
  }

  /** As it is stored: never given another meaning. */
  int code() {
    return code;
  }

  /** Of the keys that have such elements, as {@link Sibling#type}. */
  public byte type() {
    return type;
  }

  /**
   * Whether names are in the order of their hashes, so that a number can be a cursor among them.
   */
  boolean isScattered() {
    return this == MEMBER || this == FIELD || this == SCORE;
  }

  /**
   * Whether elements are often written again, and then need not be read if they are {@linkplain
   * Element#isPlain plain}.
   *
   * @param code the first byte of what is stored
   */
  public static boolean isOverwrittenByName(byte code) {
    return code == MEMBER.code || code == FIELD.code;
  }

  /**
   * Whether this stored name is that of a stream's gap or of its counters, the only state whose
   * name is one byte.
   */
  static boolean recordsRemovals(byte[] stored) {
    return stored[0] == GAP.code || (stored[0] == STREAM_STATE.code && stored.length == 2);
  }

  /** Whether blocking commands wait for such elements. */
  boolean isAwaited() {
    return this == SCORE || this == ITEM || this == ENTRY;
  }

  /** Whether concurrent values are bit sets, which show as their union. */
  boolean isUnited() {
    return this == FILTER_BLOCK;
  }

  /** Whether there is a second order, by value and then by name. No value may begin another. */
  boolean isRanked() {
    return this == SCORE || this == ENTRY || this == PENDING;
  }

  /** What of a value counts in the second order, and is all that this order shows of it. */
  byte[] rankedPart(byte[] value) {
    return switch (this) {
      case ENTRY -> Arrays.copyOf(value, 2 * Long.BYTES);
      case PENDING -> Arrays.copyOf(value, Math.max(0, value.length - 2 * Long.BYTES));
      default -> value;
    };
  }

  /** How its values stand for numbers. */
  Notation notation() {
    return this == SCORE ? Score.NOTATION : Notation.DECIMAL;
  }

  /** Where a name is among those of a scattered kind: 32 bits. */
  public static long cursorOf(byte[] name) {
    return cursorOf(name, 0);
  }

  private static long cursorOf(byte[] bytes, int nameAt) {
    return Hashing.xxh3_64().hashBytesToLong(bytes, nameAt, bytes.length - nameAt) >>> Integer.SIZE;
  }

  /** Under what an element is stored. */
  public byte[] stored(byte[] name) {
    return stored(name, 0, name.length);
  }

  /** The same for a name within an array. */
  byte[] stored(byte[] bytes, int from, int length) {
    byte[] stored = new byte[nameAt() + length];
    stored[0] = (byte) code;
    System.arraycopy(bytes, from, stored, nameAt(), length);
    if (isScattered()) {
      INTS.set(stored, 1, (int) cursorOf(stored, nameAt()));
    }
    return stored;
  }

  /** Whether {@link #stored} gives these bytes of this kind for the name in them. */
  boolean isWellFormed(byte[] stored) {
    return !isScattered() || (int) INTS.get(stored, 1) == (int) cursorOf(stored, nameAt());
  }

  /** The reverse of {@link #stored}. */
  public byte[] nameIn(byte[] stored) {
    return Arrays.copyOfRange(stored, nameAt(), stored.length);
  }

  /** Where the name begins in what is stored. */
  int nameAt() {
    return isScattered() ? 1 + Integer.BYTES : 1;
  }

  /** Those that make a collection of this type. */
  public static List<ElementKind> ofType(byte type) {
    return ALL.stream().filter(kind -> kind.type == type).toList();
  }

  /** The kind of what is stored under these bytes; null if this version knows none. */
  public static @Nullable ElementKind of(byte[] stored) {
    ElementKind kind = stored[0] >= 0 && stored[0] < ALL.size() ? ALL.get(stored[0]) : null;
    return kind != null && stored.length >= kind.nameAt() ? kind : null;
  }
}
