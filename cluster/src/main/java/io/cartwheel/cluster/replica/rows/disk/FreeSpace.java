package io.cartwheel.cluster.replica.rows.disk;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.environment.Backoff;
import io.cartwheel.cluster.environment.DiskSpace;
import io.cartwheel.cluster.environment.EventLoop;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks once a second, off the loops, whether the node's disk is low on space. While it is, the
 * node takes in no values, from clients or from peers, and goes on with everything else: deletes
 * may use the reserve, up to the {@link WriteLimit}. A burst of writes can fill a disk within a
 * second, so it also checks whenever a part of the remaining room has been written.
 */
public final class FreeSpace {
  static final String FREE = "storage.disk.free";

  static final String LOW = "storage.disk.low";

  public static final long PERIOD_MILLIS = 1_000;

  private static final Logger log = LoggerFactory.getLogger(FreeSpace.class);
  private static final int MB_SHIFT = 20;

  /**
   * One part in this many of the remaining room may be written between checks. A byte takes room in
   * the log, in the engine, and for the engine's compactions.
   */
  private static final int ALLOWANCE_PARTS = 8;

  private static final long MIN_ALLOWANCE_BYTES = 1 << 20;

  /** Longer than a flush retries a stalled node, so that it ends. */
  private static final long FIRST_PAUSE_MILLIS = 10_000;

  private static final long MAX_PAUSE_MILLIS = 600_000;

  private final DiskSpace disk;
  private final LongSupplier waitingBytes;
  private final Executor io;
  private final EventLoop loop;
  private final LowWatermark water = new LowWatermark();
  private final WriteLimit limit = new WriteLimit();
  private volatile long limitBytes = Long.MAX_VALUE;
  private volatile boolean isAtLimit;
  private final Backoff creditPause = new Backoff(FIRST_PAUSE_MILLIS, MAX_PAUSE_MILLIS);

  /** The position of a compaction whose credit is withheld, because the store has grown. */
  private @Nullable Long withheldBytes;

  private boolean isPausing;
  private volatile boolean low;
  private volatile long freeBytes = -1;
  private volatile long spareBytes;
  private volatile long reserveBytes;
  private volatile long roomBytes = Long.MAX_VALUE;
  private volatile long allowanceBytes = Long.MAX_VALUE;
  private final AtomicLong writtenBytes = new AtomicLong();

  /** The value of {@link #writtenBytes} that brings on a check; the maximum while one runs. */
  private final AtomicLong checkAtBytes = new AtomicLong(Long.MAX_VALUE);

  private EventLoop.@Nullable Timer timer;
  private Runnable listener = () -> {};

  /**
   * @param waitingBytes as {@link io.cartwheel.storage.StorageEngine#waitingBytes}
   * @param loop on which to wait for the next check
   * @param metrics where {@link #FREE} and {@link #LOW} are registered
   */
  public FreeSpace(
      DiskSpace disk,
      LongSupplier waitingBytes,
      Executor io,
      EventLoop loop,
      MetricRegistry metrics) {
    this.disk = disk;
    this.waitingBytes = waitingBytes;
    this.io = io;
    this.loop = loop;
    metrics.register(FREE, (Gauge<Long>) () -> freeBytes);
    metrics.register(LOW, (Gauge<Integer>) () -> low ? 1 : 0);
  }

  /** Checks now, and keeps checking from then on; call once, not on a loop. */
  public void start() {
    if (disk != DiskSpace.AMPLE) {
      read();
    }
  }

  /** Whether no more values may be stored here; from any thread. */
  public boolean isLow() {
    return low;
  }

  /** The free space that neither a compaction nor the deletes before it need; from any thread. */
  public long spareBytes() {
    return spareBytes;
  }

  /** Whether another batch may be committed now; from any thread. */
  public boolean admitsWrite() {
    if (writtenBytes.get() < limitBytes) {
      return true;
    } else if (!isAtLimit) {
      look();
    }
    return false;
  }

  /** Whether the last check has left no room for writes, and a compaction may make some. */
  boolean awaitsCompaction() {
    return isAtLimit && !isPausing;
  }

  /**
   * A compaction has ended, or failed; on the loop.
   *
   * @param flushedBytes {@link #writtenBytes} at the flush before it
   * @param hasGrown whether the store is larger than after the previous compaction
   */
  void onCompacted(long flushedBytes, boolean hasGrown) {
    if (hasGrown) {
      withheldBytes = flushedBytes;
    } else {
      creditPause.reset();
      limit.onCompacted(flushedBytes);
    }
    lookAgainIfAtLimit();
  }

  private void lookAgainIfAtLimit() {
    if (isAtLimit) {
      isAtLimit = false;
      look();
    }
  }

  /**
   * The tombstones of tiny values are larger than their rows, so credits would add up to the whole
   * room. They come ever more rarely then, but never end: the purge of tombstones needs them too.
   */
  private void pauseBeforeCredit(long flushedBytes) {
    long millis = creditPause.nextMillis();
    log.warn(
        "tombstones have filled the reserve of the disk: writes wait for {} s; free some space, or"
            + " delete the rest once these are purged (tombstone.grace)",
        millis / 1_000);
    isPausing = true;
    loop.schedule(
        millis,
        () -> {
          isPausing = false;
          limit.onCompacted(flushedBytes);
          lookAgainIfAtLimit();
        });
  }

  /** A batch of this size has been committed; from any thread. */
  public void onWritten(long bytes) {
    if (writtenBytes.addAndGet(bytes) >= checkAtBytes.get()) {
      look();
    }
  }

  /** How much is to be left free. */
  long reserveBytes() {
    return reserveBytes;
  }

  /** How much more can be stored before the disk is low; negative once it is. */
  long roomBytes() {
    return roomBytes;
  }

  /** How much has been committed since the start. */
  long writtenBytes() {
    return writtenBytes.get();
  }

  /** How much may be written before the disk needs attention again. */
  long allowanceBytes() {
    return allowanceBytes;
  }

  /** Sets who is told on the loop after each check; before {@link #start}. */
  void listen(Runnable onChecked) {
    listener = onChecked;
  }

  /** Begins a check, unless one is under way. */
  private void look() {
    if (checkAtBytes.getAndSet(Long.MAX_VALUE) != Long.MAX_VALUE) {
      io.execute(this::read);
    }
  }

  private void read() {
    long written = writtenBytes.get();
    // Before the disk: what is flushed in between then counts twice, rather than not at all.
    long waiting = waitingBytes.getAsLong();
    DiskSpace.Reading reading = disk.read();
    loop.execute(() -> {
      if (reading != null) {
        onRead(reading, waiting, written);
      } else {
        limitBytes = Long.MAX_VALUE;
        isAtLimit = false;
      }
      if (timer != null) {
        timer.cancel();
      }
      timer = loop.schedule(PERIOD_MILLIS, this::look);
      checkAtBytes.set(written + Math.min(allowanceBytes, Long.MAX_VALUE / 2));
      listener.run();
    });
  }

  private void onRead(DiskSpace.Reading reading, long waiting, long written) {
    freeBytes = reading.freeBytes();
    // Never below 0: where no room is asked for, no disk is low.
    long leftBytes = Math.max(0, freeBytes - waiting);
    spareBytes = Math.max(0, leftBytes - reading.compactionBytes() - reading.deletesBytes());
    limitBytes = limit.of(written, leftBytes, reading);
    isAtLimit = limitBytes <= written;
    if (withheldBytes != null && isAtLimit && !isPausing) {
      pauseBeforeCredit(withheldBytes);
    }
    withheldBytes = null;
    reserveBytes = reading.leastFreeBytes();
    roomBytes = leftBytes - reserveBytes;
    boolean hasChanged = water.onRead(new DiskSpace.Reading(leftBytes, reading.leastFreeBytes()));
    // Deletes may use the reserve.
    long budgetBytes = water.isLow() ? leftBytes : leftBytes - reading.leastFreeBytes();
    allowanceBytes = Math.max(MIN_ALLOWANCE_BYTES, budgetBytes / ALLOWANCE_PARTS);
    if (!hasChanged) {
      return;
    }
    low = water.isLow();
    if (low) {
      log.warn(
          "the disk is low on space ({} MB free): no values are stored here until {} MB are free"
              + " (node.min-free-disk, or the room that a compaction needs);"
              + " reads and deletes go on",
          leftBytes >> MB_SHIFT,
          reading.leastFreeBytes() >> MB_SHIFT);
    } else {
      log.info(
          "the disk has room again ({} MB free): values are stored here again",
          leftBytes >> MB_SHIFT);
    }
  }
}
