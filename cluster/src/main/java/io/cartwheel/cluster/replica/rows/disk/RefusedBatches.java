package io.cartwheel.cluster.replica.rows.disk;

import io.cartwheel.storage.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Batches that the engine has not taken yet, in the order of their first attempts; each shard has
 * at most one. Safe for use by all threads; {@link #first} takes no lock.
 */
final class RefusedBatches {
  private volatile List<WriteBatch> batches = List.of();

  /** The one that has waited longest, null if none waits. */
  @Nullable WriteBatch first() {
    List<WriteBatch> all = batches;
    return all.isEmpty() ? null : all.get(0);
  }

  /** One that is here already keeps its place. */
  synchronized void add(WriteBatch batch) {
    if (!batches.contains(batch)) {
      List<WriteBatch> more = new ArrayList<>(batches);
      more.add(batch);
      batches = more;
    }
  }

  synchronized void removeFirst() {
    batches = List.copyOf(batches.subList(1, batches.size()));
  }
}
