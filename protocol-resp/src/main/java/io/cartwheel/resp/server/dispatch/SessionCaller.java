package io.cartwheel.resp.server.dispatch;

import io.cartwheel.cluster.request.Caller;
import io.cartwheel.resp.server.flow.PauseDetector;
import org.jspecify.annotations.NullMarked;

/**
 * Whether a session's client has given its commands up. Those that have not begun get an error, and
 * the cluster makes no new attempt at those that have. Safe for use by all threads.
 */
@NullMarked
public final class SessionCaller implements Caller {
  private final PauseDetector pauses;
  private volatile boolean isAbandoned;

  /**
   * @param pauses of the loop that reads the session's socket
   */
  public SessionCaller(PauseDetector pauses) {
    this.pauses = pauses;
  }

  /** The client may have moved on by itself, so no further command of it may take effect here. */
  public void onAbandoned() {
    isAbandoned = true;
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
