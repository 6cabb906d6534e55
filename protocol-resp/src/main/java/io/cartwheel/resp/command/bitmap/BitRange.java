package io.cartwheel.resp.command.bitmap;

import io.cartwheel.cluster.version.ByteRange;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.ReplyException;
import java.util.List;

/**
 * The part of a string that BITCOUNT and BITPOS look at. Both ends are included; negative ones
 * count from the string's end.
 *
 * @param unitBits 8 if the ends are bytes, 1 if they are bits
 */
record BitRange(long start, long end, int unitBits) {
  private static final BitRange ALL = new BitRange(0, -1, 8);

  /**
   * Reads {@code [start [end [BIT | BYTE]]]}, from this word to the last.
   *
   * @param unitFirst whether a wrong unit is answered rather than a wrong end
   * @throws ReplyException with Redis's errors
   */
  static BitRange of(byte[][] argv, int first, boolean unitFirst) throws ReplyException {
    int words = argv.length - first;
    if (words == 0) {
      return ALL;
    } else if (words > 3) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
    long start = Arguments.integer(argv[first]);
    if (words == 3 && unitFirst) {
      unitBits(argv[first + 2]);
    }
    long end = words > 1 ? Arguments.integer(argv[first + 1]) : -1;
    return new BitRange(start, end, words == 3 ? unitBits(argv[first + 2]) : 8);
  }

  private static int unitBits(byte[] word) throws ReplyException {
    if (Args.is(word, "BIT")) {
      return 1;
    } else if (Args.is(word, "BYTE")) {
      return 8;
    }
    throw new ReplyException(Arguments.SYNTAX_ERROR);
  }

  /** The count over the bytes in which the part lies, and the first and the last of these. */
  List<ByteRange> counting() {
    long first = byteOf(start);
    long last = byteOf(end);
    return List.of(
        new ByteRange(first, last, ByteRange.Want.COUNT_OF_ONES),
        new ByteRange(first, first),
        new ByteRange(last, last));
  }

  /**
   * The two bytes in which the first such bit of the part can lie. Its first byte is asked for
   * apart, because that may have the bit before the part begins.
   */
  List<ByteRange> searchFor(int bit) {
    long first = byteOf(start);
    long second = first == -1 || first == Long.MAX_VALUE ? first : first + 1;
    ByteRange.Want want = bit == 1 ? ByteRange.Want.FIRST_WITH_ONE : ByteRange.Want.FIRST_WITH_ZERO;
    return List.of(new ByteRange(first, first), new ByteRange(second, byteOf(end), want));
  }

  private long byteOf(long given) {
    return unitBits == 8 ? given : given >> 3;
  }

  /** The first bit of the part in a string of this length. */
  long fromBit(int lengthBytes) {
    return index(start, lengthBytes) * unitBits;
  }

  /** The bit behind the part; not behind the first one if the part is empty. */
  long toBit(int lengthBytes) {
    return Math.min(index(end, lengthBytes) + 1, units(lengthBytes)) * unitBits;
  }

  /** As in Redis, an end before the beginning of the string stands for its first unit. */
  private long index(long given, int lengthBytes) {
    long units = units(lengthBytes);
    return given < 0 ? Math.max(0, units + given) : Math.min(given, units);
  }

  private long units(int lengthBytes) {
    return lengthBytes * 8L / unitBits;
  }
}
