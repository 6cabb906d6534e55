package io.cartwheel.cluster.version;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The difference between an edited large string and the version that it was made from. It travels
 * beside the new row's versions, and a replica that holds the base rebuilds the whole row from the
 * two. Digests and hash trees cover only dots, so nothing but the checksum here would notice a
 * wrong result. Immutable.
 *
 * <pre>
 * patch  = base's actor (8), base's counter (varint), block size (varint), length (varint),
 *          checksum (8), count, ranges
 * range  = offset (varint), length (varint), bytes
 * </pre>
 *
 * @param base the dot of the sibling to which it applies
 * @param blockBytes with which the checksum was computed
 * @param length of the result, which is the base padded with zeros, and then the ranges
 * @param checksum of the result, as {@link BlockString#checksum}
 */
public record StringPatch(Dot base, int blockBytes, int length, long checksum, List<Range> ranges) {
  /** The most that a patch takes besides its ranges, and a range besides its bytes. */
  private static final int HEADER_BYTES = 40;

  private static final int RANGE_BYTES = 10;

  /** Bytes that replace those at an offset. */
  @SuppressWarnings("ArrayRecordComponent")
  public record Range(int offset, byte[] bytes) {
    @Override
    public boolean equals(Object other) {
      return other instanceof Range that
          && offset == that.offset
          && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
      return 31 * offset + Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
      return bytes.length + " B at " + offset;
    }
  }

  /**
   * The patch that turns the value of one row into that of the next. Null unless each has a single
   * value, the second is an edited large string, and at most half of it has changed.
   */
  public static @Nullable StringPatch between(Row before, Row after) {
    if (after.count() != 1 || !after.sibling(0).hasBlocks() || before.count() != 1) {
      return null;
    }
    Sibling old = before.sibling(0);
    Sibling fresh = after.sibling(0);
    if (old.form() != Sibling.Form.VALUE
        || old.compareDots(fresh) == 0
        || old.valueBytes() > fresh.valueBytes()
        || fresh.tally() != null) {
      return null;
    }
    BlockString value = fresh.blocks();
    List<Range> ranges = differences(old.blocksOf(value.blockBytes()), value);
    return ranges == null
        ? null
        : new StringPatch(old.dot(), value.blockBytes(), value.length(), value.checksum(), ranges);
  }

  /** One range for each changed block, from its first changed byte to its last. */
  private static @Nullable List<Range> differences(BlockString base, BlockString value) {
    List<Range> ranges = new ArrayList<>(1);
    long bytes = 0;
    for (int index : value.changedSince(base)) {
      int offset = index * value.blockBytes();
      byte[] block = value.block(index);
      byte[] old = base.read(offset, block.length);
      int from = Arrays.mismatch(block, old);
      if (from >= 0) {
        int to = endOfDifference(block, old, from);
        ranges.add(new Range(offset + from, Arrays.copyOfRange(block, from, to)));
        bytes += to - from;
      }
      if (bytes > value.length() / 2) {
        return null;
      }
    }
    return ranges;
  }

  /** Bisects, because comparing ranges is vectorized, and a loop from the end is not. */
  private static int endOfDifference(byte[] a, byte[] b, int firstDifference) {
    int low = firstDifference + 1;
    int high = a.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (Arrays.equals(a, middle, high, b, middle, high)) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return high;
  }

  /** The sibling of a row to which it applies, in whatever form; null if the row lacks it. */
  public @Nullable Sibling baseIn(Row row) {
    for (int i = 0; i < row.count(); i++) {
      if (row.sibling(i).hasValue() && row.sibling(i).dot().equals(base)) {
        return row.sibling(i);
      }
    }
    return null;
  }

  /**
   * Rebuilds the sender's row.
   *
   * @param versions that row without its one value
   * @param old the {@linkplain #baseIn base}, with its value
   * @return null if the result has the wrong checksum
   */
  public @Nullable Row apply(Row versions, Sibling old) {
    BlockString value = old.blocksOf(blockBytes).with(length, new byte[0]);
    for (Range range : ranges) {
      value = value.with(range.offset, range.bytes);
    }
    return value.checksum() == checksum ? versions.holding(value) : null;
  }

  /** About how many bytes it takes in a message, or slightly more. */
  public long sizeBytes() {
    long bytes = HEADER_BYTES;
    for (int i = 0; i < ranges.size(); i++) {
      bytes += RANGE_BYTES + ranges.get(i).bytes.length;
    }
    return bytes;
  }

  public void write(ByteWriter out) {
    out.writeLong(base.actor()).writeVarint(base.counter());
    out.writeVarint(blockBytes).writeVarint(length).writeLong(checksum);
    out.writeList(ranges, (to, range) -> to.writeVarint(range.offset).writeBytes(range.bytes));
  }

  /**
   * @throws MalformedException if the bytes are not a patch
   */
  public static StringPatch read(ByteReader in) {
    long actor = in.readLong();
    long counter = in.readVarint();
    int blockBytes = in.readVarint(Integer.MAX_VALUE);
    int length = in.readVarint(Integer.MAX_VALUE);
    if (counter == 0 || blockBytes == 0) {
      throw new MalformedException("a patch without a base, or without a block size");
    }
    long checksum = in.readLong();
    List<Range> ranges = in.readList(from -> readRange(from, length));
    return new StringPatch(new Dot(actor, counter), blockBytes, length, checksum, ranges);
  }

  private static Range readRange(ByteReader in, int length) {
    Range range = new Range(in.readVarint(length), in.readBytes());
    if (range.bytes.length > length - range.offset) {
      throw new MalformedException("a patch of " + range + " for a string of " + length + " B");
    }
    return range;
  }
}
