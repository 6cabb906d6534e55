package io.cartwheel.storage.log;

import io.cartwheel.storage.BackingStore;
import io.cartwheel.storage.DiskFullException;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.UnavailableException;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Moves {@link PendingRows} into the engine, one generation at a time, and then trims the log. That
 * happens in the background, or on the thread of a caller who needs room or a checkpoint.
 *
 * <p>While the engine is {@linkplain UnavailableException unavailable} or its disk is full, the
 * same generation is retried with exponential backoff. Any other failure is permanent.
 */
final class Flusher implements AutoCloseable {
  private static final long FIRST_PAUSE_MILLIS = 20;
  private static final long LONGEST_PAUSE_MILLIS = 1_000;

  /** The CPU time that counts as progress; a thread that only polls uses less. */
  private static final long WORK_NANOS = 50_000_000;

  final PendingRows pending;

  private final BackingStore engine;
  private final SegmentedLog log;
  private final Path directory;
  private final Executor background;

  /** Held while a generation goes to the engine; taken before the lock of {@link #pending}. */
  private final Object handover = new Object();

  private final AtomicBoolean isScheduled = new AtomicBoolean();

  /** The thread that is loading rows into the engine, or null. */
  private volatile @Nullable Thread loader;

  private volatile boolean closing;

  /**
   * @param log must be empty; the flusher closes it
   * @param directory for messages
   * @param background as in {@link LoggedEngine.Machinery}
   */
  Flusher(
      BackingStore engine,
      SegmentedLog log,
      Path directory,
      List<Table> tables,
      LogSettings settings,
      Executor background) {
    this.engine = engine;
    this.log = log;
    this.directory = directory;
    this.background = background;
    this.pending = new PendingRows(log, directory, tables, settings, this::schedule);
  }

  /**
   * Frees room in the buffer for a write that was refused.
   *
   * @throws UnavailableException if the engine cannot take rows now
   */
  void makeRoom() {
    synchronized (handover) {
      pending.requireWhole();
      try {
        if (pending.leaving() == null && log.isDiskFull()) {
          throw new DiskFullException(directory, null);
        }
        flushLeaving();
      } catch (UnavailableException e) {
        throw e;
      } catch (IOException | RuntimeException | Error e) {
        throw pending.breakDown(e);
      }
    }
  }

  private void schedule() {
    if (isScheduled.compareAndSet(false, true)) {
      try {
        background.execute(this::work);
      } catch (RuntimeException | Error e) {
        // No thread could be started, and later calls would take the work for scheduled.
        throw pending.breakDown(e);
      }
    }
  }

  private void work() {
    synchronized (handover) {
      isScheduled.set(false);
      if (closing || pending.isBroken()) {
        return;
      }
      try {
        log.prepare();
        flushWithRetries();
      } catch (IOException | RuntimeException | Error e) {
        // Includes OutOfMemoryError: without the flusher, writes would wait for ever.
        pending.breakDown(e);
      }
    }
  }

  /** The pauses release {@link #handover}, so another thread may flush the generation meanwhile. */
  private void flushWithRetries() throws IOException {
    long pauseMillis = FIRST_PAUSE_MILLIS;
    while (!closing && !pending.isBroken()) {
      try {
        flushLeaving();
        return;
      } catch (UnavailableException e) {
        try {
          handover.wait(pauseMillis);
        } catch (InterruptedException interrupted) {
          // Nothing is lost: the log has the rows that the engine lacks.
          throw new IOException("interrupted while the engine cannot be reached", interrupted);
        }
        pauseMillis = Math.min(2 * pauseMillis, LONGEST_PAUSE_MILLIS);
        log.prepare();
      }
    }
  }

  /** Loads the leaving generation, if any, into the engine; under {@link #handover}. */
  private void flushLeaving() throws IOException {
    Generation leaving = pending.leaving();
    if (leaving == null) {
      return;
    }
    // Otherwise a power loss could leave a write in the engine, and lose an earlier one.
    log.sync();
    loader = Thread.currentThread();
    try {
      leaving.loadInto(engine);
    } catch (UnavailableException e) {
      boolean isDiskFull = e instanceof DiskFullException;
      pending.onEngineRefused(isDiskFull);
      if (isDiskFull) {
        log.deleteFreeFiles();
      }
      throw e;
    } finally {
      loader = null;
    }
    long firstNeededSegment = pending.onFlushed(leaving, engine);
    try {
      log.trim(firstNeededSegment);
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
      throw pending.breakDown(e);
    }
  }

  /**
   * Flushes all earlier writes, and runs {@code then} before the engine gets any later one.
   *
   * @throws UnavailableException if the engine cannot be reached; {@code then} has not run
   */
  void handOverAll(Runnable then) {
    synchronized (handover) {
      try {
        flushLeaving();
        pending.endGenerationEarly();
        flushLeaving();
      } catch (UnavailableException e) {
        throw e;
      } catch (NoSpaceException e) {
        throw new DiskFullException(directory, e);
      } catch (IOException | RuntimeException | Error e) {
        throw pending.breakDown(e);
      }
      then.run();
    }
  }

  /** As {@link io.cartwheel.storage.StorageEngine#progress}; retries do not count. */
  long progress() {
    Generation leaving = pending.leaving();
    if (leaving == null || pending.isEngineUnavailable()) {
      return 0;
    }
    // Between two rows an engine may compress or tidy for long, on a busy machine for seconds.
    Thread loading = loader;
    long busyNanos =
        loading == null
            ? 0
            : ManagementFactory.getThreadMXBean().getThreadCpuTime(loading.threadId());
    return leaving.handedOverBytes() + busyNanos / WORK_NANOS;
  }

  /**
   * Flushes all rows; no other call may be under way. Rows that the engine cannot take stay in the
   * log, which the next start replays.
   */
  @Override
  public void close() {
    try (log) {
      closing = true;
      if (!pending.isBroken()) {
        flushOrSyncLog();
      }
      synchronized (handover) {
        // Ends the background thread's pause between retries.
        handover.notifyAll();
      }
    } catch (IOException e) {
      throw new StorageException("closing the log of " + directory + ": " + e.getMessage(), e);
    }
  }

  private void flushOrSyncLog() {
    boolean isLeft = pending.isEngineUnavailable();
    if (!isLeft) {
      try {
        handOverAll(() -> {});
      } catch (UnavailableException e) {
        isLeft = true;
      }
    }
    if (isLeft) {
      pending.sync();
    }
  }
}
