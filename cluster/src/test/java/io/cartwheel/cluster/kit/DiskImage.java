package io.cartwheel.cluster.kit;

import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import io.cartwheel.storage.WriteBatch.Operation;
import java.util.ArrayList;
import java.util.List;

/** All that a node's engine holds at one moment, like a snapshot of its volume. */
public record DiskImage(List<Operation> entries) {
  public static DiskImage of(StorageEngine engine) {
    List<Operation> entries = new ArrayList<>();
    for (Table table : NodeStore.TABLES) {
      try (StorageIterator all = engine.iterate(table, null, null)) {
        while (all.next()) {
          entries.add(new Operation(table, all.key(), all.value()));
        }
      }
    }
    return new DiskImage(entries);
  }

  /** Replaces all that the engine of a stopped node holds. */
  public void restoreTo(StorageEngine engine) {
    try (WriteBatch batch = engine.newBatch()) {
      of(engine).entries.forEach(entry -> batch.delete(entry.table(), entry.key()));
      entries.forEach(entry -> batch.put(entry.table(), entry.key(), entry.value()));
      engine.write(batch, Durability.SYNCED);
    }
  }
}
