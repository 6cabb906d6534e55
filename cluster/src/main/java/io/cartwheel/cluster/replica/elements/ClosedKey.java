package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.message.ElementState;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.StoredRow;
import org.jspecify.annotations.Nullable;

/**
 * A key without an index in memory. If it is packed, or has no elements, that is enough for a
 * replica to merge rows and to answer digest reads. Opening the key takes over both fields, also in
 * the middle of a turn. On the shard's loop only.
 */
final class ClosedKey {
  /** About what its objects and its entry in a map take. */
  private static final int OVERHEAD_BYTES = 600;

  final KeyLayout layout;
  final ChangeRun run;

  ClosedKey(KeyLayout layout, ChangeRun run) {
    this.layout = layout;
    this.run = run;
  }

  /**
   * Whether a change can be staged without opening the key. Dropping a row cannot: the index must
   * keep the floor of a dropped head, and a dropped element retires this node's actor.
   */
  boolean accepts(StoredRow before, StoredRow after) {
    return layout.isSifting()
        || (!after.isAbsent() && after.row().elements().covers(before.row().elements()));
  }

  void stage(EntryId id, StoredRow after) {
    layout.take(id, after, false);
    if (!(id instanceof Key) && !layout.isSifting()) {
      run.onStaged(after.row());
    }
  }

  /** Removes what lies below the head's floor; returns false if that needs an index. */
  boolean sift() {
    if (!layout.mayStayPacked()) {
      return false;
    }
    Pack pack = layout.current();
    return pack.isSifted() || layout.siftPack(pack.head().row().elements());
  }

  /** What a digest read is told; null if the key must be opened for that. */
  @Nullable ElementState state() {
    return sift() ? run.state(layout.current().digest()) : null;
  }

  /** Changes only with a commit. */
  long sizeBytes() {
    return OVERHEAD_BYTES + layout.key().bytes().length + layout.sizeBytes();
  }
}
