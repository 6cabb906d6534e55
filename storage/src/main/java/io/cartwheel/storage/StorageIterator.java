package io.cartwheel.storage;

/**
 * A walk in key order over a snapshot. Starts before the first entry. Not safe for use by several
 * threads at once.
 */
public interface StorageIterator extends AutoCloseable {
  /** Moves to the next entry; false when there is none. */
  boolean next();

  /**
   * Skips forward within the snapshot, so that {@link #next} moves to the first entry at or after
   * {@code target}. Call it only while there is a current entry, and call {@code next} afterwards.
   *
   * @param target greater than the current key, and perhaps beyond the range; must not be changed
   * @return false if entries before the target may still come, as by default. The caller then steps
   *     over them, or opens another iterator
   */
  default boolean trySeek(byte[] target) {
    return false;
  }

  /** The key of the current entry. */
  byte[] key();

  /** The value of the current entry. */
  byte[] value();

  @Override
  void close();
}
