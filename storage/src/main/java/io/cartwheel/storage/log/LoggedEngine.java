package io.cartwheel.storage.log;

import io.cartwheel.storage.BackingStore;
import io.cartwheel.storage.Compaction;
import io.cartwheel.storage.DiskUsage;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.Gate;
import io.cartwheel.storage.Pin;
import io.cartwheel.storage.Rollback;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A log and a buffer in front of another engine: a write is one record in the log and rows on the
 * heap, until the engine gets them, sorted and each key once. So a row that changes all the time
 * seldom gets there. What happens in between is in {@link PendingRows} and {@link Flusher}.
 */
public final class LoggedEngine implements StorageEngine {
  private static final int IDLE_SECONDS = 10;

  /** Kept free for logging deletes, however small the engine is. */
  private static final long DELETES_ROOM_BYTES = 8 << 20;

  private final BackingStore engine;
  private final Path directory;
  private final List<Table> tables;
  private final PendingRows pending;
  private final Flusher flusher;
  private final Gate gate;

  private LoggedEngine(BackingStore engine, Path directory, List<Table> tables, Flusher flusher) {
    this.engine = engine;
    this.directory = directory;
    this.tables = tables;
    this.pending = flusher.pending;
    this.flusher = flusher;
    this.gate = new Gate(directory);
  }

  /**
   * Puts a log in front of an engine; the engine gets first what a log in the directory holds.
   *
   * @param engine closed with what this returns, and where this throws
   * @param directory which the engine has locked
   * @param tables with which the engine was opened
   * @throws StorageException where the log is damaged or cannot be written
   */
  public static StorageEngine open(
      BackingStore engine, Path directory, List<Table> tables, LogSettings settings) {
    return open(
        engine, directory, tables, settings, new Machinery(new LogDirectory(directory), thread()));
  }

  /** The same with files and threads that are not this machine's own. */
  public static StorageEngine open(
      BackingStore engine,
      Path directory,
      List<Table> tables,
      LogSettings settings,
      Machinery machinery) {
    LogFiles files = machinery.files;
    boolean opened = false;
    try {
      long number = recover(files, engine, directory, tables, settings);
      SegmentedLog log = new SegmentedLog(files, tables, number, settings.segmentSizeBytes());
      Flusher flusher = new Flusher(engine, log, directory, tables, settings, machinery.background);
      opened = true;
      return new LoggedEngine(engine, directory, tables, flusher);
    } catch (IOException e) {
      throw unusable(directory, e);
    } finally {
      if (!opened) {
        engine.close();
      }
    }
  }

  /**
   * What a log runs on.
   *
   * @param background runs the log's own work, one task after the other, and not in the call that
   *     brings it
   */
  public record Machinery(LogFiles files, Executor background) {}

  /** Ends by itself when there has been nothing to do for a while. */
  private static Executor thread() {
    return new ThreadPoolExecutor(
        0,
        1,
        IDLE_SECONDS,
        TimeUnit.SECONDS,
        new LinkedBlockingQueue<>(),
        task -> {
          Thread thread = new Thread(task, "storage-log");
          thread.setDaemon(true);
          return thread;
        });
  }

  /**
   * Gives the engine what a log in the directory holds, if there is one, and removes the log. An
   * engine that is to do without one needs this before anything is read.
   *
   * @param engine closed where this throws
   * @return the engine
   */
  public static StorageEngine remove(
      StorageEngine engine, Path directory, List<Table> tables, LogSettings settings) {
    LogFiles files = new LogDirectory(directory);
    boolean removed = false;
    try {
      recover(files, engine, directory, tables, settings);
      SegmentedLog.delete(files);
      removed = true;
      return engine;
    } catch (IOException e) {
      throw unusable(directory, e);
    } finally {
      if (!removed) {
        engine.close();
      }
    }
  }

  /** Returns a number for the first segment of the next log. */
  private static long recover(
      LogFiles files, BackingStore engine, Path directory, List<Table> tables, LogSettings settings)
      throws IOException {
    if (engine.rollback() != null) {
      // The log builds on the lost writes. Replayed over the gap, it would make them look present.
      SegmentedLog.delete(files);
    }
    Generation[] rows = {new Generation(tables)};
    LogReplay replay =
        new LogReplay(
            files,
            directory,
            settings,
            batch -> {
              rows[0].apply(batch);
              if (rows[0].sizeBytes() >= settings.bufferSizeBytes()) {
                rows[0].loadInto(engine);
                rows[0] = new Generation(tables);
              }
            });
    long number = replay.run();
    rows[0].loadInto(engine);
    return number;
  }

  private static StorageException unusable(Path directory, IOException cause) {
    return new StorageException(
        directory + " cannot be used, its log fails: " + cause.getMessage() + "; look at the disk",
        cause);
  }

  @Override
  public byte @Nullable [] get(Table table, byte[] key) {
    enter(table);
    try {
      byte[] value = pending.get(table, key);
      return value == null ? engine.get(table, key) : unlessDeleted(value);
    } finally {
      gate.leave();
    }
  }

  @Override
  public byte @Nullable [] getIfWarm(Table table, byte[] key) {
    enter(table);
    try {
      byte[] value = pending.get(table, key);
      return value == null ? engine.getIfWarm(table, key) : unlessDeleted(value);
    } finally {
      gate.leave();
    }
  }

  @Override
  public int readThreads() {
    return engine.readThreads();
  }

  private static byte @Nullable [] unlessDeleted(byte[] value) {
    return value == Records.DELETED ? null : value;
  }

  @Override
  public StorageIterator iterate(Table table, byte @Nullable [] from, byte @Nullable [] to) {
    return walk(table, from, to, () -> engine.iterate(table, from, to));
  }

  @Override
  public StorageIterator scan(Table table, byte @Nullable [] from, byte @Nullable [] to) {
    return walk(table, from, to, () -> engine.scan(table, from, to));
  }

  private StorageIterator walk(
      Table table, byte @Nullable [] from, byte @Nullable [] to, Supplier<StorageIterator> stored) {
    enter(table);
    try {
      return pending.iterate(table, from, to, stored, this::requireUsable);
    } finally {
      gate.leave();
    }
  }

  @Override
  public WriteBatch newBatch() {
    return new WriteBatch(tables);
  }

  @Override
  public void write(WriteBatch batch, Durability durability) {
    enter();
    try {
      while (!pending.tryAppend(known(batch))) {
        flusher.makeRoom();
      }
      if (durability == Durability.SYNCED) {
        pending.sync();
      }
    } finally {
      gate.leave();
    }
  }

  @Override
  public boolean tryWrite(WriteBatch batch, Durability durability) {
    enter();
    try {
      boolean written = pending.tryAppend(known(batch));
      if (written && durability == Durability.SYNCED) {
        pending.sync();
      }
      return written;
    } finally {
      gate.leave();
    }
  }

  private WriteBatch known(WriteBatch batch) {
    if (!batch.tables().equals(tables)) {
      throw new IllegalArgumentException("a batch of another engine; use newBatch()");
    }
    return batch;
  }

  @Override
  public void sync() {
    enter();
    try {
      pending.sync();
    } finally {
      gate.leave();
    }
  }

  /** A copy of the engine, which has everything then that was written before, and nothing later. */
  @Override
  public void checkpoint(Path target) {
    enter();
    try {
      flusher.handOverAll(() -> engine.checkpoint(target));
    } finally {
      gate.leave();
    }
  }

  @Override
  public boolean canPin() {
    return engine.canPin();
  }

  /**
   * Refuses while the buffer has two generations, which is unlikely just after a {@link #flush}.
   */
  @Override
  public Pin pin() {
    if (!canPin()) {
      return StorageEngine.super.pin();
    }
    enter();
    try {
      return pending.pin(engine);
    } finally {
      gate.leave();
    }
  }

  @Override
  public long approximateSizeBytes(Table table, byte @Nullable [] from, byte @Nullable [] to) {
    enter(table);
    try {
      return engine.approximateSizeBytes(table, from, to) + pending.sizeBytes(table, from, to);
    } finally {
      gate.leave();
    }
  }

  /**
   * The engine's, and {@code log-buffer-used-bytes} of rows that it does not have yet, {@code
   * log-needed-bytes} of the log that holds them, {@code log-stopped}, 1 while writes wait for it,
   * {@code unavailable}, 1 while the engine cannot be reached.
   */
  @Override
  public Map<String, Long> gauges() {
    enter();
    try {
      Map<String, Long> gauges = new TreeMap<>(engine.gauges());
      gauges.putAll(pending.gauges());
      return gauges;
    } finally {
      gate.leave();
    }
  }

  @Override
  public long waitingBytes() {
    return pending.sizeBytes();
  }

  @Override
  public long progress() {
    return flusher.progress();
  }

  @Override
  public void flush() {
    enter();
    try {
      flusher.flush();
    } finally {
      gate.leave();
    }
  }

  @Override
  public DiskUsage diskUsage() {
    requireUsable();
    return engine.diskUsage();
  }

  @Override
  public Compaction compaction() {
    requireUsable();
    return engine.compaction();
  }

  @Override
  public List<Runnable> fileChecks(Table table, byte @Nullable [] from, byte @Nullable [] to) {
    requireUsable();
    return engine.fileChecks(table, from, to);
  }

  @Override
  public @Nullable Rollback rollback() {
    return engine.rollback();
  }

  @Override
  public long compactionRoomBytes() {
    requireUsable();
    return engine.compactionRoomBytes();
  }

  @Override
  public long logRoomBytes() {
    return DELETES_ROOM_BYTES;
  }

  /** Gives everything to the engine, so that the next opening finds an empty log. */
  @Override
  public void close() {
    if (gate.shut()) {
      try (engine) {
        flusher.close();
      }
    }
  }

  private void enter(Table table) {
    requireKnown(table);
    enter();
  }

  private void enter() {
    gate.enter();
    boolean whole = false;
    try {
      pending.requireWhole();
      whole = true;
    } finally {
      if (!whole) {
        gate.leave();
      }
    }
  }

  private void requireUsable() {
    gate.requireOpen();
    pending.requireWhole();
  }

  private void requireKnown(Table table) {
    if (!tables.contains(table)) {
      throw new IllegalArgumentException(directory + " has no table " + table);
    }
  }
}
