package io.cartwheel.cluster.replica.eviction;

import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.replica.rows.disk.RecordDecoder;
import io.cartwheel.cluster.replica.rows.disk.SummaryStore;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import java.util.Arrays;

/**
 * Empties the caches of a checkpoint that rejoins its cluster. Their tombstones last only minutes,
 * so the checkpoint's rows could bring evicted and deleted keys back. The other owners refill them.
 */
public final class CheckpointCaches {
  private static final int BATCH_ROWS = 4_096;

  private CheckpointCaches() {}

  /**
   * Before the node starts; waits for the disk. If it is interrupted, the next start repeats it.
   */
  public static void drop(StorageEngine engine, Keyspaces keyspaces) {
    if (keyspaces.all().stream().anyMatch(CheckpointCaches::isReplicatedCache)) {
      SummaryStore.discard(engine);
      drop(engine, keyspaces, NodeStore.ROWS, 0);
      drop(engine, keyspaces, NodeStore.PAGES, Long.BYTES);
    }
  }

  /**
   * @param suffixBytes what follows the storage key of an entry in the table's keys
   */
  private static void drop(
      StorageEngine engine, Keyspaces keyspaces, Table table, int suffixBytes) {
    byte[] from = null;
    do {
      try (WriteBatch batch = engine.newBatch()) {
        try (StorageIterator range = engine.iterate(table, from, StorageKey.END.bytes())) {
          from = null;
          while (from == null && range.next()) {
            byte[] key = range.key();
            if (isReplicatedCache(
                keyspaces.of(
                    RecordDecoder.entryAt(Arrays.copyOf(key, key.length - suffixBytes))))) {
              batch.delete(table, key);
            }
            from = batch.size() < BATCH_ROWS ? null : key;
          }
        }
        engine.write(batch, Durability.BUFFERED);
      }
    } while (from != null);
    engine.sync();
  }

  private static boolean isReplicatedCache(Keyspace keyspace) {
    return keyspace.isCache() && keyspace.n() > 1;
  }
}
