package io.cartwheel.cluster.replica.hints;

import io.cartwheel.cluster.replica.rows.commit.SecondaryIndex;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.storage.WriteBatch;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The hints that a turn makes and drops, for its commit. */
final class HintChanges implements SecondaryIndex {
  private record Change(NodeName target, EntryId id) {}

  /** A hint, or null if it is dropped. */
  private final Map<Change, HintKey.@Nullable Hint> staged = new LinkedHashMap<>();

  /** The last change of a hint in one turn counts. */
  void add(NodeName target, EntryId id, HintKey.@Nullable Hint hint) {
    staged.put(new Change(target, id), hint);
  }

  @Override
  public boolean hasChanged() {
    return !staged.isEmpty();
  }

  @Override
  public void addChangesTo(WriteBatch batch) {
    staged.forEach((change, hint) -> {
      byte[] stored = HintKey.of(change.target, change.id);
      if (hint == null) {
        batch.delete(NodeStore.HINTS, stored);
      } else {
        batch.put(NodeStore.HINTS, stored, HintKey.value(hint));
      }
    });
  }

  @Override
  public void onCommitted() {
    staged.clear();
  }
}
