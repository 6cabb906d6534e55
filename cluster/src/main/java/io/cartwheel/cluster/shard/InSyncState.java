package io.cartwheel.cluster.shard;

import io.cartwheel.cluster.ring.NodeName;

/**
 * Which of this node's replicas are <em>current</em>. A replica is current if it has exchanged with
 * enough other owners since the last event that could have made it miss a write. "Not current" is
 * always a safe answer: the coordinator then asks. On the loop of the partition's shard, except for
 * {@link #isSurelyCurrent}.
 */
public interface InSyncState {
  boolean isCurrent(int partition);

  /** Like {@link #isCurrent}, from any thread; false also where only the shard's loop can tell. */
  boolean isSurelyCurrent(int partition);

  /** The replica may have missed a write. */
  void onMissed(int partition);

  /**
   * The replica has given up a lock that other owners may still hold. As after a restart, it is not
   * current until their locks from before this moment have ended.
   */
  void onLockLost(int partition);

  /**
   * When the partition's shard began, or last went on after it had stood still for so long that
   * others may have taken this node for dead; by this process's monotonic clock.
   */
  long wokenNanos(int partition);

  /**
   * A write was coordinated by a node that is not the first owner. All owners before that node may
   * have missed the write, including this node if it is one of them. Called before the write is
   * stored here.
   */
  void onPassedOver(NodeName coordinator, int partition);

  /** The same write has been stored here: the other owners that may have missed it must be told. */
  void onPassedOverStored(NodeName coordinator, int partition);
}
