package io.cartwheel.resp.command.stream;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Row;
import java.util.Arrays;

/**
 * What a stream's entries no longer tell. It is written when entries go, and not when they come; so
 * it keeps an empty stream alive, and is never older than the tombstones of its entries.
 *
 * @param removed how many; too few if both sides of a cut have removed different ones
 */
record Past(StreamId lastId, StreamId maxDeletedId, long removed) {
  private static final byte[] NAME = {'s'};

  static Past of(Elements state) {
    return merged(state.size() == 0 ? Row.EMPTY : state.versions(NAME));
  }

  /** What the concurrent values of the element's row mean together. */
  static Past merged(Row row) {
    return Element.valuesOf(row)
        .map(Past::of)
        .reduce(new Past(StreamId.MIN, StreamId.MIN, 0), Past::merge);
  }

  private static Past of(byte[] value) {
    ByteReader in = new ByteReader(value);
    return new Past(StreamId.read(in), StreamId.read(in), Math.max(0, in.readLong()));
  }

  static boolean isNamed(byte[] elementName) {
    return Arrays.equals(elementName, NAME);
  }

  /** With a concurrent one: the greater of each part. */
  private Past merge(Past other) {
    return new Past(
        lastId.max(other.lastId),
        maxDeletedId.max(other.maxDeletedId),
        Math.max(removed, other.removed));
  }

  Element element() {
    return new Element(
        NAME,
        new ByteWriter()
            .writeRaw(lastId.bytes())
            .writeRaw(maxDeletedId.bytes())
            .writeLong(removed)
            .toByteArray());
  }
}
