package io.cartwheel.cluster.replica.rows.disk;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.replica.rows.disk.ReclaimPolicy.Activity;
import io.cartwheel.storage.Compaction;
import io.cartwheel.storage.DiskUsage;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.UnavailableException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the disk space of deleted, expired and overwritten rows back.
 *
 * <p>A <i>check</i> flushes the engine, since deletes free nothing while they are buffered, and
 * asks what is reclaimable. It follows soon after the load stops, once a minute while writes or
 * many reads go on, and ever more often as the disk fills, so that the log does not take the last
 * room. If {@link ReclaimPolicy} agrees, a compaction follows. That runs on one I/O thread, and
 * after each step pauses for as long as the step took, which leaves the disk to clients half of the
 * time, or longer while they only read.
 *
 * <p>Its state belongs to one loop; the engine is called on I/O threads.
 */
public final class Reclaimer {
  static final String RECLAIMABLE = "storage.reclaimable";
  static final String COMPACTING = "storage.compacting";
  static final String COMPACTIONS = "storage.compactions";

  /** A node without a write for this long is idle. */
  private static final long IDLE_MILLIS = 2_000;

  /** Fewer reads in a second, such as those of monitoring, do not feel a compaction. */
  private static final long BUSY_READS_PER_SECOND = 100;

  /** Without writes no garbage accrues, so a compaction can leave readers most of the time. */
  private static final int READING_PAUSE_FACTOR = 4;

  private static final long CHECK_PERIOD_MILLIS = 60_000;
  private static final long MIN_CHECK_PAUSE_MILLIS = 3_000;

  /** The pause after a check is this many times its duration, within the two limits above. */
  private static final int CHECK_PAUSE_FACTOR = 5;

  private static final int MB_SHIFT = 20;
  private static final Logger log = LoggerFactory.getLogger(Reclaimer.class);

  private final StorageEngine engine;
  private final FreeSpace space;
  private final Executor io;
  private final EventLoop loop;
  private final Clock clock;
  private final Counter compactions;
  private final ReclaimPolicy policy = new ReclaimPolicy();

  private volatile DiskUsage usage = DiskUsage.NONE;
  private volatile boolean isCompacting;

  /** Whether an operator has asked for a compaction that has not begun, or writes wait for one. */
  private volatile boolean isRequested;

  /** Whether the last call of the engine has failed; a lasting failure is logged once. */
  private volatile boolean isFailing;

  private volatile boolean hasPins;

  private boolean isChecking;

  /** Whether a check is owed even if nothing more is written. */
  private boolean isCheckOwed = true;

  /** The size of the store after the last compaction. */
  private long compactedBytes = Long.MAX_VALUE;

  private long seenWrittenBytes;
  private long flushedWrittenBytes;
  private long lastWriteMillis;
  private LongSupplier reads = () -> 0;
  private long seenReads;
  private long seenReadsMillis;
  private boolean isBusyReading;
  private long lastCheckMillis;
  private long checkPauseMillis;

  /**
   * @param space whose readings, on {@code loop}, drive the checks
   */
  public Reclaimer(
      StorageEngine engine,
      FreeSpace space,
      Executor io,
      EventLoop loop,
      Clock clock,
      MetricRegistry metrics) {
    this.engine = engine;
    this.space = space;
    this.io = io;
    this.loop = loop;
    this.clock = clock;
    this.lastWriteMillis = nowMillis();
    this.lastCheckMillis = lastWriteMillis;
    this.seenReadsMillis = lastWriteMillis;
    this.compactions = metrics.counter(COMPACTIONS);
    metrics.register(RECLAIMABLE, (Gauge<Long>) () -> usage.reclaimableBytes());
    metrics.register(COMPACTING, (Gauge<Integer>) () -> isCompacting || isRequested ? 1 : 0);
    space.listen(this::onReading);
  }

  /** Sets the count of row lookups, to whose rate it yields. Before the node starts. */
  public void yieldTo(LongSupplier rowReads) {
    reads = rowReads;
  }

  /** Compacts whatever the estimate says, after any compaction under way; from any thread. */
  public void compact() {
    isRequested = true;
    loop.execute(this::checkIfRequested);
  }

  /** Whether a compaction is under way, or has been asked for; from any thread. */
  public boolean isBusy() {
    return isRequested || isCompacting;
  }

  /** Says whether pins keep old versions, which no compaction can remove; from any thread. */
  public void onPins(boolean exist) {
    hasPins = exist;
  }

  /**
   * The room on the disk above its reserve, in multiples of the margin that pins must leave. Their
   * space comes back only by a compaction, and clients go on writing during that, so the margin is
   * a quarter of the engine's files, and at least the reserve itself. From any thread.
   */
  public double roomForPins() {
    return (double) space.roomBytes()
        / Math.max(1, Math.max(space.reserveBytes(), usage.sizeBytes() / 4));
  }

  private void checkIfRequested() {
    if (isRequested && !isChecking && !isCompacting) {
      check();
    }
  }

  private void onReading() {
    long now = nowMillis();
    if (seenWrittenBytes != space.writtenBytes()) {
      seenWrittenBytes = space.writtenBytes();
      lastWriteMillis = now;
    }
    sampleReads(now);
    if (space.awaitsCompaction() && !isCompacting) {
      isRequested = true;
      checkIfRequested();
    } else if (!isChecking && isCheckDue(now - lastCheckMillis)) {
      check();
    }
  }

  private void sampleReads(long now) {
    long seconds = TimeUnit.MILLISECONDS.toSeconds(now - seenReadsMillis);
    if (seconds > 0) {
      long count = reads.getAsLong();
      isBusyReading = count - seenReads >= BUSY_READS_PER_SECOND * seconds;
      seenReads = count;
      seenReadsMillis = now;
    }
  }

  private boolean yieldsToReads() {
    return isBusyReading && activity() == Activity.IDLE;
  }

  private boolean isCheckDue(long sinceCheckMillis) {
    long unflushedBytes = seenWrittenBytes - flushedWrittenBytes;
    if (unflushedBytes >= space.allowanceBytes()) {
      return true;
    }
    // No second compaction can begin, so the owed check waits for the end of this one.
    boolean isChanged = unflushedBytes > 0 || (isCheckOwed && !isCompacting);
    if (isChanged && activity() != Activity.WRITING && !yieldsToReads()) {
      return sinceCheckMillis >= checkPauseMillis;
    }
    boolean hasResidue = usage.reclaimableBytes() >= activity().thresholdBytes(usage);
    return (isChanged || hasResidue) && sinceCheckMillis >= CHECK_PERIOD_MILLIS;
  }

  private Activity activity() {
    if (space.isLow()) {
      return Activity.LOW_DISK;
    }
    return nowMillis() - lastWriteMillis >= IDLE_MILLIS ? Activity.IDLE : Activity.WRITING;
  }

  /** What a check has found. */
  private record Check(boolean isFlushed, DiskUsage usage) {}

  private void check() {
    isChecking = true;
    flushedWrittenBytes = space.writtenBytes();
    long begun = nowMillis();
    boolean isForRequest = isRequested;
    onIo(
        // A flush that finds the disk full needs the compaction all the more.
        () -> new Check(tryFlush(), measure()),
        check -> onChecked(check, isForRequest, nowMillis() - begun));
  }

  /** An estimate that fails, however it does, must not stop the node. */
  private DiskUsage measure() {
    try {
      return engine.diskUsage();
    } catch (RuntimeException e) {
      throw new StorageException("the disk usage is unknown: " + e.getMessage(), e);
    }
  }

  private boolean tryFlush() {
    try {
      engine.flush();
      return true;
    } catch (UnavailableException e) {
      return false;
    }
  }

  private void onChecked(@Nullable Check check, boolean isForRequest, long tookMillis) {
    isChecking = false;
    lastCheckMillis = nowMillis();
    checkPauseMillis =
        Math.max(
            MIN_CHECK_PAUSE_MILLIS, Math.min(CHECK_PAUSE_FACTOR * tookMillis, CHECK_PERIOD_MILLIS));
    isCheckOwed =
        check == null || !check.isFlushed || isCompacting || activity() == Activity.WRITING;
    if (check != null) {
      usage = check.usage;
    }
    if (isCompacting) {
      return;
    }
    if (isForRequest || (check != null && policy.isDue(usage, activity(), lastCheckMillis))) {
      isCompacting = true;
      if (isForRequest) {
        isRequested = false;
      }
      new Run().start();
    } else {
      checkIfRequested();
    }
  }

  /** One compaction. */
  private final class Run {
    private final DiskUsage before = usage;
    private final long writtenBytesBefore = flushedWrittenBytes;
    private final long begunMillis = nowMillis();

    void start() {
      onIo(
          engine::compaction,
          compaction -> {
            if (compaction == null) {
              end(null);
            } else {
              step(compaction);
            }
          });
    }

    private void step(Compaction compaction) {
      long begun = nowMillis();
      onIo(
          compaction::step,
          hasMore -> {
            if (hasMore == null) {
              end(null);
            } else if (hasMore) {
              // On a low disk, what clients wait for is the space.
              int factor = space.isLow() ? 0 : yieldsToReads() ? READING_PAUSE_FACTOR : 1;
              loop.schedule(factor * (nowMillis() - begun), () -> step(compaction));
            } else {
              onIo(Reclaimer.this::measure, this::end);
            }
          });
    }

    /**
     * @param after null if the compaction has failed
     */
    private void end(@Nullable DiskUsage after) {
      if (after != null) {
        usage = after;
        compactions.inc();
        log.info(
            "compacted the storage from {} MB to {} MB in {} ms",
            before.sizeBytes() >> MB_SHIFT,
            after.sizeBytes() >> MB_SHIFT,
            nowMillis() - begunMillis);
      }
      policy.onCompacted(before, usage, space.writtenBytes() != writtenBytesBefore, nowMillis());
      if (hasPins && after != null) {
        policy.onResiduePinned(nowMillis());
      }
      isCompacting = false;
      space.onCompacted(writtenBytesBefore, after != null && after.sizeBytes() > compactedBytes);
      compactedBytes = after == null ? compactedBytes : after.sizeBytes();
      checkIfRequested();
    }
  }

  /**
   * Runs {@code work} off the loop and {@code then} on it, with null after a failure. A failure
   * does not stop the node: if it has broken the engine, the next commit finds out.
   */
  private <T> void onIo(Supplier<T> work, Consumer<@Nullable T> then) {
    io.execute(() -> {
      try {
        T result = work.get();
        isFailing = false;
        loop.execute(() -> then.accept(result));
      } catch (StorageException e) {
        if (!isFailing) {
          log.warn("cannot reclaim disk space for now: {}", e.getMessage());
        }
        isFailing = true;
        loop.execute(() -> then.accept(null));
      }
    });
  }

  private long nowMillis() {
    return TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos());
  }
}
