package io.cartwheel.cluster.coordinate.write.forward;

import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.Deadline;
import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.PeerRequester;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.write.PendingWrite;
import io.cartwheel.cluster.coordinate.write.execute.WritePipeline;
import io.cartwheel.cluster.message.ForwardMessages;
import io.cartwheel.cluster.message.ForwardMessages.Forwarded.Outcome;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.shard.Calls;

/**
 * A write that came here although an owner before this node can be reached. It is passed on to that
 * owner, once, and the answer is passed back. If the owner certainly did not execute it, because it
 * is not serving, its storage engine takes no writes, its own disk is low on space, or it cannot
 * read enough replicas, this node coordinates the write after all.
 */
final class Relay extends Operation implements Calls.TimedAnswer {
  private final WritePipeline writes;
  private final PendingWrite pending;
  private final PeerRequester<?> from;
  private final Deadline deadline;

  /**
   * @param writes takes the write if this node coordinates it
   */
  Relay(RequestShard shard, WritePipeline writes, PendingWrite pending, PeerRequester<?> from) {
    super(shard);
    this.from = from;
    this.writes = writes;
    this.pending = pending;
    this.deadline =
        shard
            .time()
            .deadlineIn(
                shard.settings().requestTimeoutMillis(pending.sizeBytes()) * NANOS_PER_MILLI);
  }

  void start(NodeName to, Owners owners) {
    long id =
        call(
            to,
            this,
            callId ->
                new ForwardMessages.Forward(
                    callId,
                    owners.partition(),
                    owners.epoch(),
                    pending.entries(),
                    from.update().encode(),
                    pending.write(),
                    true));
    if (id == 0 && shard.health().isReachable(to)) {
      onBusy();
    } else if (id == 0) {
      coordinateHere();
    } else {
      shard.metrics().forwards.inc();
      setTimer(deadline.leftNanos());
    }
  }

  /**
   * The earlier owner has no memory for the write, and to coordinate it here would bypass that
   * node.
   */
  private void onBusy() {
    end();
    pending.end(AttemptResult.BUSY);
  }

  private void coordinateHere() {
    end();
    writes.submit(pending);
  }

  @Override
  public void onReply(NodeName peer, Message.Reply reply) {
    if (reply instanceof ForwardMessages.Forwarded answer
        && answer.outcome() != Outcome.NOT_SERVING
        && answer.outcome() != Outcome.STALLED
        && (answer.outcome() != Outcome.NO_SPACE || AttemptResult.of(answer).tooFewHaveSpace())
        && answer.outcome() != Outcome.UNREAD) {
      end();
      pending.end(
          from.reserveReply(answer.reply()) ? AttemptResult.of(answer) : AttemptResult.UNKNOWN);
      return;
    }
    if (reply instanceof Message.Overloaded) {
      onBusy();
      return;
    }

    coordinateHere();
  }

  @Override
  public void onDisconnected(long id, NodeName peer) {
    // It may have been executed. The sender repeats a write that allows it, at the attempt's
    // deadline.
    end();
    if (pending.write().kind().isRepeatable()) {
      from.suppressReply();
    }
    pending.end(AttemptResult.UNKNOWN);
  }

  @Override
  protected void onTimer() {
    if (deadline.hasPassed()) {
      end();
      pending.end(AttemptResult.UNKNOWN);
    } else {
      setTimer(deadline.leftNanos());
    }
  }
}
