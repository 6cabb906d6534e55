package io.cartwheel.cluster.coordinate.write.replicate;

import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.ring.NodeName;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The replication of all writes that a shard has executed in one turn of its loop. They share this
 * operation, its timer, and one message and acknowledgement per peer, but succeed and fail one by
 * one.
 */
public final class ReplicationRound extends Operation {
  /** The writes of one key, or of one request on several. */
  interface Step {
    void onTime(long nowNanos);

    void onReachable(NodeName peer);
  }

  private final List<Step> steps = new ArrayList<>();
  private int unfinished;
  private boolean isTurnOver;

  private ReplicationRound(RequestShard shard) {
    super(shard);
  }

  /** The round of the present turn, given the last one. A step must be added to it at once. */
  public static ReplicationRound ofThisTurn(RequestShard shard, @Nullable ReplicationRound last) {
    if (last != null && !last.isTurnOver && !last.isEnded()) {
      return last;
    }
    ReplicationRound round = new ReplicationRound(shard);
    shard.loop().atTurnEnd(EventLoop.Phase.FLUSH, () -> round.isTurnOver = true);
    return round;
  }

  void add(Step step) {
    steps.add(step);
    unfinished++;
  }

  void onStepFinished() {
    if (--unfinished == 0) {
      end();
      steps.clear();
    }
  }

  /** Calls all steps at that time, or earlier. */
  void wakeAt(long nanos) {
    setTimerAt(nanos);
  }

  @Override
  protected void onTimer() {
    long now = shard.time().nanos();
    List.copyOf(steps).forEach(step -> step.onTime(now));
  }

  @Override
  protected void onReachable(NodeName peer) {
    List.copyOf(steps).forEach(step -> step.onReachable(peer));
  }
}
