package io.cartwheel.resp.rdb;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * What Redis had for a {@link Listpack} before version 7: its size and the offset of its last entry
 * in four bytes each, their number in two, the entries, and 0xff. Each begins with the size of the
 * one before. (Source: the comment at the top of Redis's {@code ziplist.c}.)
 */
final class Ziplist {
  private static final int HEAD_BYTES = 10;
  private static final int LONG_SIZE = 0xfe;
  private static final int ZERO = 0xf1;
  private static final int TWELVE = 0xfd;
  private static final int END = 0xff;
  private static final int UNCOUNTED = 0xffff;

  private Ziplist() {}

  static List<byte[]> decode(byte[] packed) throws IOException {
    RdbInput in = new RdbInput(packed);
    in.require(in.signed(Integer.BYTES) == packed.length, "a wrong size");
    long lastAt = in.signed(Integer.BYTES);
    long count = in.signed(Short.BYTES) & UNCOUNTED;
    List<byte[]> entries = new ArrayList<>();
    int previousAt = HEAD_BYTES;
    while (in.remaining() > 1) {
      int at = packed.length - in.remaining();
      int first = in.u8();
      in.require(
          (first == LONG_SIZE ? in.signed(Integer.BYTES) : first) == at - previousAt,
          "a wrong size of an entry");
      entries.add(entry(in));
      RdbInput.requireFewEntries(entries.size());
      previousAt = at;
    }
    in.require(
        in.u8() == END && lastAt == previousAt && (count == UNCOUNTED || count == entries.size()),
        "a wrong end or count");
    return entries;
  }

  private static byte[] entry(RdbInput in) throws IOException {
    int first = in.u8();
    if (first <= RdbInput.LENGTH_32) {
      return in.raw(in.lengthFrom(first));
    } else if (first >= ZERO && first <= TWELVE) {
      return RdbInput.digits(first - ZERO);
    }
    int bytes =
        switch (first) {
          case 0xfe -> 1;
          case 0xc0 -> 2;
          case 0xf0 -> 3;
          case 0xd0 -> 4;
          case 0xe0 -> 8;
          default -> throw new RdbException(in.offset(), "an unknown encoding");
        };
    return RdbInput.digits(in.signed(bytes));
  }
}
