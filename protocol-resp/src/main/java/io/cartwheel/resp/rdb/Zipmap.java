package io.cartwheel.resp.rdb;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The encoding of small hashes before Redis 2.6: a count byte, the fields, and 0xff. A field is the
 * length of its name, the name, the length of its value, a byte that counts padding, the value, and
 * the padding.
 */
final class Zipmap {
  /** As a length, it announces four bytes with the real one. As the count, it means unknown. */
  private static final int LARGE = 0xfe;

  private static final int END = 0xff;

  private Zipmap() {}

  /** Returns names and values in turn. */
  static List<byte[]> decode(byte[] packed) throws IOException {
    RdbInput in = new RdbInput(packed);
    int count = in.u8();
    List<byte[]> entries = new ArrayList<>();
    while (in.remaining() > 1) {
      entries.add(in.raw(length(in)));
      long valueBytes = length(in);
      int paddingBytes = in.u8();
      entries.add(in.raw(valueBytes));
      in.skip(paddingBytes);
      RdbInput.requireFewEntries(entries.size());
    }
    in.require(
        in.u8() == END && (count == LARGE || count == entries.size() / 2), "a wrong end or count");
    return entries;
  }

  private static long length(RdbInput in) throws IOException {
    int first = in.u8();
    in.require(first != END, "an early end");
    return first == LARGE ? in.signed(Integer.BYTES) : first;
  }
}
