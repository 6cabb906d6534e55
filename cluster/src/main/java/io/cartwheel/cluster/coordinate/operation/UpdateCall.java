package io.cartwheel.cluster.coordinate.operation;

import com.codahale.metrics.Histogram;
import io.cartwheel.cluster.message.ForwardMessages;
import io.cartwheel.cluster.message.ForwardMessages.Forwarded.Outcome;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.request.Caller;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A client's write or query, at the node that the client is connected to. Its coordinator may be
 * this node.
 *
 * @param <R> the update's result
 */
public abstract class UpdateCall<R> extends CoordinatorCall {
  protected final Update<R> update;
  private final Consumer<Result<R>> done;

  /** Null until the request has been sent back from a lock. */
  private @Nullable RequestRank rank;

  protected UpdateCall(
      RequestShard shard, Update<R> update, boolean isResendable, Consumer<Result<R>> done) {
    super(shard, shard.settings().requestTimeoutMillis(update.valueBytes()), isResendable);
    this.update = update;
    this.done = done;
  }

  protected abstract Caller caller();

  /** The request's keys. */
  protected abstract List<? extends EntryId> entries();

  /** Where the time that the request has taken is recorded. */
  protected abstract Histogram latency();

  /**
   * Past its first deadline all nodes are busy and none has failed: more attempts would not help.
   */
  protected final long attemptNanos() {
    long usualNanos = shard.settings().attemptTimeoutMillis(update.valueBytes()) * NANOS_PER_MILLI;
    return deadline.isExtended()
        ? deadline.leftNanos()
        : Math.min(usualNanos, deadline.leftNanos());
  }

  protected final void forward(LongFunction<Message> request, long timeoutNanos) {
    if (send(request, timeoutNanos)) {
      shard.metrics().forwards.inc();
    }
  }

  /** Begins an attempt at this node, and returns who awaits it. */
  protected final Requester<R> localRequester() {
    long id = beginHere();
    return new Requester<>(update) {
      @Override
      public void onEnded(AttemptResult how) {
        if (!how.isDone()) {
          onRefusal(id, how);
        } else if (!isEnded()) {
          onResult(id, how.toResult(result()));
        }
      }
    };
  }

  @Override
  protected final boolean takeResult(NodeName from, Message.Reply reply) {
    AttemptResult how = AttemptResult.of(reply);
    if (how.isDone()) {
      R result = update.results().decode(((ForwardMessages.Forwarded) reply).reply());
      onResult(reply.id(), how.toResult(result));
    }
    return how.isDone();
  }

  /** An attempt has been executed, which need not be the last one. */
  protected void onResult(long call, Result<R> result) {
    finish(result);
  }

  @Override
  protected void onRefused(AttemptResult how) {
    if (how.outcome() == Outcome.LOCKED) {
      if (rank == null) {
        long timeoutMillis = shard.settings().requestTimeoutMillis(update.valueBytes());
        rank = new RequestRank(shard, entries(), timeoutMillis);
      }
      shard.lockWaits().onPollEnded(caller()::onHeldUp);
      rank.keep();
    }
    super.onRefused(how);
  }

  private void leave() {
    end();
    if (rank != null) {
      rank.release();
    }
  }

  protected final void fail(AttemptResult why, boolean mayTakeEffect) {
    fail(shard.failureOf(why, deadline.begunMachineNanos(), mayTakeEffect));
  }

  protected final void fail(Failure failure) {
    finish(new Result<>(null, failure));
  }

  /** Ends this call without an answer; whoever takes the request over gives it to the result. */
  protected final Consumer<Result<R>> handOver() {
    leave();
    return done;
  }

  protected final void finish(Result<R> result) {
    leave();
    shard.onAnswered(latency(), shard.time().machineNanos() - deadline.begunMachineNanos());
    done.accept(result);
  }
}
