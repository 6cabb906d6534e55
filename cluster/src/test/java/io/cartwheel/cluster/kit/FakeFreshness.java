package io.cartwheel.cluster.kit;

import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.InSyncState;
import java.util.ArrayList;
import java.util.List;

/** Replicas that are current as long as the test says so, and nothing has been missed. */
public final class FakeFreshness implements InSyncState {
  public boolean current;

  /** Partitions of which a write may have been missed. */
  public final List<Integer> missed = new ArrayList<>();

  @Override
  public boolean isCurrent(int partition) {
    return current;
  }

  @Override
  public boolean isSurelyCurrent(int partition) {
    return current;
  }

  @Override
  public void onMissed(int partition) {
    current = false;
    missed.add(partition);
  }

  @Override
  public void onLockLost(int partition) {
    onMissed(partition);
  }

  @Override
  public long wokenNanos(int partition) {
    return Long.MIN_VALUE;
  }

  @Override
  public void onPassedOver(NodeName coordinator, int partition) {
    onMissed(partition);
  }

  @Override
  public void onPassedOverStored(NodeName coordinator, int partition) {}
}
