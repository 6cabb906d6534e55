package io.cartwheel.resp.server.control;

import io.cartwheel.cluster.environment.Clock;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * CLIENT PAUSE: which commands of clients wait, and until when. What has begun goes on. Safe for
 * use by all threads.
 */
public final class Pause {
  /** A longer pause is as good as endless, and would not fit into a count of nanoseconds. */
  private static final long MAX_MILLIS = TimeUnit.DAYS.toMillis(36_500);

  private final Clock clock;
  private volatile @Nullable Term term;

  private record Term(long endNanos, boolean all) {}

  public Pause(Clock clock) {
    this.clock = clock;
  }

  /**
   * Begins a pause, or adds to the one there is: that gets no shorter, and holds no fewer commands.
   *
   * @param all whether reads wait, too
   */
  public synchronized void begin(long millis, boolean all) {
    long endNanos =
        clock.monotonicNanos() + TimeUnit.MILLISECONDS.toNanos(Math.min(millis, MAX_MILLIS));
    Term now = term;
    if (now == null || isOver(now)) {
      term = new Term(endNanos, all);
    } else {
      long later = now.endNanos - endNanos > 0 ? now.endNanos : endNanos;
      term = new Term(later, all || now.all);
    }
  }

  public synchronized void end() {
    term = null;
  }

  /** Whether commands that may write have to wait now. */
  public boolean holdsWrites() {
    Term now = term;
    return now != null && !isOver(now);
  }

  /** Whether all commands have to. */
  public boolean holdsAll() {
    Term now = term;
    return now != null && now.all && !isOver(now);
  }

  private boolean isOver(Term one) {
    return clock.monotonicNanos() - one.endNanos >= 0;
  }
}
