package io.cartwheel.resp.server.dispatch;

import com.codahale.metrics.Counter;
import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.request.Caller;
import io.cartwheel.cluster.request.WakeUp;
import io.cartwheel.resp.server.flow.PauseDetector;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Whether a session's client has given its commands up. Those that have not begun get an error, and
 * the cluster makes no new attempt at those that have. Safe for use by all threads.
 *
 * <p>The commands of a closed connection run, because a program may send them and exit. But once
 * one has waited long for another client or for a pause, the close was probably a timeout, and the
 * program may have written newer values since.
 */
@NullMarked
public final class SessionCaller implements Caller {
  /** Above a busy machine's usual delays, and below clients' timeouts. */
  private static final long MAX_HELD_UP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final PauseDetector pauses;
  private final Clock clock;
  private final Counter dropped;
  private volatile boolean isAbandoned;
  private boolean isClosed;

  /** The oldest command's wait for other clients; changed under this object's monitor. */
  private volatile long heldUpNanos;

  private long reportedNanos;

  /** The wake-ups that no reply waits for yet; changed under the same monitor. */
  private volatile List<WakeUp> wakeUps = List.of();

  /**
   * @param pauses of the loop that reads the session's socket
   * @param dropped counts the connections that lose commands because those were held up
   */
  public SessionCaller(PauseDetector pauses, Clock clock, Counter dropped) {
    this.pauses = pauses;
    this.clock = clock;
    this.dropped = dropped;
  }

  /** The client may have moved on by itself, so no further command of it may take effect here. */
  public void onAbandoned() {
    isAbandoned = true;
  }

  /** The client has closed its connection, or at least has stopped sending. */
  public synchronized void onClosed() {
    isClosed = true;
    abandonIfLate();
  }

  /** Requests that wait side by side count once. */
  @Override
  public synchronized void onHeldUp(long nanos) {
    long now = clock.monotonicNanos();
    heldUpNanos += heldUpNanos == 0 ? nanos : Math.min(nanos, now - reportedNanos);
    reportedNanos = now;
    abandonIfLate();
  }

  private void abandonIfLate() {
    if (isClosed && heldUpNanos > MAX_HELD_UP_NANOS && !isAbandoned) {
      isAbandoned = true;
      dropped.inc();
    }
  }

  /** The oldest command has its reply. */
  void onProgress() {
    if (heldUpNanos != 0) {
      synchronized (this) {
        heldUpNanos = 0;
      }
    }
  }

  @Override
  public synchronized void onWoken(WakeUp wakeUp) {
    wakeUps = Stream.concat(wakeUps.stream(), Stream.of(wakeUp)).toList();
  }

  List<WakeUp> takeWakeUps() {
    if (wakeUps.isEmpty()) {
      return List.of();
    }
    synchronized (this) {
      List<WakeUp> taken = wakeUps;
      wakeUps = List.of();
      return taken;
    }
  }

  @Override
  public boolean isAbandoned() {
    return isAbandoned;
  }

  @Override
  public boolean isUpToDate() {
    return pauses.isAwake();
  }

  @Override
  public void whenUpToDate(Runnable task) {
    pauses.whenAwake(task);
  }
}
