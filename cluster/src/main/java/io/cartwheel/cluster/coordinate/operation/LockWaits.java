package io.cartwheel.cluster.coordinate.operation;

import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.PeerHealth;
import io.cartwheel.cluster.shard.Shard;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * Tells clients how long their requests have waited for other clients' locks and scripts. A wait
 * during a failover does not count: the failed member may be the holder, or may be holding that one
 * up. On the shard's loop only.
 */
@NullMarked
public final class LockWaits {
  /**
   * The locks of a member that can no longer have merely stalled are recovered within this time.
   */
  private static final long RECOVERY_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Shard shard;
  private final long pollNanos;
  private boolean hasMetFailure;
  private long failureNanos;

  LockWaits(Shard shard, CoordinatorSettings settings) {
    this.shard = shard;
    this.pollNanos = TimeUnit.MILLISECONDS.toNanos(settings.lockPollMillis());
  }

  /** A request has been sent back from a lock; the report covers the poll and its round trip. */
  public void onPollEnded(LongConsumer onHeldUp) {
    onWaited(2 * pollNanos, onHeldUp);
  }

  /** Reports a wait that has just ended, unless a failover may be its cause. */
  public void onWaited(long nanos, LongConsumer onHeldUp) {
    if (shard.ring().members().stream().anyMatch(this::hasJustFailed)) {
      hasMetFailure = true;
      failureNanos = shard.nanos();
    } else if (!hasMetFailure || shard.nanos() - failureNanos >= RECOVERY_NANOS) {
      onHeldUp.accept(nanos);
    }
  }

  private boolean hasJustFailed(NodeName member) {
    PeerHealth health = shard.health();
    return !member.equals(shard.self())
        && (health.isOverdue(member) || !health.isReachable(member))
        && health.mayBePaused(member);
  }
}
