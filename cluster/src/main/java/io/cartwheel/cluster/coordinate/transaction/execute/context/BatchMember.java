package io.cartwheel.cluster.coordinate.transaction.execute.context;

import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.request.ChannelMessage;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Publication;
import io.cartwheel.cluster.request.Publishing;
import io.cartwheel.cluster.request.Receipt;
import io.cartwheel.cluster.request.RequestEvents;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.TransactionRequest;
import io.cartwheel.cluster.request.WakeUp;
import io.cartwheel.cluster.version.RequestId;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One transaction, from its arrival to its answer. Once it is in a batch, on that batch's loop
 * only, or on the thread that runs its body.
 */
public final class BatchMember<R> {
  private final TransactionRequest<R> request;
  private final Consumer<Result<R>> done;
  private final long arrivalNanos;
  private @Nullable RequestId id;

  // The outcome of its last run.
  private @Nullable R result;
  private boolean hasChanges;
  private long executedTime;
  private @Nullable Supplier<@Nullable WakeUp> woken;

  private boolean isAnswered;
  private boolean wasFenced;
  private boolean readsAhead = true;

  /**
   * @param arrivalNanos by the machine's clock
   */
  public BatchMember(TransactionRequest<R> request, Consumer<Result<R>> done, long arrivalNanos) {
    this.request = request;
    this.done = done;
    this.arrivalNanos = arrivalNanos;
  }

  public TransactionRequest<R> request() {
    return request;
  }

  public long arrivalNanos() {
    return arrivalNanos;
  }

  public RequestId id(Supplier<RequestId> ids) {
    if (id == null) {
      id = ids.get();
    }
    return id;
  }

  public void onRun(R outcome, boolean withChanges, long hybridTime) {
    executedTime = hybridTime;
    result = outcome;
    hasChanges = withChanges;
  }

  /**
   * @param wakeUp gives the blocked clients that its last run has woken, after the commit
   */
  public void onFilled(Supplier<@Nullable WakeUp> wakeUp) {
    woken = wakeUp;
  }

  /** It has spent the last so many nanoseconds behind other clients, as far as it was here. */
  public void onHeldUp(long nanos, long nowNanos) {
    request.caller().onHeldUp(Math.min(nanos, nowNanos - arrivalNanos));
  }

  /** Whether its last run has left messages to publish. */
  public boolean hasMessages() {
    return !Publishing.messagesOf(result).isEmpty();
  }

  /** Puts a receipt into a result that has messages; returns null if it stays as it is. */
  public Publication.@Nullable Messages takeMessages(RequestEvents events) {
    List<ChannelMessage> messages = Publishing.messagesOf(result);
    if (isAnswered || messages.isEmpty()) {
      return null;
    }
    Receipt receipt = events.newReceipt();
    result = Publishing.withReceipt(Objects.requireNonNull(result), receipt);
    return new Publication.Messages(receipt, messages);
  }

  /** Whether keys and elements may be loaded that its body is only expected to use. */
  public boolean readsAhead() {
    return readsAhead;
  }

  public void stopReadingAhead() {
    readsAhead = false;
  }

  /** All witnesses have fenced its attempt; returns whether that is the first time. */
  public boolean onFenced() {
    boolean isFirst = !wasFenced;
    wasFenced = true;
    return isFirst;
  }

  /** Whether its client has given it up, so that it must not commit. */
  public boolean isAbandoned() {
    return !isAnswered && request.caller().isAbandoned();
  }

  public boolean hasChanges() {
    return hasChanges;
  }

  public boolean isAnswered() {
    return isAnswered;
  }

  /**
   * @param owners that have stored its changes, if it has any
   */
  public void succeed(RequestShard shard, int owners) {
    WakeUp wakeUp = isAnswered || !hasChanges || woken == null ? null : woken.get();
    if (wakeUp != null) {
      request.caller().onWoken(wakeUp);
    }
    answer(shard, new Result<>(result, null, hasChanges ? owners : Result.NOT_WRITTEN));
  }

  public void fail(RequestShard shard, Failure failure) {
    Failure told =
        failure instanceof Failure.NoQuorum none && none.mayTakeEffect()
            ? none.executedAt(executedTime)
            : failure;
    answer(shard, new Result<>(null, told));
  }

  private void answer(RequestShard shard, Result<R> answer) {
    if (!isAnswered) {
      isAnswered = true;
      shard.onAnswered(
          shard.metrics().transactions.micros, shard.time().machineNanos() - arrivalNanos);
      done.accept(answer);
    }
  }
}
