package io.cartwheel.cluster.replica.rows.disk;

import io.cartwheel.storage.Durability;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;

/**
 * Writes any number of changes in batches of bounded size, before the node starts. A crash keeps
 * some first part of them.
 */
public final class BulkWriter {
  private static final int BATCH_BYTES = 1 << 20;

  private final StorageEngine engine;
  private final WriteBatch batch;

  public BulkWriter(StorageEngine engine) {
    this.engine = engine;
    this.batch = engine.newBatch();
  }

  /** What is added to it before the next call of this writer is stored atomically. */
  public WriteBatch batch() {
    if (batch.end() >= BATCH_BYTES) {
      flush();
    }
    return batch;
  }

  /** Deletes the keys with {@code from <= key < to}. */
  public void deleteRange(Table table, byte[] from, byte[] to) {
    flush();
    try (StorageIterator range = engine.iterate(table, from, to)) {
      while (range.next()) {
        batch().delete(table, range.key());
      }
    }
  }

  /** Lets reads of the engine see all changes so far. */
  public void flush() {
    if (batch.size() > 0) {
      engine.write(batch, Durability.BUFFERED);
      batch.clear();
    }
  }

  public void sync() {
    flush();
    engine.sync();
  }
}
