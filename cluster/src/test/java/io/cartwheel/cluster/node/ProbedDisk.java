package io.cartwheel.cluster.node;

import io.cartwheel.cluster.kit.SimulatedDisk;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.Rollback;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.UnavailableException;
import io.cartwheel.storage.WriteBatch;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** A disk that tells a test what is asked of it, and refuses walks if the test says so. */
final class ProbedDisk extends SimulatedDisk {
  /** False for an engine that lacks the optional seek. */
  boolean canSeek = true;

  Runnable onSeek = () -> {};

  /** Whether a turn has been committed since the last sync. */
  volatile boolean isDirty;

  /** Told of each batch that is stored. */
  Consumer<List<WriteBatch.Operation>> onStored = operations -> {};

  /** How many walks have begun. */
  final AtomicInteger walks = new AtomicInteger();

  /** How many iterators over rows are open. */
  final AtomicInteger openWalks = new AtomicInteger();

  /** How many steps the walks over rows have made. */
  final AtomicInteger rowSteps = new AtomicInteger();

  /** Whether walks over rows find the engine unreachable. */
  volatile boolean refusesWalks;

  Runnable onSync = () -> {};

  /** How often a key has been searched for. */
  final AtomicInteger gets = new AtomicInteger();

  /** How many of the searches for rows might have gone to the disk. */
  final AtomicInteger coldGets = new AtomicInteger();

  Rollback rollback;

  ProbedDisk(StorageEngine engine) {
    super(engine);
  }

  @Override
  public Rollback rollback() {
    return rollback;
  }

  @Override
  public boolean tryWrite(WriteBatch batch, Durability durability) {
    isDirty |= !isStalled;
    return super.tryWrite(batch, durability);
  }

  @Override
  public byte[] get(Table table, byte[] key) {
    gets.incrementAndGet();
    coldGets.incrementAndGet();
    return super.get(table, key);
  }

  @Override
  public byte[] getIfWarm(Table table, byte[] key) {
    gets.incrementAndGet();
    return super.getIfWarm(table, key);
  }

  @Override
  public StorageIterator iterate(Table table, byte[] from, byte[] to) {
    walks.incrementAndGet();
    int rowWalks = table.equals(NodeStore.ROWS) ? 1 : 0;
    openWalks.addAndGet(rowWalks);
    StorageIterator entries = super.iterate(table, from, to);
    return new StorageIterator() {
      @Override
      public boolean next() {
        if (refusesWalks && table.equals(NodeStore.ROWS)) {
          throw new UnavailableException("the test holds the walk up", null);
        }
        rowSteps.addAndGet(table.equals(NodeStore.ROWS) ? 1 : 0);
        return entries.next();
      }

      @Override
      public boolean trySeek(byte[] target) {
        onSeek.run();
        return canSeek && entries.trySeek(target);
      }

      @Override
      public byte[] key() {
        return entries.key();
      }

      @Override
      public byte[] value() {
        return entries.value();
      }

      @Override
      public void close() {
        openWalks.addAndGet(-rowWalks);
        entries.close();
      }
    };
  }

  @Override
  public void write(WriteBatch batch, Durability durability) {
    super.write(batch, durability);
    onStored.accept(batch.operations());
  }

  @Override
  public void sync() {
    onSync.run();
    isDirty = false;
    super.sync();
  }
}
