package io.cartwheel.cluster.shard;

import io.cartwheel.cluster.environment.Backoff;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.ring.EntryId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The large rows that travel between this shard and one peer, for hinted handoff or anti-entropy.
 * They go one at a time, apart from the other rows, so that nothing waits behind them. A row that
 * fails goes to the back of the queue, and the queue backs off. On the shard's loop only.
 */
public final class LargeTransfers {
  /** The caller's next pass finds the rows that do not fit. */
  private static final int MAX_QUEUED = 1_024;

  /** A row that travels more slowly than this, 8 Mbit/s, counts as lost. */
  private static final long MIN_BYTES_PER_MILLI = 1_000;

  private final EventLoop loop;
  private final Backoff backoff;
  private final long maxRetries;

  /** How to transfer each row; the first one may be in flight. */
  private final Map<EntryId, Consumer<Attempt>> queue = new LinkedHashMap<>();

  private @Nullable Attempt inFlight;

  /** Ends the pause, or the wait for a reply; null if there is neither. */
  private EventLoop.@Nullable Timer timer;

  /** Closes the call that timed out last, whose reply may still come. */
  private Runnable closeLate = () -> {};

  private Runnable onEmpty = () -> {};

  private long retries;
  private boolean hasDropped;

  /**
   * @param maxRetries after so many without a success, each row that fails is dropped
   */
  public LargeTransfers(EventLoop loop, Backoff backoff, long maxRetries) {
    this.loop = loop;
    this.backoff = backoff;
    this.maxRetries = maxRetries;
  }

  /** How much longer than a small message a row may take. */
  public static long travelMillis(long bytes) {
    return bytes / MIN_BYTES_PER_MILLI;
  }

  /** Works through the queue, unless that is under way, and then runs {@code whenEmpty}. */
  public void run(Runnable whenEmpty) {
    onEmpty = whenEmpty;
    next();
  }

  /**
   * Queues a row for {@link #run}, unless it is queued already.
   *
   * @param transfer makes one attempt, and reports its outcome
   */
  public void add(EntryId entry, Consumer<Attempt> transfer) {
    if (queue.size() < MAX_QUEUED) {
      queue.putIfAbsent(entry, transfer);
    } else {
      hasDropped = true;
    }
  }

  /** Whether the row is queued or in flight. */
  public boolean contains(EntryId entry) {
    return queue.containsKey(entry);
  }

  /** Whether any row has been given up, or has found the queue full. */
  public boolean hasDropped() {
    return hasDropped;
  }

  /** Forgets all rows. The one in flight may or may not arrive. */
  public void clear() {
    if (inFlight != null) {
      inFlight.closeCall.run();
      inFlight = null;
    }
    closeLate.run();
    closeLate = () -> {};
    stopTimer();
    queue.clear();
    resetBackoff();
  }

  private void resetBackoff() {
    backoff.reset();
    retries = 0;
  }

  private void stopTimer() {
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
  }

  private void nextAfter(long millis) {
    timer =
        loop.schedule(
            millis,
            () -> {
              timer = null;
              next();
            });
  }

  private void next() {
    if (inFlight != null || timer != null) {
      return;
    }
    if (queue.isEmpty()) {
      onEmpty.run();
      return;
    }
    Map.Entry<EntryId, Consumer<Attempt>> first = queue.entrySet().iterator().next();
    inFlight = new Attempt(first.getKey(), first.getValue());
    inFlight.transfer.accept(inFlight);
  }

  /** One try at one row. Only its first outcome counts. */
  public final class Attempt {
    private final EntryId entry;
    private final Consumer<Attempt> transfer;
    private Runnable closeCall = () -> {};

    private Attempt(EntryId entry, Consumer<Attempt> transfer) {
      this.entry = entry;
      this.transfer = transfer;
    }

    public EntryId entry() {
      return entry;
    }

    /** False once it has an outcome, or the queue has been cleared. */
    public boolean isCurrent() {
      return inFlight == this;
    }

    /**
     * Fails the attempt unless it ends in time. Its call stays open until another times out: on a
     * very slow link, a late reply is the only way to finish.
     */
    public void failAfter(long millis, Runnable close) {
      closeCall = close;
      timer =
          loop.schedule(
              millis,
              () -> {
                closeLate.run();
                closeLate = close;
                fail();
              });
    }

    /** The row has arrived, or need not go any more. */
    public void succeed() {
      if (end()) {
        resetBackoff();
        nextAfter(0);
      }
    }

    /** The row was refused or lost, and may get through later. */
    public void fail() {
      if (retries >= maxRetries) {
        drop();
      } else if (end()) {
        retries++;
        queue.put(entry, transfer);
        nextAfter(backoff.nextMillis());
      }
    }

    /** Gives the row up. */
    public void drop() {
      if (end()) {
        hasDropped = true;
        nextAfter(0);
      }
    }

    private boolean end() {
      if (!isCurrent()) {
        return false;
      }
      inFlight = null;
      stopTimer();
      queue.remove(entry);
      return true;
    }
  }
}
