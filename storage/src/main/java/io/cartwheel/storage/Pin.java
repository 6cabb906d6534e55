package io.cartwheel.storage;

import org.jspecify.annotations.Nullable;

/**
 * The entries of a store at one moment, which can be walked any number of times. The store keeps on
 * its disk what has been overwritten or deleted since, until the pin or the store is closed. Safe
 * for use by all threads.
 */
public interface Pin extends AutoCloseable {
  /**
   * As {@link BackingStore#scan}. The iterator stays valid when the pin is closed.
   *
   * @throws UnavailableException while the last entries are still on their way from a log
   * @throws IllegalStateException if the pin is closed
   */
  StorageIterator scan(Table table, byte @Nullable [] from, byte @Nullable [] to);

  /** Idempotent, and allowed after the store has been closed. */
  @Override
  void close();
}
