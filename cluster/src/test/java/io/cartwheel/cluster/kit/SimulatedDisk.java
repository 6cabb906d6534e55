package io.cartwheel.cluster.kit;

import io.cartwheel.cluster.node.Node;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.Pin;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The disk of a {@link SimulatedMachine}, over any engine. It can stall, be cold, be erased, and
 * lose its unsynced writes with the power.
 */
public class SimulatedDisk implements StorageEngine {
  private record Undo(Table table, byte[] key, byte @Nullable [] before) {}

  /** A batch in the log, with what undoes it, the latest change first. */
  private record Logged(int bytes, ArrayDeque<Undo> undos) {}

  private final StorageEngine engine;

  /** The oldest first. */
  private final List<Logged> unsynced = new ArrayList<>();

  /** Whether all rows have to be read from the disk. */
  public boolean isCold;

  /** Whether it refuses the writes of callers that do not want to wait. */
  public boolean isStalled;

  public long writtenBytes;
  public int largestBatchBytes;
  private boolean isVolatile;

  /** Tells its machine, also if a test cuts the power of the disk alone. */
  Runnable onPowerLoss = () -> {};

  public SimulatedDisk(StorageEngine engine) {
    this.engine = engine;
  }

  /** From now on a power loss undoes what was not synced. That costs a read for each change. */
  public final void makeVolatile() {
    isVolatile = true;
  }

  public boolean isVolatile() {
    return isVolatile;
  }

  /** The sizes of the batches that a power loss can undo, the oldest first. */
  public List<Integer> unsyncedBytes() {
    return unsynced.stream().map(Logged::bytes).toList();
  }

  public void losePower() {
    losePowerKeeping(0);
  }

  /** So many of the unsynced batches have reached the disk all the same. */
  public void losePowerKeeping(int batches) {
    onPowerLoss.run();
    for (int i = unsynced.size() - 1; i >= batches; i--) {
      undo(unsynced.get(i).undos);
    }
    unsynced.clear();
  }

  private void undo(Iterable<Undo> undos) {
    try (WriteBatch batch = engine.newBatch()) {
      for (Undo undo : undos) {
        if (undo.before == null) {
          batch.delete(undo.table, undo.key);
        } else {
          batch.put(undo.table, undo.key, undo.before);
        }
      }
      engine.write(batch, Durability.SYNCED);
    }
  }

  public int count(Table table) {
    int entries = 0;
    try (StorageIterator all = engine.iterate(table, null, null)) {
      while (all.next()) {
        entries++;
      }
    }
    return entries;
  }

  public void erase() {
    unsynced.clear();
    List<Undo> deletes = new ArrayList<>();
    for (Table table : Node.TABLES) {
      try (StorageIterator all = engine.iterate(table, null, null)) {
        while (all.next()) {
          deletes.add(new Undo(table, all.key(), null));
        }
      }
    }
    undo(deletes);
  }

  @Override
  public void write(WriteBatch batch, Durability durability) {
    beforeWrite(batch);
    engine.write(batch, durability);
    if (durability == Durability.SYNCED) {
      onSynced();
    }
  }

  protected final void beforeWrite(WriteBatch batch) {
    writtenBytes += batch.end();
    largestBatchBytes = Math.max(largestBatchBytes, batch.end());
    if (isVolatile) {
      ArrayDeque<Undo> undos = new ArrayDeque<>();
      for (WriteBatch.Operation change : batch.operations()) {
        undos.push(
            new Undo(change.table(), change.key(), engine.get(change.table(), change.key())));
      }
      unsynced.add(new Logged(batch.end(), undos));
    }
  }

  protected final void onSynced() {
    unsynced.clear();
  }

  /** A record as a power loss would leave it that takes all that was not synced. */
  public byte @Nullable [] getSynced(Table table, byte[] key) {
    for (Logged batch : unsynced) {
      for (Undo undo : batch.undos) {
        if (undo.table.equals(table) && Arrays.equals(undo.key, key)) {
          return undo.before;
        }
      }
    }
    return engine.get(table, key);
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
    engine.sync();
    onSynced();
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
  public boolean canPin() {
    return true;
  }

  @Override
  public Pin pin() {
    return new CopiedPin(engine);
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
  public Map<String, Long> gauges() {
    return engine.gauges();
  }

  @Override
  public void close() {
    engine.close();
  }
}
