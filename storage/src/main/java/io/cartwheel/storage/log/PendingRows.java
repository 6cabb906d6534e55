package io.cartwheel.storage.log;

import io.cartwheel.storage.BackingStore;
import io.cartwheel.storage.DiskFullException;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.UnavailableException;
import io.cartwheel.storage.WriteBatch;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What was written and the engine does not have yet: in the log, and on the heap, where reads find
 * it.
 *
 * <p>On the heap it is a {@link Generation} that fills and, at most, one before it, whose rows go
 * to the engine in the background; when they are on the disk there, they leave the heap and the
 * log.
 *
 * <p>One lock, {@link #commits}, orders all writes: the log and the heap have them in the same
 * order. Under it a snapshot is taken of the heap and the engine together, and a generation ends;
 * so the engine never has anything that is later than what a snapshot of it should show. {@link
 * #get} takes no lock.
 *
 * <p>Where the engine {@linkplain UnavailableException cannot be reached}, the same generation is
 * handed over again and again, and writes go on while there is room. On a full disk writes wait
 * until there is space again. Any other failure of the log or the engine breaks it for good.
 */
final class PendingRows implements AutoCloseable {
  /** The pauses between attempts to reach the engine; each is twice the one before. */
  private static final long FIRST_PAUSE_MILLIS = 20;

  private static final long LONGEST_PAUSE_MILLIS = 1_000;

  /** One part in this many of a generation is filled with care, see {@link #isAhead}. */
  private static final int PACED_PARTS = 3;

  /** So much of the processor's time is work, not just a look now and then at what is awaited. */
  private static final long WORK_NANOS = 50_000_000;

  private final BackingStore engine;
  private final SegmentedLog log;
  private final Path directory;
  private final List<Table> tables;
  private final LogSettings settings;
  private final Executor background;
  private final Object commits = new Object();

  /** Held while a generation goes to the engine; taken before {@link #commits}. */
  private final Object handover = new Object();

  private volatile Generations generations;

  /** Whether one has left and is about to be the {@link #spare} one; another would be one more. */
  private boolean sparing;

  /** An empty one, whose memory the next rows may use; or null. */
  private @Nullable Generation spare;

  /** Who may see a generation that is gone from {@link #generations}. */
  private final Readers readers = new Readers();

  /** The thread that is giving rows to the engine, or null. */
  private volatile @Nullable Thread loader;

  private volatile @Nullable Throwable broken;

  /** Nothing begins any more in the background. */
  private volatile boolean closing;

  /** Whether the engine could not be reached when it was last to get something. */
  private volatile boolean unavailable;

  /** Whether the engine found the disk full; the log then leaves what is left to compactions. */
  private volatile boolean engineLacksSpace;

  /** Whether {@link #background} has been given work that has not begun. */
  private boolean workComes;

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
   * @param log an empty one; closed with this
   * @param directory for messages
   * @param background as in {@link LoggedEngine.Machinery}
   */
  PendingRows(
      BackingStore engine,
      SegmentedLog log,
      Path directory,
      List<Table> tables,
      LogSettings settings,
      Executor background) {
    this.engine = engine;
    this.log = log;
    this.directory = directory;
    this.tables = tables;
    this.settings = settings;
    this.generations = new Generations(new Generation(tables), null, 0);
    this.background = background;
  }

  /**
   * The value, {@link Records#DELETED}, or null where the engine knows: it had by the time of the
   * call what is not here.
   */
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

  /** Writes a batch; false where there is no room for it. */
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
          workInBackground();
        }
        return true;
      } catch (NoSpaceException e) {
        return false;
      } catch (IOException e) {
        throw breakDown(e);
      }
    }
  }

  /**
   * Writes a batch; where there is no room for it, makes some first.
   *
   * @throws UnavailableException if there is none to be made now; nothing was written
   */
  void append(WriteBatch batch) {
    while (!tryAppend(batch)) {
      synchronized (handover) {
        requireWhole();
        try {
          if (generations.leaving == null && log.isDiskFull()) {
            throw new DiskFullException(directory, null);
          }
          letGo();
        } catch (UnavailableException e) {
          throw e;
        } catch (IOException | RuntimeException | Error e) {
          throw breakDown(e);
        }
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
   * Whether the rows that come are too far ahead of those that go. The last part of a generation
   * fills no faster than the one before it leaves: who writes more than the engine takes then waits
   * often and briefly, and not once and for long.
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

  /** Lets the rows go that are there, when they are half of what may be and none are leaving. */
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
    workInBackground();
  }

  /** There is something to hand over, or a file to be made; under {@link #commits}. */
  private void workInBackground() {
    if (!workComes) {
      workComes = true;
      try {
        background.execute(this::work);
      } catch (RuntimeException | Error e) {
        // There may be no thread to be had; and the next call would rely on this one.
        throw breakDown(e);
      }
    }
  }

  private void work() {
    synchronized (handover) {
      synchronized (commits) {
        workComes = false;
        if (closing || broken != null) {
          return;
        }
      }
      try {
        log.prepare();
        letGoOnceAvailable();
      } catch (IOException | RuntimeException | Error e) {
        // Also where memory runs out: nobody else would ever make room for the next writes.
        breakDown(e);
      }
    }
  }

  /** Others may hold {@link #handover} during the pauses, and find the same generation. */
  private void letGoOnceAvailable() throws IOException {
    long pauseMillis = FIRST_PAUSE_MILLIS;
    while (!closing && broken == null) {
      try {
        letGo();
        return;
      } catch (UnavailableException e) {
        try {
          handover.wait(pauseMillis);
        } catch (InterruptedException interrupted) {
          // Somebody wants this thread to end; the log has what the engine lacks.
          throw new IOException("interrupted while the engine cannot be reached", interrupted);
        }
        pauseMillis = Math.min(2 * pauseMillis, LONGEST_PAUSE_MILLIS);
        log.prepare();
      }
    }
  }

  /** Hands the leaving generation to the engine, if there is one; under {@link #handover}. */
  private void letGo() throws IOException {
    Generations seen = generations;
    if (seen.leaving == null) {
      return;
    }
    // Else the engine might keep, when the power goes, what came after something that is lost.
    log.sync();
    loader = Thread.currentThread();
    try {
      seen.leaving.loadInto(engine);
    } catch (UnavailableException e) {
      unavailable = true;
      engineLacksSpace = e instanceof DiskFullException;
      if (engineLacksSpace) {
        log.deleteFreeFiles();
      }
      throw e;
    } finally {
      loader = null;
    }
    unavailable = false;
    engineLacksSpace = false;
    synchronized (commits) {
      generations = new Generations(generations.filling, null, 0);
      sparing = true;
    }
    readers.awaitAll();
    boolean isFree = !seen.leaving.isWalked();
    if (isFree) {
      seen.leaving.clear();
    }
    synchronized (commits) {
      spare = isFree ? seen.leaving : null;
      sparing = false;
      endGenerationIfDue();
    }
    try {
      log.trim(seen.firstAfterLeaving);
    } catch (NoSpaceException e) {
      // The segments stay until the next trim; replaying them does no harm.
    }
  }

  /**
   * Hands everything to the engine and deletes the log's files that are not needed any more.
   *
   * @throws UnavailableException if the engine cannot be reached, or the disk is full
   */
  void flush() {
    synchronized (handover) {
      // Also before, so that the next segment does not reuse a file of full size.
      shrinkLog();
      handOverAll(this::shrinkLog);
    }
  }

  private void shrinkLog() {
    try {
      log.shrink();
    } catch (NoSpaceException e) {
      throw new DiskFullException(directory, e);
    } catch (IOException e) {
      throw breakDown(e);
    }
  }

  /**
   * Hands everything to the engine that was written before, and runs {@code then} while it has
   * nothing later.
   *
   * @throws UnavailableException if the engine cannot be reached; {@code then} has not run
   */
  void handOverAll(Runnable then) {
    synchronized (handover) {
      try {
        letGo();
        synchronized (commits) {
          if (generations.leaving == null && generations.filling.logBytes() > 0) {
            endGeneration();
          }
        }
        letGo();
      } catch (UnavailableException e) {
        throw e;
      } catch (NoSpaceException e) {
        throw new DiskFullException(directory, e);
      } catch (IOException | RuntimeException | Error e) {
        throw breakDown(e);
      }
      then.run();
    }
  }

  /** What the rows take in memory, which is about what they will take in the engine. */
  long sizeBytes() {
    return generations.sizeBytes();
  }

  /**
   * As {@link io.cartwheel.storage.StorageEngine#progress}; attempts at an engine that is away are
   * none.
   */
  long progress() {
    Generation leaving = generations.leaving;
    if (leaving == null || unavailable) {
      return 0;
    }
    // Between two rows an engine may compress or tidy for long, on a busy machine for seconds.
    Thread loading = loader;
    long busyNanos =
        loading == null ? 0 : ManagementFactory.getThreadMXBean().getThreadCpuTime(loading.getId());
    return leaving.handedOverBytes() + busyNanos / WORK_NANOS;
  }

  /** What this says of itself, as {@link BackingStore#gauges}. */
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

  /**
   * Hands everything over and ends; nobody else may be inside. What the engine cannot take now
   * stays in the log, and the next opening finds it.
   */
  @Override
  public void close() {
    try (log) {
      closing = true;
      if (broken == null) {
        handOverWhatGoes();
      }
      synchronized (handover) {
        // Whoever pauses between attempts need not wait any more.
        handover.notifyAll();
      }
    } catch (IOException e) {
      throw new StorageException("closing the log of " + directory + ": " + e.getMessage(), e);
    }
  }

  private void handOverWhatGoes() {
    boolean isLeft = unavailable;
    if (!isLeft) {
      try {
        handOverAll(() -> {});
      } catch (UnavailableException e) {
        isLeft = true;
      }
    }
    if (isLeft) {
      sync();
    }
  }

  /** Throws where this is broken. */
  void requireWhole() {
    Throwable cause = broken;
    if (cause != null) {
      throw StorageException.broken(directory, cause);
    }
  }

  private StorageException breakDown(Throwable cause) {
    synchronized (commits) {
      if (broken == null) {
        broken = cause;
      }
    }
    return StorageException.failedWrite(directory, cause);
  }
}
