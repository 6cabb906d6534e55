package io.cartwheel.cluster.replica.rows;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.PackChange;
import io.cartwheel.cluster.collection.PackSwap;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.StoredRow;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the row store needs from a shard's collections, which decide where elements are stored. */
public interface ElementIndexes {
  /**
   * As {@link RowListener#onStaged}, but before the row can be found.
   *
   * @return whether the row is deferred until the form of its key is known
   */
  boolean onStaging(EntryId id, StoredRow before, StoredRow after);

  /** The same for a pack. */
  void onStaging(PackChange change);

  /**
   * Stages rows of one key as a change of its pack.
   *
   * @return false if they are to be staged one by one: the key is unpacked, by now, or is being
   *     read
   */
  boolean tryStagePacked(List<Draft.Made> rows);

  /**
   * The row of an element or a head whose key is packed; null if it is not, or that is not known
   * yet.
   */
  @Nullable StoredRow findPacked(EntryId id);

  /**
   * The change that a peer's swap makes here, with this node's mint in the old head. It must be
   * staged in this step or not at all.
   *
   * @return null if the swap's rows have to be merged instead
   */
  @Nullable PackChange accept(PackSwap swap);

  /** Whether a key without a head can take this pack, which must then be staged in this step. */
  boolean tryPrepareFirst(PackChange change);

  /** Whether the key's record is being read to find out whether it is packed. */
  boolean isReadingRecord(Key key);

  /** Whether the entry is known to have a record of its own, if it has a row. */
  boolean isUnpacked(EntryId id);

  /** Runs a task, later, when it is known whether the entry's key is packed. */
  void whenFormKnown(EntryId id, Runnable task);

  /** True only for an element that certainly has no row, unless one is staged. */
  boolean lack(ElementId id);

  /** Whether the values of an element's row are wanted when it is overwritten. */
  boolean keepOldRowOf(ElementId id);
}
