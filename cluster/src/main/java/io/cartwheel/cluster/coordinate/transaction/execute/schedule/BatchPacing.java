package io.cartwheel.cluster.coordinate.transaction.execute.schedule;

import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.environment.EventLoop;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Makes a gateway's new batches wait for the lock round of the latest one. Their claims then share
 * the packets and syncs of its record, and more of them share a batch. A lone client finds no round
 * under way. On its shard's loop only.
 */
@NullMarked
final class BatchPacing {
  /** A round that takes longer waits for a lock, a slow owner or a long link. */
  private static final long MAX_ROUND_MILLIS = 10;

  /** So many fill their own packets, and a longer wait would leave the members idle. */
  private static final int ENOUGH_BATCHES = 16;

  private final RequestShard shard;
  private final Runnable startBatches;
  private long round;
  private boolean isInRound;
  private long begunNanos;

  /** Null unless batches wait. */
  private EventLoop.@Nullable Timer timer;

  BatchPacing(RequestShard shard, Runnable startBatches) {
    this.shard = shard;
    this.startBatches = startBatches;
  }

  /**
   * One more batch waits, so many in all. They start at the end of this turn, or of the one in
   * which the round ends.
   */
  void onWaiting(int batches) {
    if (batches == 1) {
      long leftMillis = isInRound ? MAX_ROUND_MILLIS - shard.time().waitedMillis(begunNanos) : 0;
      if (leftMillis > 0) {
        timer = shard.loop().schedule(leftMillis, this::endRound);
      } else {
        startAtTurnEnd();
      }
    } else if (batches == ENOUGH_BATCHES) {
      endRound();
    }
  }

  /** A batch is about to ask for its locks; returns what it runs when that round has ended. */
  Runnable beginRound() {
    long own = ++round;
    isInRound = shard.role().savesPackets() && shard.health().isWhole();
    begunNanos = shard.time().machineNanos();
    return () -> {
      if (own == round) {
        endRound();
      }
    };
  }

  private void endRound() {
    isInRound = false;
    if (timer != null) {
      timer.cancel();
      timer = null;
      startAtTurnEnd();
    }
  }

  private void startAtTurnEnd() {
    shard.loop().atTurnEnd(EventLoop.Phase.STAMP, startBatches);
  }
}
