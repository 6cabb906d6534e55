package io.cartwheel.cluster.ring;

import com.dynatrace.hash4j.hashing.Hashing;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Names one element of a row that is stored in several entries. */
public final class ElementId extends EntryId {
  private final byte[] element;
  private final long hash;

  /** Another element of the key that an entry belongs to. */
  public static ElementId of(EntryId entry, byte[] element) {
    return new ElementId(entry.database(), entry.key(), element, entry.position());
  }

  ElementId(int database, byte[] key, byte[] element, long position) {
    super(database, key, position);
    if (element.length == 0) {
      throw new IllegalArgumentException("an element without a name");
    }
    this.element = element;
    this.hash = position ^ Hashing.xxh3_64().hashBytesToLong(element);
  }

  @Override
  public byte[] element() {
    return element;
  }

  @Override
  public long hash() {
    return hash;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ElementId that
        && hash == that.hash
        && position() == that.position()
        && database() == that.database()
        && Arrays.equals(key(), that.key())
        && Arrays.equals(element, that.element);
  }

  @Override
  public String toString() {
    return keyText() + "/" + new String(element, StandardCharsets.ISO_8859_1);
  }
}
