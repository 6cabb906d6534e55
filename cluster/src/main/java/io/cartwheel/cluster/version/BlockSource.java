package io.cartwheel.cluster.version;

import org.jspecify.annotations.NullMarked;

/**
 * The blocks of a string that another node holds, for a {@linkplain BlockString#partial partial}
 * copy of it. A method that needs what has not arrived throws an unchecked exception, and the
 * caller runs again after the fetch.
 */
@NullMarked
public interface BlockSource {
  int length();

  int blockBytes();

  /** Adds the missing blocks of this range of indexes, end excluded, to the next fetch. */
  void expect(int from, int to);

  /** The block's bytes, which must not be changed. */
  byte[] block(int index);

  /** As {@link BlockString#checksum}. */
  long checksum();
}
