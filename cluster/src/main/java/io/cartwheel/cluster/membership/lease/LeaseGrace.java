package io.cartwheel.cluster.membership.lease;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * The grace period in which a gateway without a lease lets commands wait instead of refusing them.
 * It covers the time to reconnect, and is extended once when a member answers. On the control loop,
 * except for {@link #isRunning}.
 */
@NullMarked
final class LeaseGrace {
  private static final long RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Enough for the requests of the last lease to time out, or for a backup's hold to end. */
  private static final long GRANT_NANOS = TimeUnit.SECONDS.toNanos(4);

  /** A longer step means that this node stood still, which says nothing about the members. */
  private final long maxStepNanos;

  /** Negative once the period has ended. */
  private volatile long leftNanos;

  private boolean isExtended;

  LeaseGrace(long heartbeatTimeoutNanos) {
    this.maxStepNanos = heartbeatTimeoutNanos / 2;
  }

  void onLeaseEnded() {
    leftNanos = RECONNECT_NANOS;
    isExtended = false;
  }

  void onConnected() {
    // Links that keep coming without a grant must not hold commands for ever.
    if (!isExtended || leftNanos <= -GRANT_NANOS) {
      leftNanos = GRANT_NANOS;
      isExtended = true;
    }
  }

  void advance(long nanos) {
    long left = leftNanos - Math.max(0, Math.min(nanos, maxStepNanos));
    leftNanos = Math.max(-GRANT_NANOS, left);
  }

  boolean isRunning() {
    return leftNanos > 0;
  }
}
