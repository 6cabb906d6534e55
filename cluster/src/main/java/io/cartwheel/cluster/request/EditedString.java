package io.cartwheel.cluster.request;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * A string with a chain of small edits on top, as in a piece table. An edit copies only its own
 * bytes, so any number of SETBITs or APPENDs cost one copy of the string, in {@link #toBytes}.
 * Immutable.
 */
public final class EditedString {
  /** Each read goes through all edits, so a longer chain is flattened. */
  private static final int MAX_EDITS = 1_024;

  /** Null if {@link #bytes} are the whole string. */
  private final @Nullable EditedString below;

  private final int offset;
  private final byte[] bytes;
  private final int length;
  private final int edits;

  private EditedString(@Nullable EditedString below, int offset, byte[] bytes) {
    this.below = below;
    this.offset = offset;
    this.bytes = bytes;
    this.length = Math.max(below == null ? 0 : below.length, offset + bytes.length);
    this.edits = below == null ? 0 : below.edits + 1;
  }

  /** Arrays that are passed to this class must not change afterwards. */
  public static EditedString of(byte[] bytes) {
    return new EditedString(null, 0, bytes);
  }

  public int length() {
    return length;
  }

  /** The string with these bytes at an offset, padded with zeros up to there. */
  public EditedString with(int at, byte[] part) {
    return new EditedString(edits < MAX_EDITS ? this : of(toBytes()), at, part);
  }

  /** A copy of a range, with zeros where it lies beyond the end. */
  public byte[] read(int from, int count) {
    ArrayDeque<EditedString> oldestFirst = new ArrayDeque<>();
    for (EditedString layer = this; layer != null; layer = layer.below) {
      if (layer.offset < from + count && from < layer.offset + layer.bytes.length) {
        oldestFirst.push(layer);
      }
    }
    byte[] range = new byte[count];
    for (EditedString layer : oldestFirst) {
      int begin = Math.max(from, layer.offset);
      int end = Math.min(from + count, layer.offset + layer.bytes.length);
      System.arraycopy(layer.bytes, begin - layer.offset, range, begin - from, end - begin);
    }
    return range;
  }

  public byte[] toBytes() {
    return read(0, length);
  }
}
