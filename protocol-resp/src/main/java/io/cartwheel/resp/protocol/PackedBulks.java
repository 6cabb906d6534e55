package io.cartwheel.resp.protocol;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.RandomAccess;

/**
 * The items of a reply, all of them bulks, which lie in one array. Most are only encoded, and for
 * that none becomes an object. Immutable.
 */
public final class PackedBulks extends AbstractList<Reply> implements RandomAccess {
  /** A type, ten digits, and the ends of two lines. */
  private static final int MOST_FRAME_BYTES = 15;

  private final byte[] bytes;
  private final int[] bounds;

  /**
   * Neither array is copied.
   *
   * @param bounds where each item begins, and where it ends; ascending, and not empty
   */
  public PackedBulks(byte[] bytes, int[] bounds) {
    this.bytes = bytes;
    this.bounds = bounds;
  }

  @Override
  public Reply get(int index) {
    return new Reply.Bulk(Arrays.copyOfRange(bytes, bounds[2 * index], bounds[2 * index + 1]));
  }

  @Override
  public int size() {
    return bounds.length / 2;
  }

  /** They take no more when they are encoded. */
  public int sizeBytes() {
    return bounds[bounds.length - 1] - bounds[0] + MOST_FRAME_BYTES * size();
  }

  void writeTo(ReplySink sink) {
    sink.room(sizeBytes());
    for (int i = 0; i < bounds.length; i += 2) {
      sink.bulk(bytes, bounds[i], bounds[i + 1] - bounds[i]);
    }
  }
}
