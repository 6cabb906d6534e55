package io.cartwheel.cluster.replica.rows.commit;

import io.cartwheel.storage.WriteBatch;

/** An index of the rows that is kept beside them, and committed in the same batch. */
public interface SecondaryIndex {
  /**
   * Follows the staged rows, if it has not yet.
   *
   * @return false if it must read from the disk first; the commit then waits until the store is
   *     told that an index has changed
   */
  default boolean catchUp() {
    return true;
  }

  /** Whether it has anything for this turn's batch. */
  boolean hasChanged();

  void addChangesTo(WriteBatch batch);

  /** What was added has been committed. */
  void onCommitted();
}
