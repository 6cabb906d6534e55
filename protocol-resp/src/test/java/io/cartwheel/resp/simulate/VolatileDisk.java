package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.node.Node;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import java.nio.file.Path;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** An engine that loses its unsynced writes with the power, and whose rows can be cold. */
final class VolatileDisk implements StorageEngine {
  private record Undo(Table table, byte[] key, byte @Nullable [] before) {}

  private final StorageEngine engine;

  /** The latest first. */
  private final ArrayDeque<Undo> unsynced = new ArrayDeque<>();

  boolean isCold;
  boolean isStalled;
  long writtenBytes;
  int largestBatchBytes;

  VolatileDisk(StorageEngine engine) {
    this.engine = engine;
  }

  void losePower() {
    try (WriteBatch batch = engine.newBatch()) {
      for (Undo undo : unsynced) {
        if (undo.before == null) {
          batch.delete(undo.table, undo.key);
        } else {
          batch.put(undo.table, undo.key, undo.before);
        }
      }
      engine.write(batch, Durability.SYNCED);
    }
    unsynced.clear();
  }

  int count(Table table) {
    int entries = 0;
    try (StorageIterator all = engine.iterate(table, null, null)) {
      while (all.next()) {
        entries++;
      }
    }
    return entries;
  }

  void erase() {
    unsynced.clear();
    for (Table table : Node.TABLES) {
      try (StorageIterator all = engine.iterate(table, null, null)) {
        while (all.next()) {
          unsynced.add(new Undo(table, all.key(), null));
        }
      }
    }
    losePower();
  }

  @Override
  public void write(WriteBatch batch, Durability durability) {
    for (WriteBatch.Operation change : batch.operations()) {
      unsynced.push(
          new Undo(change.table(), change.key(), engine.get(change.table(), change.key())));
    }
    writtenBytes += batch.end();
    largestBatchBytes = Math.max(largestBatchBytes, batch.end());
    engine.write(batch, durability);
    if (durability == Durability.SYNCED) {
      sync();
    }
  }

  @Override
  public boolean tryWrite(WriteBatch batch, Durability durability) {
    if (!isStalled) {
      write(batch, durability);
    }
    return !isStalled;
  }

  @Override
  public void sync() {
    unsynced.clear();
  }

  @Override
  public byte @Nullable [] get(Table table, byte[] key) {
    return engine.get(table, key);
  }

  @Override
  public byte @Nullable [] getIfWarm(Table table, byte[] key) {
    return isCold ? COLD : engine.getIfWarm(table, key);
  }

  @Override
  public StorageIterator iterate(Table table, byte @Nullable [] from, byte @Nullable [] to) {
    return engine.iterate(table, from, to);
  }

  @Override
  public WriteBatch newBatch() {
    return engine.newBatch();
  }

  @Override
  public void checkpoint(Path target) {
    engine.checkpoint(target);
  }

  @Override
  public long approximateSizeBytes(Table table, byte @Nullable [] from, byte @Nullable [] to) {
    return engine.approximateSizeBytes(table, from, to);
  }

  @Override
  public void close() {
    engine.close();
  }
}
