package io.cartwheel.cluster.replica.rows;

import io.cartwheel.cluster.collection.PackSwap;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.StoredRow;
import org.jspecify.annotations.Nullable;

/** What the row store needs from a shard's collections, which decide where elements are stored. */
public interface ElementIndexes {
  /**
   * As {@link RowStore.Listener#onStaged}, but before the row can be found.
   *
   * @return whether the collections add the row to the batch themselves, through {@link
   *     PackedRecords}
   */
  boolean onStaging(EntryId id, StoredRow before, StoredRow after);

  /**
   * The row of an element or a head whose key is packed; null if it is not, or that is not known
   * yet.
   */
  @Nullable StoredRow findPacked(EntryId id);

  /** Stages a peer's swap; returns false if its rows have to be merged instead. */
  boolean tryTake(PackSwap swap);

  /** Whether the key's record is being read to find out whether it is packed. */
  boolean isReadingRecord(Key key);

  /** Whether the element is known to have a record of its own, if it has a row. */
  boolean isUnpacked(ElementId id);

  /** Runs a task, later, when it is known whether the entry's key is packed. */
  void whenFormKnown(EntryId id, Runnable task);

  /** True only for an element that certainly has no row, unless one is staged. */
  boolean lack(ElementId id);

  /** Whether the values of an element's row are wanted when it is overwritten. */
  boolean keepOldRowOf(ElementId id);
}
