package io.cartwheel.cluster.version;

import java.util.ArrayList;
import java.util.List;

/**
 * A part of a value that a read asks for. Both ends are included, and negative ones count from the
 * value's end. As in Redis, an end before the value's beginning stands for its first byte.
 */
public record ByteRange(long start, long end, Want want) {
  /** What a search looks at in one step. */
  private static final int SEARCH_BYTES = 512;

  /** Which bytes of the range are wanted. */
  public enum Want {
    ALL,
    /** Only the first one that has a bit set, if there is one. */
    FIRST_WITH_ONE,
    /** Only the first one that has a bit cleared, if there is one. */
    FIRST_WITH_ZERO,

    /** None, but the number of bits that are set; see {@link ValueSlice#count}. */
    COUNT_OF_ONES
  }

  /** A constant is written as its place here, which never changes. */
  private static final List<Want> WANTS =
      List.of(Want.ALL, Want.FIRST_WITH_ONE, Want.FIRST_WITH_ZERO, Want.COUNT_OF_ONES);

  public ByteRange(long start, long end) {
    this(start, end, Want.ALL);
  }

  /** What a value holds there; no bytes if the range lies beyond its end. */
  public ValueSlice cut(BlockString value) {
    int length = value.length();
    int from = from(length);
    int to = to(length);
    expectIn(value);
    if (want == Want.COUNT_OF_ONES) {
      return ValueSlice.ofCount(from, value.countOnes(from, to));
    }
    if (want != Want.ALL) {
      from = skip(value, want == Want.FIRST_WITH_ONE ? 0 : -1, from, to);
      to = Math.min(to, from + 1);
    }
    int count = Math.max(0, to - from);
    return new ValueSlice(from, count == length ? value.toBytes() : value.read(from, count));
  }

  private void expectIn(BlockString value) {
    int from = from(value.length());
    value.expect(from, to(value.length()) - from);
  }

  /** A slice of a sibling's value for each range. */
  public static List<ValueSlice> cutEach(Sibling whole, List<ByteRange> ranges) {
    if (whole.isPartial()) {
      ranges.forEach(range -> range.expectIn(whole.blocks()));
    }
    List<ValueSlice> slices = new ArrayList<>(ranges.size());
    for (int i = 0; i < ranges.size(); i++) {
      slices.add(ranges.get(i).cut(whole.blocks()));
    }
    return slices;
  }

  /** How many bytes of a value of this length were searched or counted to {@link #cut} a slice. */
  public int scannedBytes(int length, ValueSlice slice) {
    int until = want == Want.COUNT_OF_ONES ? to(length) : slice.offset();
    return Math.max(0, until - from(length));
  }

  private int from(int length) {
    return (int) Math.min(length, indexOf(start, length));
  }

  private int to(int length) {
    return (int) Math.min(length - 1L, indexOf(end, length)) + 1;
  }

  private static long indexOf(long given, int length) {
    return given < 0 ? Math.max(0, length + given) : given;
  }

  /** The index of the first byte that is not the filler; {@code to} if there is none. */
  private static int skip(BlockString value, int filler, int from, int to) {
    for (int at = from; at < to; at += SEARCH_BYTES) {
      byte[] bytes = value.read(at, Math.min(SEARCH_BYTES, to - at));
      for (int i = 0; i < bytes.length; i++) {
        if (bytes[i] != filler) {
          return at + i;
        }
      }
    }
    return to;
  }

  public static void write(ByteWriter out, ByteRange range) {
    out.writeLong(range.start).writeLong(range.end).writeByte(WANTS.indexOf(range.want));
  }

  public static ByteRange read(ByteReader in) {
    return new ByteRange(in.readLong(), in.readLong(), WANTS.get(in.readVarint(WANTS.size() - 1)));
  }
}
