package io.cartwheel.cluster.node.gateway;

import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.InSyncState;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.shard.ShardService;
import java.util.concurrent.TimeUnit;

/**
 * The sync state of a gateway's shard. No replica is current there, but a transaction must still
 * know whether the shard has stood still, because a key's home may have moved meanwhile. On its
 * loop only.
 */
final class PauseWatch implements InSyncState, ShardService {
  private static final int TICK_MILLIS = 50;

  private final Shard shard;
  private final long missedNanos;
  private long wokenNanos;
  private long lastLookNanos;

  /**
   * @param missedMillis a node that stands still for this long may be taken for dead
   */
  PauseWatch(Shard shard, int missedMillis) {
    this.shard = shard;
    this.missedNanos = TimeUnit.MILLISECONDS.toNanos(missedMillis);
    this.wokenNanos = shard.clock().monotonicNanos();
    this.lastLookNanos = wokenNanos;
  }

  @Override
  public void start() {
    look();
    shard.loop().schedule(TICK_MILLIS, this::start);
  }

  private void look() {
    long nowNanos = shard.nanos();
    if (nowNanos - lastLookNanos > missedNanos) {
      wokenNanos = nowNanos;
    }
    lastLookNanos = nowNanos;
  }

  @Override
  public long wokenNanos(int partition) {
    look();
    return wokenNanos;
  }

  @Override
  public boolean isCurrent(int partition) {
    return false;
  }

  @Override
  public boolean isSurelyCurrent(int partition) {
    return false;
  }

  @Override
  public void onMissed(int partition) {}

  @Override
  public void onLockLost(int partition) {}

  @Override
  public void onPassedOver(NodeName coordinator, int partition) {}

  @Override
  public void onPassedOverStored(NodeName coordinator, int partition) {}
}
