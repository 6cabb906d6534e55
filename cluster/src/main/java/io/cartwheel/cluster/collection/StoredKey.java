package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.collection.tree.LeafRun;
import io.cartwheel.cluster.collection.tree.Page;
import io.cartwheel.cluster.collection.tree.PageTable;
import io.cartwheel.cluster.collection.tree.Pages;
import io.cartwheel.cluster.collection.tree.Seek;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Frontier;
import io.cartwheel.cluster.version.StoredRow;
import org.jspecify.annotations.Nullable;

/** All that a replica holds for one key, as a {@link Draft} reads it. For one thread. */
public interface StoredKey {
  Key key();

  /** What a row is wanted for. */
  enum Use {
    READ,
    /** It is one of many neighbours, which are cheaper to fetch together than to search for. */
    READ_IN_RANGE,
    /** Its values may be left out. */
    OVERWRITE,
    /** A tombstone must be found too, although the index lists only live elements. */
    READ_REMOVED
  }

  /**
   * The row of the head or of an element; null if it is not in memory. It is then being fetched.
   */
  @Nullable StoredRow find(EntryId id, Use use);

  /** The same for a page of the index. */
  @Nullable Page page(long number);

  /** As {@link Pages#onMissed}, for a copy of the index. */
  default void onMissed(Seek seek) {}

  /** Offers the values that the rows of a run show now, as for {@link PageTable#keep}. */
  default void keep(LeafRun run, byte[] @Nullable [] values) {}

  /**
   * The index, which agrees with the rows and has no doubtful items; not to be changed.
   *
   * @throws CacheMiss if it is not so yet
   */
  ElementIndex index();

  /**
   * Whether this node still has all that it has written to the key under the actor of a write at
   * this time. If not, that actor must not go on: its next dot would cover elements unseen.
   */
  default boolean hasKeptSince(long time) {
    return true;
  }

  /** How many rows and pages are being fetched. */
  default int missing() {
    return 0;
  }

  /**
   * Whether pages have been missing lately. If not, a write does not make sure that its own are at
   * hand.
   */
  default boolean missesPages() {
    return true;
  }

  /** Writes that the floor may pass: all owners have what has replaced them. */
  default Frontier spent() {
    return Frontier.EMPTY;
  }

  /**
   * Keeps the key as it is now, for a reader that needs several steps; for a while, and as long as
   * there is memory for what changes.
   *
   * @param head as {@link #find} has returned it
   * @return names the snapshot at this node; never 0
   */
  long snapshot(StoredRow head);

  /** The same for a snapshot that remembers its {@link #completeWrites}. */
  default long snapshot(StoredRow head, Frontier complete) {
    return snapshot(head);
  }

  /** Of a snapshot: the writes that had arrived in full when it was taken. Else null. */
  default @Nullable Frontier completeWrites() {
    return null;
  }

  /**
   * Of a snapshot: the oldest write that it knew of, and of which an element has arrived only since
   * it was taken. {@link Long#MAX_VALUE} if there is none.
   */
  default long oldestLateArrival() {
    return Long.MAX_VALUE;
  }

  /** How many elements the earlier commands of a transaction have read. */
  default long elementsRead() {
    return 0;
  }

  /** What was kept under a name; null if it is gone, or another node's. */
  @Nullable StoredKey snapshot(long name);

  /** The snapshot is no longer needed. */
  void dropSnapshot(long name);

  /** A removal cannot use the floor alone, because writes of the key may be in transit. */
  default void onWritesInTransit() {}
}
