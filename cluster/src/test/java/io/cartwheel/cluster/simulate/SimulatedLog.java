package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.storage.BackingStore;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import io.cartwheel.storage.WriteBatch.Operation;
import io.cartwheel.storage.log.LogSettings;
import io.cartwheel.storage.log.LoggedEngine;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The production's log, as it runs on the disk of one machine. When the power goes it decides what
 * is left of the batches that were not synced; and whenever a process finds it, it must hold just
 * what {@link LoggedDisk} knows.
 */
final class SimulatedLog {
  /** Small, so that rows go to the engine behind again and again. */
  private static final LogSettings SETTINGS =
      new LogSettings(64 << 10, 256 << 10, 32 << 10, false, "which is a defect of the log");

  private static final long BACKGROUND_NANOS = 3_000_000;

  /** Each batch notes its number here. */
  private static final Table BATCHES = new Table("batches");

  private static final byte[] LAST = {};

  private static final List<Table> TABLES =
      Stream.concat(NodeStore.TABLES.stream(), Stream.of(BATCHES)).toList();

  private final SimulatedTime time;
  private SimulatedLogFiles files = new SimulatedLogFiles();

  private final Backing behind;

  /** What the present process has open; null where there is none. */
  private StorageEngine engine;

  private long openings;
  private long batches;

  SimulatedLog(SimulatedTime time, String engine) {
    this.time = time;
    this.behind = Backing.of(engine, TABLES);
  }

  /** A process opens it. */
  void open(Map<String, TreeMap<byte[], byte[]>> contents) {
    open();
    check(contents);
  }

  private void open() {
    openings++;
    long opening = openings;
    try {
      engine =
          LoggedEngine.open(
              behind.open(),
              Path.of("the disk"),
              TABLES,
              SETTINGS,
              new LoggedEngine.Machinery(
                  files, task -> time.after(BACKGROUND_NANOS, () -> runIf(opening, task))));
    } catch (StorageException refused) {
      throw new Violation("the log does not open: " + refused.getMessage());
    }
  }

  private void runIf(long opening, Runnable task) {
    if (opening == openings) {
      task.run();
    }
  }

  void write(List<Operation> operations, Durability durability) {
    batches++;
    try (WriteBatch batch = engine.newBatch()) {
      for (Operation operation : operations) {
        if (operation.value() == null) {
          batch.delete(operation.table(), operation.key());
        } else {
          batch.put(operation.table(), operation.key(), operation.value());
        }
      }
      batch.put(BATCHES, LAST, ByteBuffer.allocate(Long.BYTES).putLong(batches).array());
      engine.write(batch, durability);
    }
  }

  void sync() {
    engine.sync();
  }

  byte[] get(Table table, byte[] key) {
    return engine.get(table, key);
  }

  /** Its process is gone. */
  void abandon() {
    openings++;
    engine = null;
  }

  /** Its process ends in good order. */
  void close() {
    engine.close();
    abandon();
  }

  /**
   * The power goes.
   *
   * @param unsynced how many batches came after the last sync
   * @return how many of them are left: the first ones
   */
  int crash(SplittableRandom random, int unsynced) {
    files.crash(random);
    open();
    byte[] last = engine.get(BATCHES, LAST);
    long left = last == null ? 0 : ByteBuffer.wrap(last).getLong();
    long kept = unsynced - (batches - left);
    if (kept < 0) {
      throw new Violation("the log has lost " + -kept + " batches that were synced");
    }
    batches = left;
    abandon();
    return (int) kept;
  }

  /** The disk holds this now, and no log. */
  void replace(Map<String, TreeMap<byte[], byte[]>> contents) {
    files = new SimulatedLogFiles();
    behind.clear();
    try (BackingStore replaced = behind.open()) {
      contents.forEach((name, rows) -> load(replaced, new Table(name), rows));
    }
    batches = 0;
  }

  private static void load(BackingStore store, Table table, TreeMap<byte[], byte[]> rows) {
    store.load(
        table,
        rows.entrySet().stream()
            .map(row -> new Operation(table, row.getKey(), row.getValue()))
            .toList());
  }

  /** Nobody needs the disk any more. */
  void discard() {
    behind.close();
  }

  private void check(Map<String, TreeMap<byte[], byte[]>> contents) {
    for (Table table : NodeStore.TABLES) {
      TreeMap<byte[], byte[]> expected =
          contents.getOrDefault(table.name(), new TreeMap<>(Arrays::compareUnsigned));
      int count = 0;
      try (StorageIterator rows = engine.iterate(table, null, null)) {
        while (rows.next()) {
          count++;
          if (!Arrays.equals(expected.get(rows.key()), rows.value())) {
            throw new Violation("the log has another row in " + table + " than was written");
          }
        }
      }
      if (count != expected.size()) {
        throw new Violation(
            "the log has " + count + " rows of " + expected.size() + " in " + table);
      }
    }
  }
}
