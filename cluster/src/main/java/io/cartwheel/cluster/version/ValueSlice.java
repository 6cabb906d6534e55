package io.cartwheel.cluster.version;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * What a value holds in a {@link ByteRange}.
 *
 * @param offset of the first byte in the value
 * @param bytes must not be changed
 */
public record ValueSlice(int offset, byte[] bytes) {
  /** More than its offset and its length take in a message. */
  private static final int FIELD_BYTES = 10;

  static ValueSlice ofCount(int offset, long count) {
    return new ValueSlice(offset, ByteBuffer.allocate(Long.BYTES).putLong(count).array());
  }

  /** What a slice for {@link ByteRange.Want#COUNT_OF_ONES} has in place of the value's bytes. */
  public long count() {
    return ByteBuffer.wrap(bytes).getLong();
  }

  /** About what these take in a message, slightly overestimated. */
  public static long sizeBytes(List<ValueSlice> slices) {
    long bytes = FIELD_BYTES;
    for (ValueSlice slice : slices) {
      bytes += FIELD_BYTES + slice.bytes.length;
    }
    return bytes;
  }

  public static void write(ByteWriter out, ValueSlice slice) {
    out.writeVarint(slice.offset).writeBytes(slice.bytes);
  }

  public static ValueSlice read(ByteReader in) {
    return new ValueSlice(in.readVarint(Integer.MAX_VALUE), in.readBytes());
  }
}
