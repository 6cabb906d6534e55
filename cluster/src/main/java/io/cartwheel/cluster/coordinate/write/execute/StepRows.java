package io.cartwheel.cluster.coordinate.write.execute;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.write.replicate.Mutation;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.version.Row;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The rows that the writes of one step have staged. They are indexed only if they travel as rows,
 * because a swap carries them by itself.
 */
final class StepRows {
  /** What one write has made of the key at an index, the head first. */
  private record OfWrite(int key, List<Draft.Made> rows) {}

  /** A row as it was before the step, and is now. */
  private record Changed(int key, Row before, Row after) {}

  private final List<OfWrite> writes = new ArrayList<>(1);
  private final long[] headBytes;

  StepRows(int keys) {
    this.headBytes = new long[keys];
  }

  void add(int key, List<Draft.Made> rows) {
    if (!rows.isEmpty()) {
      writes.add(new OfWrite(key, rows));
      headBytes[key] = rows.get(0).after().row().sizeBytes();
    }
  }

  /** The size of the key's latest head; 0 if the step has not written it. */
  long headBytes(int key) {
    return headBytes[key];
  }

  /** Adds each row once, in its latest state, and returns their ids. */
  List<EntryId> addTo(Mutation mutation, List<KeyReplicas> keys) {
    Map<EntryId, Changed> changed = new LinkedHashMap<>();
    for (OfWrite write : writes) {
      for (Draft.Made one : write.rows) {
        changed.merge(
            one.id(),
            new Changed(write.key, one.before().row(), one.after().row()),
            (first, last) -> new Changed(first.key, first.before, last.after));
      }
    }
    changed.forEach((id, row) -> mutation.add(keys.get(row.key), id, row.before, row.after));
    return List.copyOf(changed.keySet());
  }
}
