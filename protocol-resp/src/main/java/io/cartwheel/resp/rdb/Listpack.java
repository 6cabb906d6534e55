package io.cartwheel.resp.rdb;

import io.cartwheel.resp.protocol.RedisNumbers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Redis's packed sequence of strings: its size in four bytes, their number in two, the entries, and
 * 0xff. Each entry is followed by its own size, to be read backwards. Here an integer is its
 * digits. (Source: Sanfilippo and others, "Listpack specification", 1.2.)
 *
 * <pre>
 * 0nnnnnnn            0 to 127               1110LLLL LLLLLLLL   L bytes follow
 * 10LLLLLL            L bytes follow         0xf0                a length of 4 bytes, and those
 * 110nnnnn nnnnnnnn   a signed integer       0xf1 to 0xf4        an integer of 2, 3, 4 or 8 bytes
 * </pre>
 */
final class Listpack {
  private static final int STRING_6 = 0x80;
  private static final int INT_13 = 0xc0;
  private static final int STRING_12 = 0xe0;
  private static final int STRING_32 = 0xf0;
  private static final int INT_16 = 0xf1;
  private static final int[] INT_BYTES = {2, 3, 4, 8};
  private static final int END = 0xff;
  private static final int UNCOUNTED = 0xffff;
  private static final int FRAME_BYTES = 7;

  private Listpack() {}

  static List<byte[]> decode(byte[] packed) throws IOException {
    RdbInput in = new RdbInput(packed);
    in.require(in.signed(Integer.BYTES) == packed.length, "a wrong size");
    long count = in.signed(Short.BYTES) & UNCOUNTED;
    List<byte[]> entries = new ArrayList<>();
    while (in.remaining() > 1) {
      int before = in.remaining();
      entries.add(entry(in));
      RdbInput.requireFewEntries(entries.size());
      requireBackLength(in, before - in.remaining());
    }
    in.require(
        in.u8() == END && (count == UNCOUNTED || count == entries.size()), "a wrong end or count");
    return entries;
  }

  /** Takes either form of {@link #backLength}; only the padded one can begin with 0. */
  private static void requireBackLength(RdbInput in, int size) throws IOException {
    int first = in.u8();
    byte[] expected = backLength(size, first == 0);
    in.require(first == expected[0], "a wrong size of an entry");
    for (int i = 1; i < expected.length; i++) {
      in.require((byte) in.u8() == expected[i], "a wrong size of an entry");
    }
  }

  private static byte[] entry(RdbInput in) throws IOException {
    int first = in.u8();
    if (first < STRING_6) {
      return RdbInput.digits(first);
    } else if (first < INT_13) {
      return in.raw(first - STRING_6);
    } else if (first < STRING_12) {
      int bits = (first - INT_13) << Byte.SIZE | in.u8();
      return RdbInput.digits(bits < 1 << 12 ? bits : bits - (1 << 13));
    } else if (first < STRING_32) {
      return in.raw((long) (first - STRING_12) << Byte.SIZE | in.u8());
    } else if (first == STRING_32) {
      return in.raw(in.signed(Integer.BYTES));
    }
    in.require(first - INT_16 < INT_BYTES.length, "an unknown encoding");
    return RdbInput.digits(in.signed(INT_BYTES[first - INT_16]));
  }

  /** Byte for byte as Redis 7.0 packs them, whose format DUMP announces. */
  static byte[] encode(List<byte[]> entries) {
    RdbOutput out = new RdbOutput();
    for (byte[] entry : entries) {
      int before = out.sizeBytes();
      RedisNumbers.parseLong(entry)
          .ifPresentOrElse(number -> putInteger(out, number), () -> putString(out, entry));
      out.raw(backLength(out.sizeBytes() - before, true));
    }
    return new RdbOutput()
        .signed(FRAME_BYTES + (long) out.sizeBytes(), Integer.BYTES)
        .signed(Math.min(UNCOUNTED, entries.size()), Short.BYTES)
        .raw(out.toBytes())
        .u8(END)
        .toBytes();
  }

  private static void putInteger(RdbOutput out, long number) {
    int bits = 1 + Long.SIZE - Long.numberOfLeadingZeros(number < 0 ? ~number : number);
    if (number >= 0 && number < STRING_6) {
      out.u8((int) number);
    } else if (bits <= 13) {
      out.u8(INT_13 | ((int) number >> Byte.SIZE & 0x1f)).u8((int) number);
    } else {
      int width = 0;
      while (bits > Byte.SIZE * INT_BYTES[width]) {
        width++;
      }
      out.u8(INT_16 + width).signed(number, INT_BYTES[width]);
    }
  }

  private static void putString(RdbOutput out, byte[] entry) {
    if (entry.length < 1 << 6) {
      out.u8(STRING_6 | entry.length);
    } else if (entry.length < 1 << 12) {
      out.u8(STRING_12 | entry.length >> Byte.SIZE).u8(entry.length);
    } else {
      out.u8(STRING_32).signed(entry.length, Integer.BYTES);
    }
    out.raw(entry);
  }

  /**
   * An entry's size, seven bits in each byte.
   *
   * @param isPadded whether 16,383, 2,097,151 and 268,435,455 get a leading 0, as they do before
   *     Redis 8.8 and Valkey 9.1. No form suits both, and a string that long has no other encoding.
   */
  private static byte[] backLength(int size, boolean isPadded) {
    int bits =
        Integer.SIZE - Integer.numberOfLeadingZeros(isPadded && size >= 1 << 7 ? size + 1 : size);
    byte[] bytes = new byte[(bits + 6) / 7];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) ((size >> (7 * (bytes.length - 1 - i)) & 0x7f) | (i == 0 ? 0 : 0x80));
    }
    return bytes;
  }
}
