package io.cartwheel.resp.rdb;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Reads one string piece by piece, so that it may be longer than any value. A compressed string is
 * expanded through a window as long as {@link Lzf}'s longest distance.
 */
final class LongString {
  private static final int WINDOW_BYTES = 1 << 13;

  private final RdbInput in;
  private final long length;

  /** Null unless the string is compressed. */
  private final byte @Nullable [] window;

  /** Where the string's stored bytes end in the input. */
  private final long end;

  /** The source of plain bytes: the input, or the digits of a string stored as an integer. */
  private final RdbInput plain;

  private long produced;

  /** How many bytes the current LZF item still yields, and from how far back; 0 for literals. */
  private int itemBytes;

  private int distance;

  /** Reads the lengths of the next string. */
  LongString(RdbInput in) throws IOException {
    this.in = in;
    int first = in.u8();
    if (first >= RdbInput.INT_8 && first <= RdbInput.INT_32) {
      byte[] digits = RdbInput.digits(in.signed(1 << (first - RdbInput.INT_8)));
      this.plain = new RdbInput(digits);
      this.length = digits.length;
      this.window = null;
      this.end = in.offset();
      return;
    }
    boolean isCompressed = first == RdbInput.COMPRESSED;
    long stored = isCompressed ? in.length() : in.lengthFrom(first);
    this.plain = in;
    this.length = isCompressed ? in.length() : stored;
    this.window = isCompressed ? new byte[WINDOW_BYTES] : null;
    this.end = in.offset() + stored;
    in.requireAvailable(stored);
    in.require(length >= 0 && end >= 0, "an impossible length");
    if (isCompressed) {
      in.onExpanding(length);
    }
  }

  long length() {
    return length;
  }

  long remaining() {
    return length - produced;
  }

  /** The next bytes, at most as many as remain. */
  byte[] read(int count) throws IOException {
    if (window == null) {
      produced += count;
      return plain.raw(count);
    }
    byte[] bytes = new byte[count];
    for (int i = 0; i < count; i++) {
      if (itemBytes == 0) {
        beginItem();
      }
      bytes[i] = distance == 0 ? (byte) in.u8() : window[slot(produced - distance)];
      window[slot(produced++)] = bytes[i];
      itemBytes--;
    }
    requireSound(remaining() > 0 ? in.offset() <= end : itemBytes == 0 && in.offset() == end);
    return bytes;
  }

  private void beginItem() throws IOException {
    int first = in.u8();
    int high = first >> 5;
    itemBytes = high == 0 ? first + 1 : high < 7 ? high + 2 : in.u8() + 9;
    distance = high == 0 ? 0 : (((first & 0x1f) << Byte.SIZE) | in.u8()) + 1;
    requireSound(distance <= produced);
  }

  private static int slot(long position) {
    return (int) position & (WINDOW_BYTES - 1);
  }

  private void requireSound(boolean condition) throws RdbException {
    in.require(condition, "a damaged compressed string");
  }

  /** Moves the input to the end of the string. */
  void skipRest() throws IOException {
    in.skip(end - in.offset());
  }
}
