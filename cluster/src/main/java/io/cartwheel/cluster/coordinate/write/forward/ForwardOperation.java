package io.cartwheel.cluster.coordinate.write.forward;

import com.codahale.metrics.Histogram;
import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.CoordinatorSettings;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.operation.UpdateCall;
import io.cartwheel.cluster.coordinate.write.ForwardedDigest;
import io.cartwheel.cluster.coordinate.write.PendingWrite;
import io.cartwheel.cluster.coordinate.write.execute.WritePipeline;
import io.cartwheel.cluster.message.ForwardMessages;
import io.cartwheel.cluster.message.ForwardMessages.Forwarded.Outcome;
import io.cartwheel.cluster.message.ForwardMessages.Write;
import io.cartwheel.cluster.request.Caller;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.SingleStep;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Quorum;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.RequestId;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client's write, on its way to a coordinator. Each attempt carries a deadline after which no
 * node executes it, so that a late one cannot overwrite what came after the next.
 */
public final class ForwardOperation<R> extends UpdateCall<R> {
  private final WritePipeline pipeline;
  private final WriteRequest<R> request;
  private final RequestId id;

  /** The last attempt; null before the first. */
  private @Nullable Write last;

  /** Hybrid time after which all attempts that were given up unanswered are too late to execute. */
  private long unsureUntil;

  /** The result of an earlier attempt, held until the last one can no longer execute. */
  private @Nullable Result<R> heldResult;

  private boolean hasMissedQuorum;
  private boolean awaitsCaller;

  /** The number of the attempt for which the caller's socket has last been read. */
  private int clearedAttempt;

  /**
   * @param id by which all nodes know the request
   */
  public ForwardOperation(
      RequestShard shard,
      WritePipeline pipeline,
      WriteRequest<R> request,
      RequestId id,
      Consumer<Result<R>> done) {
    super(shard, request.update(), request.kind().isRepeatable(), done);
    this.pipeline = pipeline;
    this.request = request;
    this.id = id;
    if (request.isRetry()) {
      attempts.onEarlierAttempt();
    }
  }

  @Override
  protected Caller caller() {
    return request.caller();
  }

  @Override
  protected KeyReplicas lookUp() {
    KeyReplicas key = KeyReplicas.narrowest(shard.ring(), request.entries());
    return request.hasToken() ? key.forToken() : key;
  }

  @Override
  protected List<? extends EntryId> entries() {
    return request.entries();
  }

  @Override
  protected Quorum quorum() {
    return route.policy().write(request.w());
  }

  @Override
  protected Histogram latency() {
    return shard.metrics().putMicros;
  }

  @Override
  protected void attempt() {
    // The keys' level may have been raised since the request arrived.
    if (SingleStep.needsNoLocks(request.entries(), request.hasToken(), shard.ring().keyspaces())) {
      attempt(0, 0);
    } else if (attempts.mayTakeEffect()) {
      giveUp(lastRefusal());
    } else {
      shard.transactions().write(request, handOver());
    }
  }

  /**
   * @param targetClock hybrid time at the target, 0 if unknown
   * @param leastNanos the attempt gets at least this long
   */
  private void attempt(long targetClock, long leastNanos) {
    // A retry keeps the time of the first attempt, so it spares what was written since.
    if (!attempts.isRetry() && !isStillWanted()) {
      return;
    }
    boolean isHere = target.equals(shard.self());
    // A read-modify-write is not sent again after silence, so its one attempt may use all the time.
    long nanos = isHere || !attempts.isResendable() ? deadline.leftNanos() : attemptNanos();
    long millis = Math.max(1, Math.max(nanos, leastNanos) / NANOS_PER_MILLI);
    Write write = nextAttempt(targetClock, millis);
    Owners owners = route.owners();
    if (isHere) {
      PendingWrite.Arrival arrival =
          PendingWrite.Arrival.local(
              shard, owners.epoch(), !isPassingOver(), shard.time().nanos() + nanos);
      pipeline.submit(new PendingWrite(write, request.entries(), localRequester(), arrival));
      return;
    }
    // Not kept for the next attempt: no budget counts this copy.
    byte[] bytes = update.encode();
    long digest =
        attempts.number() == 0
            ? ForwardedDigest.toSend(shard, request, route, target)
            : ForwardMessages.Forward.NO_DIGEST;
    forward(
        call ->
            new ForwardMessages.Forward(
                call,
                owners.partition(),
                owners.epoch(),
                request.entries(),
                bytes,
                write,
                false,
                digest),
        millis * NANOS_PER_MILLI);
  }

  /** If it returns false, the write has ended, or goes on once its caller is up to date. */
  private boolean isStillWanted() {
    int next = attempts.number() + 1;
    if (clearedAttempt != next && !request.caller().isUpToDate()) {
      if (!awaitsCaller) {
        awaitsCaller = true;
        request.caller().whenUpToDate(() -> shard.loop().execute(() -> onCallerUpToDate(next)));
      }
      return false;
    }
    if (request.caller().isAbandoned()) {
      fail(new Failure.Abandoned());
      return false;
    }
    return true;
  }

  private void onCallerUpToDate(int attempt) {
    awaitsCaller = false;
    clearedAttempt = attempt;
    if (!isEnded() && !attempts.mayTakeEffect()) {
      attemptAfter(passedOver);
    }
  }

  private Write nextAttempt(long targetClock, long timeoutMillis) {
    // Hybrid time may run slower than the clock by which attempts are given up, and messages may be
    // delayed. After this step, whoever hears of this attempt, or of anything later, knows that the
    // earlier attempts are too late.
    HybridClock clock = shard.hybrid();
    long now = clock.tickAfter(unsureUntil);
    long dueMillis = HybridClock.millisOf(Math.max(now, targetClock)) + timeoutMillis;
    // Receivers tell attempts apart by their deadlines, so no two are equal.
    long due = HybridClock.ofMillis(dueMillis) + attempts.number() + 1;
    if (attempts.number() > 0) {
      shard.metrics().retries.inc();
    }
    long firstSent =
        last != null ? last.firstSent() : request.isRetry() ? request.firstAttemptTime() : now;
    last =
        new Write(
            request.kind(), request.past(), request.w(), id, firstSent, due, attempts.isRetry());
    return last;
  }

  /** Whether this node is to coordinate although an earlier one can be reached. */
  private boolean isPassingOver() {
    return attempts.isRetry()
        || (passedOver != null
            && route.owners().precedes(passedOver, shard.self())
            && shard.health().isReachable(passedOver));
  }

  /**
   * A retry on elements does not spare what was written since the first attempt. If the client were
   * answered while one is under way, that retry could overwrite the client's next write.
   */
  @Override
  protected void onResult(long call, Result<R> result) {
    if (request.kind() != Write.Kind.ELEMENT_OVERWRITE || isAwaited(call)) {
      finish(countingResult(result));
    } else if (attempts.isUnderWay()) {
      heldResult = countingResult(result);
    } else {
      finishAfterAllAttempts(result);
    }
  }

  /** Only the first attempt that has written has counted the new elements. */
  private Result<R> countingResult(Result<R> later) {
    return heldResult != null && heldResult.owners() != Result.NOT_WRITTEN ? heldResult : later;
  }

  /** As in {@link #nextAttempt}, whoever hears of a later write knows the attempts as too late. */
  private void finishAfterAllAttempts(Result<R> result) {
    shard.hybrid().tickAfter(unsureUntil);
    finish(result);
  }

  @Override
  protected void onSilence() {
    unsureUntil = Math.max(unsureUntil, Objects.requireNonNull(last).deadline());
    if (heldResult != null) {
      finishAfterAllAttempts(heldResult);
    } else {
      super.onSilence();
    }
  }

  @Override
  protected void onRefused(AttemptResult how) {
    if (heldResult != null) {
      finishAfterAllAttempts(heldResult);
      return;
    }
    switch (how.outcome()) {
      case LATE -> onLate(how.clock());
      case STALLED -> {
        if (isRefusedByAll() && shard.rows().isStalledForLong()) {
          refuse(new Failure.Busy("the storage engine of " + target + " stalls"));
        } else {
          super.onRefused(how);
        }
      }
      case NO_SPACE -> {
        if (how.tooFewHaveSpace() || isRefusedByAll()) {
          refuse(new Failure.NoSpace(how.answered(), how.needed()));
        } else {
          failOver();
        }
      }
      case TOO_MANY_SIBLINGS -> fail(new Failure.TooManySiblings(how.answered()));
      case TOO_LARGE -> failUnlessInDoubt(new Failure.TooLarge());
      case DEFECT -> failUnlessInDoubt(new Failure.Defect());
      case NO_QUORUM -> onNoQuorum(how);
      default -> super.onRefused(how);
    }
  }

  /**
   * The coordinator has executed the write, but may have lost its own peers. An overwrite then gets
   * one more try, if this node reaches a quorum without that coordinator.
   */
  private void onNoQuorum(AttemptResult how) {
    int others = route.owners().count(reachable().and(node -> !node.equals(target)));
    if (!attempts.isResendable()
        || hasMissedQuorum
        || target.equals(shard.self())
        || others < quorum().size()) {
      fail(how, true);
      return;
    }
    hasMissedQuorum = true;
    attempts.onEarlierAttempt();
    deadline.restart();
    attemptAfter(target);
  }

  /** The same node gets another attempt: once in case its clock is ahead, and while it is busy. */
  private void onLate(long targetClock) {
    // This loop may have been held up. By the time at which its step began, each further attempt
    // here would be late too, and the step would never end.
    shard.time().readAgain();
    boolean isFirstTime = attempts.onLate();
    if (hasTimedOut()) {
      giveUp(lastRefusal());
    } else if (isTargetBusy() && deadline.isExtensible()) {
      // Its queue is longer than the attempt lasted, so one of equal length would be late again.
      CoordinatorSettings settings = shard.settings();
      long mostMillis = settings.longestAttemptMillis() - settings.requestTimeoutMillis();
      long nanos = Math.min(2 * deadline.waitedMillis(), mostMillis) * NANOS_PER_MILLI;
      deadline.allow(nanos + settings.attemptTimeoutNanos());
      attempt(targetClock, nanos);
    } else if (isFirstTime) {
      attempt(targetClock, 0);
    } else {
      attemptAfter(target);
    }
  }

  @Override
  protected long lockRetryNanos() {
    return CoordinatorSettings.transferMillis(update.valueBytes()) * NANOS_PER_MILLI;
  }

  private boolean isRefusedByAll() {
    return hasAskedAll() && !attempts.isRetry();
  }

  private void refuse(Failure byDisk) {
    shard.metrics().busy.inc();
    failUnlessInDoubt(byDisk);
  }

  private void failUnlessInDoubt(Failure failure) {
    if (attempts.mayTakeEffect()) {
      giveUp(lastRefusal());
    } else {
      fail(failure);
    }
  }

  /**
   * The attempt may have executed. One that can be repeated waits for its deadline, after which it
   * can no longer begin. For any other there is nothing to wait for.
   */
  @Override
  public void onDisconnected(long call, NodeName peer) {
    if (!attempts.isResendable() && isAwaited(call)) {
      giveUp(lastRefusal());
    }
  }

  @Override
  protected void giveUp(AttemptResult lastRefusal) {
    if (heldResult != null) {
      // The last attempt's time ends with the request's.
      onSilence();
      return;
    }
    boolean isInDoubt = attempts.mayTakeEffect();
    fail(
        isInDoubt ? AttemptResult.of(Outcome.NO_QUORUM, 0, quorum().size()) : lastRefusal,
        isInDoubt);
  }
}
