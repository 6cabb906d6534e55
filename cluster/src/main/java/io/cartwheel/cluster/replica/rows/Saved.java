package io.cartwheel.cluster.replica.rows;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;

/**
 * Something that is derived from a shard's rows, and that a clean stop stores so that the next
 * start need not read them. It is stored in pieces. Any piece may fail to come back, and is then
 * derived again.
 */
public interface Saved {
  /** Names its pieces on the disk. A new layout needs a new name. */
  String name();

  /** Those with a piece for each partition number them by their places in the share. */
  default int pieces() {
    return 1;
  }

  /** The node is about to stop: ends what cannot be saved half done. On the shard's loop. */
  default void prepareToSave(Runnable done) {
    done.run();
  }

  /**
   * Writes a piece; on the shard's loop, once no shard commits any more.
   *
   * @return false if there is nothing valid to write
   */
  boolean save(int piece, ByteWriter out);

  /**
   * Takes a piece back, unless the settings have changed so that it does not fit. The rows are the
   * same as then. Before the node starts, so it must schedule nothing.
   */
  void restore(int piece, ByteReader in);

  /** The node starts, with or without restored pieces. On the shard's loop. */
  default void onStart() {}
}
