package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.collection.tree.Item;
import io.cartwheel.cluster.version.FieldRenewals;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * How an element's row appears in the index. The first byte of a key tells the order.
 *
 * <pre>
 * by name    as it is stored                      time: of its oldest value; tag: dots and size
 * by value   0x40 + kind, value, name             tag: the length of the value
 * by expiry  0x80, milliseconds, as it is stored  tag: the same
 * </pre>
 */
@SuppressWarnings("MutablePublicArray") // No key of an item is ever changed.
public final class Items {
  static final int BY_VALUE = 0x40;
  private static final int BY_EXPIRY = 0x80;

  /** All elements are stored from here... */
  public static final byte[] FIRST = {0};

  /** ...up to here. */
  public static final byte[] END = {BY_VALUE};

  /** So many low bits of a tag are the logarithm of the size of the values. */
  private static final int SIZE_BITS = 6;

  private static final long ODD = 0x9e3779b97f4a7c15L;

  private Items() {}

  /**
   * All items of a row, the one by name first; none if nothing lives in it.
   *
   * @param row only if it is plain and of an unranked kind may it lack its values; the tag is then
   *     of no use
   */
  static List<Item> of(byte[] stored, Row row) {
    ElementKind kind = ElementKind.of(stored);
    if (kind == null || !Element.isIn(row)) {
      return List.of();
    }
    if (isOnlyByName(kind, row)) {
      return List.of(byName(stored, row));
    }
    Element element = Objects.requireNonNull(Element.of(kind, stored, row));
    List<Item> items = new ArrayList<>(2);
    items.add(byName(stored, row));
    if (kind.isRanked()) {
      byte[] value = kind.rankedPart(element.value());
      items.add(
          new Item(
              joined(BY_VALUE + kind.code(), value, kind.nameIn(stored)),
              Long.MAX_VALUE,
              value.length));
    }
    if (element.expiryMillis() != Sibling.NO_EXPIRY) {
      items.add(
          new Item(byExpiry(element.expiryMillis(), stored), Long.MAX_VALUE, element.valueBytes()));
    }
    return items;
  }

  /** Whether {@link #of} finds any. */
  static boolean hasAny(byte[] stored, Row row) {
    return ElementKind.of(stored) != null && Element.isIn(row);
  }

  /** What the items of a row add to the digest of their index. */
  static long digestOf(byte[] stored, Row row) {
    ElementKind kind = ElementKind.of(stored);
    if (kind != null && Element.isIn(row) && isOnlyByName(kind, row)) {
      return Item.hash(stored, 0, stored.length, oldestTimeOf(row), tagOf(row));
    }
    List<Item> items = of(stored, row);
    long digest = 0;
    for (int i = 0; i < items.size(); i++) {
      digest ^= items.get(i).hash();
    }
    return digest;
  }

  private static boolean isOnlyByName(ElementKind kind, Row row) {
    return !kind.isRanked() && !Element.mayExpire(row);
  }

  static Item byName(byte[] stored, Row row) {
    return new Item(stored, oldestTimeOf(row), tagOf(row));
  }

  private static long oldestTimeOf(Row row) {
    long oldest = Long.MAX_VALUE;
    for (int i = 0; i < row.count(); i++) {
      oldest = Math.min(oldest, FieldRenewals.oldestTimeOf(row.sibling(i)));
    }
    return oldest;
  }

  /**
   * Actor and time name a dot. So most items of a page have the same tag, which engines compress.
   */
  static long tagOf(Row row) {
    long dots = 0;
    long bytes = 0;
    for (int i = 0; i < row.count(); i++) {
      Sibling sibling = row.sibling(i);
      dots =
          mix(dots, sibling.actor())
              + (row.count() == 1 && sibling.derivation() == null ? 0 : sibling.counter());
      bytes += sibling.contentBytes();
    }
    return dots << SIZE_BITS | (Long.SIZE - Long.numberOfLeadingZeros(bytes));
  }

  private static long mix(long dots, long actor) {
    return Long.rotateLeft((dots ^ actor) * ODD, Integer.SIZE);
  }

  /**
   * Whether the row of an item by name has one sibling, which this actor wrote at the item's time.
   */
  static boolean isWrittenBy(Item item, long actor) {
    return (item.tag() ^ (mix(0, actor) << SIZE_BITS)) >>> SIZE_BITS == 0;
  }

  /** About how many bytes the element of an item has; at most twice too many. */
  public static long sizeBytes(Item item) {
    return item.key().length + (isByName(item.key()) ? valueBytes(item.tag()) : 0);
  }

  /** The same without the key, from the tag of an item by name. */
  static long valueBytes(long tag) {
    return 1L << (tag & ((1 << SIZE_BITS) - 1));
  }

  static boolean isByName(byte[] key) {
    return (key[0] & 0xff) < BY_VALUE;
  }

  /** The element of an item by value. */
  static Element ranked(Item item) {
    byte[] key = item.key();
    int nameAt = 1 + (int) item.tag();
    return new Element(
        Arrays.copyOfRange(key, nameAt, key.length), Arrays.copyOfRange(key, 1, nameAt));
  }

  static byte[] byExpiry(long millis, byte[] stored) {
    return joined(BY_EXPIRY, ByteBuffer.allocate(Long.BYTES).putLong(millis).array(), stored);
  }

  static long expiryMillisOf(Item byExpiry) {
    return ByteBuffer.wrap(byExpiry.key()).getLong(1);
  }

  /** When the element in a row expires; {@link Long#MAX_VALUE} if it has no item by expiry. */
  static long expiryMillisOf(byte[] stored, Row row) {
    ElementKind kind = Element.mayExpire(row) ? ElementKind.of(stored) : null;
    Element element = kind == null ? null : Element.of(kind, stored, row);
    return element == null || element.expiryMillis() == Sibling.NO_EXPIRY
        ? Long.MAX_VALUE
        : element.expiryMillis();
  }

  static long expiringBytes(Item byExpiry) {
    return byExpiry.key().length + byExpiry.tag();
  }

  static byte[] storedOf(Item byExpiry) {
    return Arrays.copyOfRange(byExpiry.key(), 1 + Long.BYTES, byExpiry.key().length);
  }

  static byte[] joined(int first, byte[] second, byte[] third) {
    return ByteBuffer.allocate(1 + second.length + third.length)
        .put((byte) first)
        .put(second)
        .put(third)
        .array();
  }
}
