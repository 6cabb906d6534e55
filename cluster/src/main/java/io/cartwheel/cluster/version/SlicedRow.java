package io.cartwheel.cluster.version;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A row whose large values have been omitted, with their lengths and the slices of them that a read
 * wants. The slices stay outside the row, so that no merge or repair can store a part of a value.
 */
public record SlicedRow(Row row, List<Value> values) {
  /** More than a dot and a length take in a message. */
  private static final int VALUE_BYTES = 24;

  /** What is known of an omitted value. */
  public record Value(Dot dot, int length, List<ValueSlice> slices) {
    public long sizeBytes() {
      return VALUE_BYTES + ValueSlice.sizeBytes(slices);
    }
  }

  /** Whether {@link #of} needs no value that this row has omitted. */
  public static boolean canBeMadeOf(Row row, List<ByteRange> ranges, BlockLayout layout) {
    for (int i = 0; i < row.count(); i++) {
      Sibling one = row.sibling(i);
      if (one.form() == Sibling.Form.OMITTED && !(ranges.isEmpty() && isLarge(one, layout))) {
        return false;
      }
    }
    return true;
  }

  public static SlicedRow of(Row row, List<ByteRange> ranges, BlockLayout layout) {
    List<Value> values = new ArrayList<>(1);
    for (int i = 0; i < row.count(); i++) {
      Sibling one = row.sibling(i);
      if (isLarge(one, layout)) {
        values.add(new Value(one.dot(), one.storedBytes(), ByteRange.cutEach(one, ranges)));
      }
    }
    return new SlicedRow(
        values.isEmpty() ? row : row.withEach(s -> isLarge(s, layout) ? s.versionOnly() : s),
        values);
  }

  private static boolean isLarge(Sibling one, BlockLayout layout) {
    return layout.isLarge(one.storedBytes()) && !one.isCollection();
  }

  /** Null if nothing is known of this sibling's value. */
  public @Nullable Value valueOf(Sibling omitted) {
    for (Value value : values) {
      if (value.dot.actor() == omitted.actor() && value.dot.counter() == omitted.counter()) {
        return value;
      }
    }
    return null;
  }

  /** The row, in which the omitted values have their {@link Sibling#storedBytes}. */
  public Row withLengths() {
    return row.withEach(one -> {
      Value value = one.form() == Sibling.Form.OMITTED ? valueOf(one) : null;
      return value == null ? one : one.omitting(value.length);
    });
  }

  /**
   * Whether the omitted bytes may decide what the row shows. Concurrent values count as one if they
   * are equal, add up if they are counters, and are united if they are HyperLogLogs.
   */
  public boolean needsWholeValues(long nowMillis) {
    if (row.count() < 2) {
      return false;
    }
    List<Sibling> live =
        withLengths().siblings().stream().filter(one -> one.isLive(nowMillis)).toList();
    for (Sibling one : live) {
      if (one.form() == Sibling.Form.OMITTED
          && (one.storedBytes() <= HyperLogLogs.DENSE_BYTES
              || live.stream().anyMatch(other -> mayBeEqual(one, other)))) {
        return true;
      }
    }
    return false;
  }

  private static boolean mayBeEqual(Sibling one, Sibling other) {
    return one.compareDots(other) != 0
        && one.storedBytes() == other.storedBytes()
        && !one.readModifyWrite()
        && !other.readModifyWrite();
  }

  public long sizeBytes() {
    long bytes = row.sizeBytes();
    for (Value value : values) {
      bytes += value.sizeBytes();
    }
    return bytes;
  }
}
