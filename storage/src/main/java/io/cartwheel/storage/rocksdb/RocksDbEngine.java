package io.cartwheel.storage.rocksdb;

import io.cartwheel.storage.Compaction;
import io.cartwheel.storage.DataDirectory;
import io.cartwheel.storage.DiskUsage;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.Gate;
import io.cartwheel.storage.KeyRange;
import io.cartwheel.storage.Pin;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.Holder;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;
import org.rocksdb.WriteOptions;

/**
 * One RocksDB, a column family per table.
 *
 * <p>{@code BUFFERED} hands the record of the write-ahead log to the operating system before it
 * returns, so a killed process loses nothing; {@code SYNCED} forces it to the disk, with all that
 * came before it.
 *
 * <p>Every native call is made inside a {@link Gate}, which {@link #close} shuts before it frees
 * anything: a late call gets an exception, not a freed pointer.
 */
final class RocksDbEngine implements StorageEngine {
  static final String NAME = "rocksdb";

  /**
   * What version 1 says: RocksDB as it is, a column family per table, the bytewise order. Version
   * 2: there may be a {@link io.cartwheel.storage.log.LoggedEngine}'s log beside it, without which
   * it must not be opened.
   */
  static final int FORMAT_VERSION = 2;

  private final DataDirectory directory;
  private final OpenDatabase database;
  private final RocksDbSettings settings;
  private final RocksDB db;
  private final Gate gate;
  private final RocksDbSpace space;
  private final RocksDbPins pins;
  private final WrittenBytes written;
  private final ReadOptions anyTier;
  private final ReadOptions warmTier;
  private final WriteOptions buffered;
  private final WriteOptions synced;
  private final WriteOptions bufferedAtOnce;
  private final WriteOptions syncedAtOnce;
  private final WriteOptions unlogged;
  private final Set<RocksDbIterator> iterators = ConcurrentHashMap.newKeySet();

  /** The outcome of the last {@link #getIfWarm}. Only a guess at the next, so threads may race. */
  private boolean wasAbsent;

  RocksDbEngine(DataDirectory directory, OpenDatabase database, RocksDbSettings settings) {
    this.directory = directory;
    this.gate = new Gate(directory.path());
    this.database = database;
    this.settings = settings;
    this.db = database.db();
    this.pins = new RocksDbPins(db);
    this.space = new RocksDbSpace(directory, database, gate, settings);
    this.written = new WrittenBytes(database);
    this.anyTier = database.keep(new ReadOptions());
    this.warmTier = database.keep(new ReadOptions()).setReadTier(ReadTier.BLOCK_CACHE_TIER);
    this.unlogged = database.keep(new WriteOptions()).setDisableWAL(true);
    this.buffered = database.keep(new WriteOptions()).setSync(false);
    this.synced = database.keep(new WriteOptions()).setSync(true);
    this.bufferedAtOnce = database.keep(new WriteOptions()).setSync(false).setNoSlowdown(true);
    this.syncedAtOnce = database.keep(new WriteOptions()).setSync(true).setNoSlowdown(true);
  }

  @Override
  public byte @Nullable [] get(Table table, byte[] key) {
    gate.enter();
    try {
      return db.get(handle(table), anyTier, key);
    } catch (RocksDBException e) {
      throw gate.failedRead(e);
    } finally {
      gate.leave();
    }
  }

  @Override
  public byte @Nullable [] getIfWarm(Table table, byte[] key) {
    gate.enter();
    try {
      // A get reports a cold row by an exception, which costs several times as much as the look-up.
      // But only a get proves absence, and absent keys come in runs, as when new ones are loaded.
      Holder<byte[]> found = new Holder<>();
      if (!wasAbsent && db.keyMayExist(handle(table), warmTier, key, found)) {
        byte[] value = found.getValue();
        if (value == null || value.length > 0) {
          return value == null ? COLD : value;
        }
      }
      // keyMayExist hides errors as absence, and may give an empty value for one that it has not
      // read.
      byte[] value = db.get(handle(table), warmTier, key);
      wasAbsent = value == null;
      return value;
    } catch (RocksDBException e) {
      wasAbsent = false;
      if (isIncomplete(e)) {
        return COLD;
      }
      throw gate.failedRead(e);
    } finally {
      gate.leave();
    }
  }

  @Override
  public int readThreads() {
    return settings.readThreads();
  }

  @Override
  public StorageIterator iterate(Table table, byte @Nullable [] from, byte @Nullable [] to) {
    return walk(options -> db.newIterator(handle(table), options), from, to, true);
  }

  @Override
  public StorageIterator scan(Table table, byte @Nullable [] from, byte @Nullable [] to) {
    return walk(options -> db.newIterator(handle(table), options), from, to, false);
  }

  @Override
  public boolean canPin() {
    return true;
  }

  @Override
  public Pin pin() {
    gate.enter();
    try {
      return new SequencePin(pins.take());
    } finally {
      gate.leave();
    }
  }

  private final class SequencePin implements Pin {
    private final Snapshot snapshot;

    SequencePin(Snapshot snapshot) {
      this.snapshot = snapshot;
    }

    @Override
    public StorageIterator scan(Table table, byte @Nullable [] from, byte @Nullable [] to) {
      return walk(options -> pins.iterate(snapshot, handle(table), options), from, to, false);
    }

    @Override
    public void close() {
      if (gate.tryEnter()) {
        try {
          pins.release(snapshot);
        } finally {
          gate.leave();
        }
      }
    }
  }

  private StorageIterator walk(
      Function<ReadOptions, RocksIterator> opener,
      byte @Nullable [] from,
      byte @Nullable [] to,
      boolean fillsCache) {
    gate.enter();
    try {
      RocksDbIterator iterator = new RocksDbIterator(this, opener, from, to, fillsCache);
      iterators.add(iterator);
      return iterator;
    } finally {
      gate.leave();
    }
  }

  @Override
  public WriteBatch newBatch() {
    return new WriteBatch();
  }

  @Override
  public void write(WriteBatch batch, Durability durability) {
    try {
      write(batch, durability == Durability.SYNCED ? synced : buffered);
    } catch (RocksDBException e) {
      throw gate.breakDown(e);
    }
  }

  /**
   * Returns false in a write stall: while writes are stopped, or if a slowed-down one would wait.
   */
  @Override
  public boolean tryWrite(WriteBatch batch, Durability durability) {
    try {
      write(batch, durability == Durability.SYNCED ? syncedAtOnce : bufferedAtOnce);
      return true;
    } catch (RocksDBException e) {
      if (isIncomplete(e)) {
        return false;
      }
      throw gate.breakDown(e);
    }
  }

  private void write(WriteBatch batch, WriteOptions options) throws RocksDBException {
    List<WriteBatch.Operation> operations = batch.operations();
    gate.enter();
    try (org.rocksdb.WriteBatch natively = new org.rocksdb.WriteBatch()) {
      for (WriteBatch.Operation operation : operations) {
        ColumnFamilyHandle handle = handle(operation.table());
        if (operation.value() == null) {
          natively.delete(handle, operation.key());
        } else {
          natively.put(handle, operation.key(), operation.value());
        }
      }
      long earliestEnd = db.getLatestSequenceNumber() + operations.size();
      db.write(options, natively);
      if (options.sync()) {
        database.syncMark().advance(earliestEnd);
      }
    } finally {
      gate.leave();
    }
  }

  @Override
  public void load(Table table, Iterable<WriteBatch.Operation> entries) {
    new TableLoader(directory, database, gate, settings, pins, written, unlogged)
        .load(handle(table), entries);
  }

  /** Deletes all versions of the keys in a range; durable after a {@link #flush}. */
  void deleteRange(Table table, KeyRange range) {
    gate.enter();
    try {
      db.deleteRange(handle(table), unlogged, range.from(), range.to());
    } catch (RocksDBException e) {
      throw gate.breakDown(e);
    } finally {
      gate.leave();
    }
  }

  @Override
  public void sync() {
    gate.enter();
    try {
      database.syncLog();
    } catch (RocksDBException e) {
      throw gate.breakDown(e);
    } finally {
      gate.leave();
    }
  }

  @Override
  public void checkpoint(Path target) {
    gate.enter();
    try (Checkpoint checkpoint = Checkpoint.create(db)) {
      DataDirectory.createCopy(
          target,
          NAME,
          FORMAT_VERSION,
          data -> {
            try {
              checkpoint.createCheckpoint(data.toString());
              new ManifestMirror(data).update();
            } catch (RocksDBException e) {
              throw new StorageException(
                  "checkpoint of " + directory.path() + " into " + target + ": " + e.getMessage(),
                  e);
            }
          });
    } finally {
      gate.leave();
    }
  }

  @Override
  public long approximateSizeBytes(Table table, byte @Nullable [] from, byte @Nullable [] to) {
    byte[] first = from == null ? new byte[0] : from;
    byte[] end = to == null ? LiveDataEstimate.FAR : to;
    gate.enter();
    try {
      ColumnFamilyHandle handle = handle(table);
      if (Arrays.compareUnsigned(first, end) >= 0) {
        return 0;
      }
      try (Slice start = new Slice(first);
          Slice limit = new Slice(end)) {
        return db.getApproximateSizes(
                handle,
                List.of(new Range(start, limit)),
                SizeApproximationFlag.INCLUDE_FILES,
                SizeApproximationFlag.INCLUDE_MEMTABLES)[0];
      }
    } finally {
      gate.leave();
    }
  }

  /**
   * {@code write-stopped} is 1 while writes wait for flushes or compactions, {@code
   * delayed-write-rate-bytes-per-second} is above 0 while they are slowed down.
   */
  @Override
  public Map<String, Long> gauges() {
    gate.enter();
    try {
      Map<String, Long> gauges = new TreeMap<>();
      gauges.put("write-stopped", db.getLongProperty("rocksdb.is-write-stopped"));
      gauges.put(
          "delayed-write-rate-bytes-per-second",
          db.getLongProperty("rocksdb.actual-delayed-write-rate"));
      gauges.put("block-cache-used-bytes", db.getLongProperty("rocksdb.block-cache-usage"));
      gauges.put("memtables-size-bytes", database.sum("rocksdb.cur-size-all-mem-tables"));
      gauges.put("live-data-size-bytes", database.sum("rocksdb.estimate-live-data-size"));
      gauges.put(
          "pending-compaction-bytes", database.sum("rocksdb.estimate-pending-compaction-bytes"));
      written.addTo(gauges);
      return gauges;
    } catch (RocksDBException e) {
      throw gate.failedRead(e);
    } finally {
      gate.leave();
    }
  }

  @Override
  public void flush() {
    space.flush();
  }

  @Override
  public DiskUsage diskUsage() {
    return space.usage(pins);
  }

  @Override
  public Compaction compaction() {
    return space.compaction();
  }

  @Override
  public List<Runnable> fileChecks(Table table, byte @Nullable [] from, byte @Nullable [] to) {
    gate.enter();
    try {
      return TableFileChecks.of(db, gate, table, from, to);
    } finally {
      gate.leave();
    }
  }

  @Override
  public long compactionRoomBytes() {
    return space.compactionRoomBytes();
  }

  @Override
  public void close() {
    if (!gate.shut()) {
      return;
    }
    RocksDBException failure = null;
    try {
      if (!gate.isBroken()) {
        database.syncLog();
      }
    } catch (RocksDBException e) {
      failure = e;
    } finally {
      iterators.forEach(RocksDbIterator::free);
      pins.releaseAll();
      database.close();
      directory.close();
    }
    if (failure != null) {
      throw new StorageException(
          directory.path() + " could not be synced when closed: " + failure.getMessage(), failure);
    }
  }

  /** What RocksDB reports when it would have had to wait. */
  private static boolean isIncomplete(RocksDBException e) {
    return e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete;
  }

  RocksDB db() {
    return db;
  }

  Gate gate() {
    return gate;
  }

  void forget(RocksDbIterator iterator) {
    iterators.remove(iterator);
  }

  private ColumnFamilyHandle handle(Table table) {
    ColumnFamilyHandle handle = database.handle(table);
    if (handle == null) {
      throw new IllegalArgumentException(directory.path() + " has no table " + table);
    }
    return handle;
  }
}
