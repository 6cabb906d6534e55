package io.cartwheel.storage.log;

import io.cartwheel.storage.BackingStore;
import io.cartwheel.storage.DiskFullException;
import io.cartwheel.storage.Pin;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.UnavailableException;
import io.cartwheel.storage.WriteBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The write buffer: rows that the engine does not have yet. They are in the log, and on the heap,
 * where reads find them. One {@link Generation} takes the writes, while the {@link Flusher} loads
 * the previous one into the engine.
 *
 * <p>The lock {@link #commits} gives the log and the heap the same order of writes. Snapshots begin
 * and generations end under it too, so the engine's part of a snapshot is never newer than the
 * heap's. {@link #get} takes no lock.
 */
final class PendingRows {
  /** Writes are paced in the last of this many parts of a generation; see {@link #isAhead}. */
  private static final int PACED_PARTS = 3;

  private final SegmentedLog log;
  private final Path directory;
  private final List<Table> tables;
  private final LogSettings settings;
  private final Runnable wakeFlusher;
  private final Object commits = new Object();

  /** The reads that may still use a generation after it has been flushed. */
  private final Readers readers = new Readers();

  private volatile Generations generations;

  /** An emptied generation whose memory the next one reuses, or null. */
  private @Nullable Generation spare;

  /** While a flushed generation becomes the spare, a new one would be the third on the heap. */
  private boolean sparing;

  /** The pins of the moment at which the leaving generation ended. */
  private final List<DeferredPin> pins = new ArrayList<>();

  private volatile @Nullable Throwable broken;

  /** Whether the engine refused the last flush. */
  private volatile boolean unavailable;

  /** Whether the engine found the disk full. The log then leaves the free space to compactions. */
  private volatile boolean engineLacksSpace;

  /**
   * What is on the heap.
   *
   * @param filling gets the writes
   * @param leaving goes to the engine, or null
   * @param firstAfterLeaving the first segment of the log without a row that is leaving
   */
  private record Generations(
      Generation filling, @Nullable Generation leaving, long firstAfterLeaving) {
    long sizeBytes() {
      return filling.sizeBytes() + (leaving == null ? 0 : leaving.sizeBytes());
    }

    long logBytes() {
      return filling.logBytes() + (leaving == null ? 0 : leaving.logBytes());
    }
  }

  /**
   * @param directory for messages
   * @param wakeFlusher called when a generation has ended, or the log needs another file
   */
  PendingRows(
      SegmentedLog log,
      Path directory,
      List<Table> tables,
      LogSettings settings,
      Runnable wakeFlusher) {
    this.log = log;
    this.directory = directory;
    this.tables = tables;
    this.settings = settings;
    this.generations = new Generations(new Generation(tables), null, 0);
    this.wakeFlusher = wakeFlusher;
  }

  /** The buffered value, {@link Records#DELETED}, or null if the engine's row is current. */
  byte @Nullable [] get(Table table, byte[] key) {
    int entered = readers.enter();
    try {
      Generations seen = generations;
      byte[] value = seen.filling.rows(table).get(key);
      return value == null && seen.leaving != null ? seen.leaving.rows(table).get(key) : value;
    } finally {
      readers.leave(entered);
    }
  }

  /** About how many bytes keys and values of the range have. */
  long sizeBytes(Table table, byte @Nullable [] from, byte @Nullable [] to) {
    synchronized (commits) {
      Generation leaving = generations.leaving;
      return generations.filling.rows(table).sizeBytes(from, to)
          + (leaving == null ? 0 : leaving.rows(table).sizeBytes(from, to));
    }
  }

  /**
   * A walk over the rows here and those of the engine, as they are at one moment.
   *
   * @param stored begins the engine's walk over the same range
   */
  StorageIterator iterate(
      Table table,
      byte @Nullable [] from,
      byte @Nullable [] to,
      Supplier<StorageIterator> stored,
      Runnable requireUsable) {
    synchronized (commits) {
      List<Generation> walked = new ArrayList<>(2);
      walked.add(generations.filling);
      if (generations.leaving != null) {
        walked.add(generations.leaving);
      }
      List<TableBuffer.Walk> walks = new ArrayList<>(2);
      walked.forEach(generation -> walks.add(generation.beginWalk(table, from, to)));
      return new LayeredIterator(
          walks, stored.get(), requireUsable, () -> walked.forEach(Generation::endWalk));
    }
  }

  /** Writes a batch; false if there is no room for it. */
  boolean tryAppend(WriteBatch batch) {
    synchronized (commits) {
      requireWhole();
      try {
        if (isFull()) {
          // The disk may have been full when the generation was due.
          endGenerationIfDue();
          return false;
        }
        log.append(batch);
        generations.filling.apply(batch);
        endGenerationIfDue();
        if (log.needsFile()) {
          wakeFlusher.run();
        }
        return true;
      } catch (NoSpaceException e) {
        return false;
      } catch (IOException e) {
        throw breakDown(e);
      }
    }
  }

  private boolean isFull() {
    Generations seen = generations;
    return engineLacksSpace
        || seen.sizeBytes() >= settings.bufferSizeBytes()
        || seen.logBytes() >= settings.logSizeBytes()
        || (seen.leaving != null && !unavailable && isAhead(seen.filling, seen.leaving));
  }

  /**
   * Whether writes have outrun the flush. The last part of a generation fills no faster than the
   * previous one is flushed, so that fast writers see many short waits instead of one long stall.
   */
  private boolean isAhead(Generation filling, Generation leaving) {
    double allowed = 1 - (1 - leaving.handedOver()) / PACED_PARTS;
    return filling.sizeBytes() > allowed * settings.bufferSizeBytes() / 2
        || filling.logBytes() > allowed * settings.logSizeBytes() / 2;
  }

  /** Returns when everything that was written before is on the disk. */
  void sync() {
    try {
      log.sync();
    } catch (IOException e) {
      throw breakDown(e);
    }
  }

  /** Ends the generation at half the buffer or log size, once the previous one is flushed. */
  private void endGenerationIfDue() throws IOException {
    Generation filling = generations.filling;
    if (generations.leaving == null
        && !sparing
        && (filling.sizeBytes() >= settings.bufferSizeBytes() / 2
            || filling.logBytes() >= settings.logSizeBytes() / 2)) {
      try {
        endGeneration();
      } catch (NoSpaceException e) {
        // The next write tries again.
      }
    }
  }

  private void endGeneration() throws IOException {
    long firstAfter = log.roll();
    Generation next = spare == null ? new Generation(tables) : spare;
    spare = null;
    generations = new Generations(next, generations.filling, firstAfter);
    wakeFlusher.run();
  }

  /** Ends the generation whatever its size, unless it is empty or the previous one is unflushed. */
  void endGenerationEarly() throws IOException {
    synchronized (commits) {
      if (generations.leaving == null && generations.filling.logBytes() > 0) {
        endGeneration();
      }
    }
  }

  /**
   * As {@link BackingStore#pin}. It ends the generation, so that the engine passes through the
   * present state.
   */
  Pin pin(BackingStore engine) {
    synchronized (commits) {
      if (generations.filling.logBytes() > 0) {
        if (generations.leaving != null || sparing) {
          throw new UnavailableException("the write buffer is being flushed", null);
        }
        try {
          endGeneration();
        } catch (NoSpaceException e) {
          throw new DiskFullException(directory, e);
        } catch (IOException e) {
          throw breakDown(e);
        }
      } else if (generations.leaving == null) {
        return engine.pin();
      }
      DeferredPin pin = new DeferredPin();
      pins.add(pin);
      return pin;
    }
  }

  /** The generation that awaits its flush, or null. */
  @Nullable Generation leaving() {
    return generations.leaving;
  }

  /** Frees the leaving generation, and returns the first log segment that is still needed. */
  long onFlushed(Generation flushed, BackingStore engine) throws IOException {
    long firstNeeded = generations.firstAfterLeaving;
    unavailable = false;
    engineLacksSpace = false;
    synchronized (commits) {
      pins.forEach(pin -> pin.onLoaded(engine));
      pins.clear();
      generations = new Generations(generations.filling, null, 0);
      sparing = true;
    }
    readers.awaitAll();
    boolean isFree = !flushed.isWalked();
    if (isFree) {
      flushed.clear();
    }
    synchronized (commits) {
      spare = isFree ? flushed : null;
      sparing = false;
      endGenerationIfDue();
    }
    return firstNeeded;
  }

  /** Writes go on while the buffer has room, unless the disk is full. */
  void onEngineRefused(boolean isDiskFull) {
    unavailable = true;
    engineLacksSpace = isDiskFull;
  }

  boolean isEngineUnavailable() {
    return unavailable;
  }

  /** What the rows take in memory, which is about what they will take in the engine. */
  long sizeBytes() {
    return generations.sizeBytes();
  }

  /** As {@link BackingStore#gauges}. */
  Map<String, Long> gauges() {
    synchronized (commits) {
      return Map.of(
          "log-buffer-used-bytes",
          generations.sizeBytes(),
          "log-needed-bytes",
          generations.logBytes(),
          "log-stopped",
          isFull() ? 1L : 0L,
          "unavailable",
          unavailable ? 1L : 0L);
    }
  }

  boolean isBroken() {
    return broken != null;
  }

  /** Throws after a permanent failure. */
  void requireWhole() {
    Throwable cause = broken;
    if (cause != null) {
      throw StorageException.broken(directory, cause);
    }
  }

  /** Records a permanent failure of the log or the engine, and returns the exception to throw. */
  StorageException breakDown(Throwable cause) {
    synchronized (commits) {
      if (broken == null) {
        broken = cause;
      }
    }
    return StorageException.failedWrite(directory, cause);
  }
}
