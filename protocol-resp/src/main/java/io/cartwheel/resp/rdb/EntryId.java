package io.cartwheel.resp.rdb;

import java.nio.ByteBuffer;

/** The ID of a stream entry: two unsigned numbers. */
public record EntryId(long millis, long sequence) implements Comparable<EntryId> {
  public static final EntryId ZERO = new EntryId(0, 0);
  static final int BYTES = 2 * Long.BYTES;

  /**
   * @throws NumberFormatException unless the text is {@code millis-sequence}
   */
  public static EntryId parse(String text) {
    int dash = text.indexOf('-');
    return new EntryId(
        Long.parseUnsignedLong(text.substring(0, Math.max(0, dash))),
        Long.parseUnsignedLong(text.substring(dash + 1)));
  }

  static EntryId of(byte[] bytes) {
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    return new EntryId(buffer.getLong(), buffer.getLong());
  }

  byte[] bytes() {
    return ByteBuffer.allocate(BYTES).putLong(millis).putLong(sequence).array();
  }

  @Override
  public int compareTo(EntryId other) {
    return millis != other.millis
        ? Long.compareUnsigned(millis, other.millis)
        : Long.compareUnsigned(sequence, other.sequence);
  }

  @Override
  public String toString() {
    return Long.toUnsignedString(millis) + "-" + Long.toUnsignedString(sequence);
  }
}
