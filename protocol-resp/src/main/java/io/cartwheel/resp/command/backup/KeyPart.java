package io.cartwheel.resp.command.backup;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.KeyType;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.cluster.version.Sibling;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * As much of a key as one write restores: one sibling of a string or a JSON document, or some
 * elements of a collection. It has values but no versions, so it means the same in every cluster.
 *
 * @param type as {@link Sibling#type}
 * @param isFirst whether it replaces what the key holds; otherwise it adds to that
 * @param isLast whether it completes the key
 * @param expiryMillis of this sibling, or of the whole collection
 * @param value of a string; of a collection, the note in its head
 * @param elements named {@linkplain ElementKind#stored as they are stored}; none for a string
 */
public record KeyPart(
    byte type,
    boolean isFirst,
    boolean isLast,
    long expiryMillis,
    byte[] value,
    List<Element> elements) {
  private static final int FORMAT = 1;
  private static final int FIRST = 1;
  private static final int LAST = 2;

  /** Whether it is a whole value, without elements. */
  public boolean isValue() {
    return KeyType.layoutOf(type) == KeyType.Layout.VALUE;
  }

  /**
   * The length that max-value-size must allow. A stream's elements do not count: they have a form
   * of their own, which can be longer than what a client sent.
   */
  public int longestValue() {
    int longest = value.length;
    for (Element element : type == Sibling.STREAM ? List.<Element>of() : elements) {
      longest = Math.max(longest, element.value().length);
    }
    return longest;
  }

  /** The same contents at another place among the parts of its key. */
  public KeyPart placed(boolean first, boolean last) {
    return new KeyPart(type, first, last, expiryMillis, value, elements);
  }

  public byte[] encode() {
    ByteWriter out =
        new ByteWriter(value.length + 32)
            .writeByte(FORMAT)
            .writeByte(type)
            .writeByte((isFirst ? FIRST : 0) | (isLast ? LAST : 0))
            .writeVarint(expiryMillis)
            .writeBytes(value)
            .writeList(
                elements,
                (to, element) ->
                    to.writeBytes(element.name())
                        .writeBytes(element.value())
                        .writeVarint(element.expiryMillis()));
    return out.writeInt(checksum(out.buffer(), out.size())).finish();
  }

  /**
   * The values of elements are not examined: the checksum shows that they are those of a backup.
   *
   * @throws MalformedException unless the bytes are what {@link #encode} has written
   */
  public static KeyPart decode(byte[] bytes) {
    int length = bytes.length - Integer.BYTES;
    if (length < 0 || ByteBuffer.wrap(bytes).getInt(length) != checksum(bytes, length)) {
      throw new MalformedException("a wrong checksum");
    }
    ByteReader in = new ByteReader(bytes, 0, length);
    int format = in.readByte();
    if (format != FORMAT) {
      throw new MalformedException("a key of format " + format);
    }
    byte type = (byte) in.readByte();
    int flags = in.readVarint(FIRST | LAST);
    KeyPart part =
        new KeyPart(
            type,
            (flags & FIRST) != 0,
            (flags & LAST) != 0,
            in.readVarint(),
            in.readBytes(),
            in.readList(element -> readElement(element, type)));
    in.expectEnd();
    if (part.isValue() != part.elements.isEmpty()) {
      throw new MalformedException("a key of type " + type + " without elements");
    }
    return part;
  }

  private static Element readElement(ByteReader in, byte type) {
    Element element = new Element(in.readBytes(), in.readBytes(), in.readVarint());
    ElementKind kind = element.name().length == 0 ? null : ElementKind.of(element.name());
    if (kind == null
        || kind.type() != type
        || (kind == ElementKind.SCORE && element.value().length != Double.BYTES)
        || (kind != ElementKind.FIELD && element.expiryMillis() != Sibling.NO_EXPIRY)) {
      throw new MalformedException("an element that no key of type " + type + " has");
    }
    return element;
  }

  private static int checksum(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }
}
