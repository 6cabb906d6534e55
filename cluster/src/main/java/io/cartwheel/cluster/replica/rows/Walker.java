package io.cartwheel.cluster.replica.rows;

import com.codahale.metrics.Counter;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.shard.BackgroundThrottle;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/**
 * Schedules and paces all passes over one shard's stored data: surveys, sweeps, the scrub, and the
 * removal of rows that other nodes own. A pass reads in slices. The passes take turns, so together
 * they occupy one I/O thread, and each rests between its slices as its {@link Pace} says. On the
 * shard's loop only.
 */
public final class Walker {
  /** How long a pass rests after a slice. All but the first rest longer while clients wait. */
  public enum Pace {
    /** It does not rest, because it must keep up with writers. */
    HURRIED,
    /** Something waits for its result: it rests only for the sake of clients. */
    PROMPT,
    /** It holds a snapshot, but nothing waits for it: it reads for a fifth of the time. */
    STEADY,
    /** It reads about 10,000 rows a second. */
    SLOW,
    /** All shards of the node together read about 2,000 rows a second. */
    IDLE
  }

  /** A slow pass rests for {@link #SLOW_MILLIS} after this much, and less after less. */
  public static final RowWalk.Limits SLOW_SLICE = new RowWalk.Limits(512, 512 << 10);

  private static final long SLOW_MILLIS = 50;
  private static final int IDLE_SLOWDOWN = 5;

  // A rest lasts at least so many times as long as the slice has taken, up to a bound.
  private static final int STEADY_YIELD = 4;
  private static final int SLOW_YIELD = 50;
  private static final long MAX_YIELD_MILLIS = 500;

  /** A pass that deletes rows takes the throttle's whole pause once for this many. */
  private static final int DELETED_ROWS_PER_PAUSE = 1_024;

  private final EventLoop loop;
  private final Disk disk;
  private final BackgroundThrottle throttle;
  private final int shards;

  /** At most one slice of each pass. */
  private final Queue<Runnable> waiting = new ArrayDeque<>();

  private boolean isReading;
  private boolean isHeld;

  public Walker(EventLoop loop, Disk disk, BackgroundThrottle throttle, int shards) {
    this.loop = loop;
    this.disk = disk;
    this.throttle = throttle;
    this.shards = shards;
  }

  /** Begins no slice until {@link #release}, so that passes which start together can be joined. */
  public void hold() {
    isHeld = true;
  }

  public void release() {
    isHeld = false;
    readNext();
  }

  /** A pass whose rows count as walked. */
  public Pass newPass() {
    return newPass(disk.metrics().walked);
  }

  /** A pass that counts its rows apart. */
  public Pass newPass(Counter rows) {
    return new Pass(rows);
  }

  private void readNext() {
    if (!isHeld && !isReading && !waiting.isEmpty()) {
      isReading = true;
      waiting.remove().run();
    }
  }

  /** One reader, which has one slice under way at a time. */
  public final class Pass {
    private final Counter rowsRead;
    private long begunNanos;
    private long tookNanos;
    private long slowMillis;
    private boolean wasEmpty;

    private Pass(Counter rowsRead) {
      this.rowsRead = rowsRead;
    }

    /** Runs {@code begin} when it is this pass's turn, which lasts until {@link #onRead}. */
    public void awaitTurn(Runnable begin) {
      waiting.add(() -> {
        begunNanos = disk.nanos();
        begin.run();
      });
      readNext();
    }

    /**
     * Reads a slice in this pass's turn, for a pace that does not depend on bytes.
     *
     * @param reader starts the read, and passes the slice to its argument on the loop
     * @param rows counts the rows that were read for a slice
     */
    public <T> void read(Consumer<Consumer<T>> reader, ToIntFunction<T> rows, Consumer<T> then) {
      Consumer<T> onSlice =
          slice -> {
            onRead(rows.applyAsInt(slice), 0);
            then.accept(slice);
          };
      awaitTurn(() -> reader.accept(onSlice));
    }

    /** The slice has been read. */
    public void onRead(int rows, long bytes) {
      rowsRead.inc(rows);
      wasEmpty = rows == 0;
      tookNanos = disk.nanos() - begunNanos;
      slowMillis =
          Math.max(
              SLOW_MILLIS * Math.min(rows, SLOW_SLICE.rows()) / SLOW_SLICE.rows(),
              SLOW_MILLIS * Math.min(bytes, SLOW_SLICE.bytes()) / SLOW_SLICE.bytes());
      isReading = false;
      readNext();
    }

    /** Runs {@code next} after the rest that the last slice calls for. */
    public void rest(Pace pace, Runnable next) {
      long millis =
          switch (pace) {
            case HURRIED -> 0;
            // An empty slice has only waited for its threads, which cost the clients nothing.
            case PROMPT -> wasEmpty ? 0 : throttle.pauseMillisAfter(tookNanos);
            case STEADY -> throttle.pauseMillisAfter(tookNanos) + yieldMillis(STEADY_YIELD);
            case SLOW -> slowRestMillis(1);
            case IDLE -> slowRestMillis(IDLE_SLOWDOWN * shards);
          };
      runAfter(millis, next);
    }

    /** The rest of a pass that deletes what it reads: its commits cost more than its reads. */
    public void restAfterDeleting(int rows, Runnable next) {
      throttle.onWork();
      runAfter((long) throttle.pauseMillis() * rows / DELETED_ROWS_PER_PAUSE, next);
    }

    private void runAfter(long millis, Runnable next) {
      if (millis == 0) {
        loop.execute(next);
      } else {
        loop.schedule(millis, next);
      }
    }

    private long slowRestMillis(int slowdown) {
      return throttle.pauseMillis() + Math.max(1 + slowdown * slowMillis, yieldMillis(SLOW_YIELD));
    }

    private long yieldMillis(int factor) {
      return Math.min(MAX_YIELD_MILLIS, TimeUnit.NANOSECONDS.toMillis(factor * tookNanos));
    }
  }
}
