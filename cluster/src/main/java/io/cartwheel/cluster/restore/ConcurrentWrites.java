package io.cartwheel.cluster.restore;

import io.cartwheel.cluster.collection.FirstWrite;
import io.cartwheel.cluster.replica.rows.RowListener;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.cluster.version.VersionVector;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Remembers the keys of one shard in which a restore's write has met a write that had not seen it.
 * Repair can bring the two together before the restore's own copy arrives, and a later write then
 * leaves no trace of the conflict in the row. On the shard's loop, except for {@link #begin}.
 */
final class ConcurrentWrites implements RowListener {
  /** An entry is needed only until the key's page arrives, so the oldest make room. */
  private static final int MAX_KEYS = 4_096;

  /** The hash of each key, mixed with the restore's actor. */
  private final Set<Long> seen = new LinkedHashSet<>();

  private volatile boolean hasBegun;

  /** Spares clients' writes the check until this process takes part in a restore. */
  void begin() {
    hasBegun = true;
  }

  @Override
  public void onStaged(EntryId id, StoredRow before, StoredRow after) {
    if (!hasBegun || !(id instanceof Key) || after.row().context().size() < 2) {
      return;
    }
    VersionVector context = after.row().context();
    for (int i = 0; i < context.size(); i++) {
      long actor = context.actorAt(i);
      if (FirstWrite.mayHaveActor(actor)
          && (lacks(before.row(), actor) || hasAsSibling(after.row(), actor))
          && seen.add(id.hash() ^ actor)
          && seen.size() > MAX_KEYS) {
        seen.remove(seen.iterator().next());
      }
    }
  }

  private static boolean lacks(Row row, long actor) {
    return !row.isEmpty() && row.context().counterOf(actor) == 0;
  }

  private static boolean hasAsSibling(Row row, long actor) {
    return row.count() > 1 && row.siblings().stream().anyMatch(one -> one.actor() == actor);
  }

  boolean include(Key key, FirstWrite write) {
    return !seen.isEmpty() && seen.contains(key.hash() ^ write.actor());
  }
}
