package io.cartwheel.resp.rdb;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Expands what Marc Lehmann's LibLZF has compressed: a sequence of three kinds of items.
 *
 * <pre>
 * 000LLLLL ...                 L + 1 bytes follow as they are
 * LLLddddd dddddddd            L + 2 bytes are those d + 1 places before
 * 111ddddd LLLLLLLL dddddddd   L + 9 bytes are those d + 1 places before
 * </pre>
 */
final class Lzf {
  /** The longest item has three bytes, and stands for 264. */
  private static final long MAX_RATIO = 88;

  private Lzf() {}

  /**
   * @return null if that does not make exactly {@code length} bytes
   */
  static byte @Nullable [] expand(byte[] compressed, int length) {
    try {
      return expand(ByteBuffer.wrap(compressed), length);
    } catch (BufferUnderflowException endsWithinAnItem) {
      return null;
    }
  }

  private static byte @Nullable [] expand(ByteBuffer in, int length) {
    if (length == 0 || length > in.remaining() * MAX_RATIO) {
      return null;
    }
    byte[] out = new byte[length];
    int at = 0;
    while (in.hasRemaining()) {
      int first = in.get() & 0xff;
      int high = first >> 5;
      int count = high == 0 ? first + 1 : high < 7 ? high + 2 : (in.get() & 0xff) + 9;
      if (count > length - at) {
        return null;
      }
      if (high == 0) {
        in.get(out, at, count);
      } else {
        int distance = ((first & 0x1f) << 8 | (in.get() & 0xff)) + 1;
        if (distance > at) {
          return null;
        }
        // One by one: an item may repeat its own beginning.
        for (int i = at; i < at + count; i++) {
          out[i] = out[i - distance];
        }
      }
      at += count;
    }
    return at == length ? out : null;
  }
}
