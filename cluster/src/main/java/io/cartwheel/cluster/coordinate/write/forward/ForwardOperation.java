package io.cartwheel.cluster.coordinate.write.forward;

import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.CoordinatorSettings;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.operation.Requester;
import io.cartwheel.cluster.coordinate.write.PendingWrite;
import io.cartwheel.cluster.coordinate.write.execute.WritePipeline;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.Message.Forwarded.Outcome;
import io.cartwheel.cluster.message.Message.Write;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.shard.Calls;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.RequestId;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client's write, at the node that the client is connected to. Finds a coordinator for it, which
 * may be this node, and makes attempts as {@link Attempts} allows until one is answered or the
 * deadline passes.
 */
public final class ForwardOperation<R> extends Operation implements Calls.TimedAnswer {
  private final WritePipeline pipeline;
  private final WriteRequest<R> request;
  private final RequestId id;
  private final Consumer<Result<R>> done;
  private final long begunMachineNanos;
  private final Attempts attempts;
  private long firstDeadlineNanos;

  /** When the request began, or last found a key locked; by the machine's clock. */
  private long patientSinceNanos;

  private long deadlineNanos;
  private long firstSent;

  /** Set by {@link #start}. */
  @SuppressWarnings("NullAway.Init")
  private Owners owners;

  private int needed;

  private byte @Nullable [] encoded;

  /** Where the last attempt went, or null. */
  private @Nullable NodeName last;

  /** The node that was asked before that one, in this pass; or null. */
  private @Nullable NodeName beforeLast;

  /** The call that made the first attempt. */
  private long firstCall;

  /** The numbers of the attempts that later calls made. */
  private Map<Long, Integer> laterCalls = Map.of();

  /** Whether {@link #start} is looking for a node to take the attempt. */
  private boolean inPass;

  private boolean refusedInPass;
  private long attemptDeadlineNanos;

  /** Makes each attempt's deadline different, because receivers tell attempts apart by it. */
  private int tries;

  /** The deadline of the attempt under way. */
  private long attemptDeadline;

  /** Hybrid time after which all attempts that were given up unanswered are too late to execute. */
  private long unsureUntil;

  /** The last refusal that says why the write was not executed, else null. */
  private @Nullable AttemptResult refusal;

  /** Since when there has been no room to send the attempt where it belongs, or -1. */
  private long overBudgetSinceNanos = -1;

  /**
   * @param id by which all nodes know the request
   */
  public ForwardOperation(
      RequestShard shard,
      WritePipeline pipeline,
      WriteRequest<R> request,
      RequestId id,
      Consumer<Result<R>> done) {
    super(shard);
    this.pipeline = pipeline;
    this.request = request;
    this.id = id;
    this.done = done;
    this.begunMachineNanos = shard.time().machineNanos();
    this.attempts = new Attempts(request.kind().isRepeatable());
    startTimeout(begunMachineNanos);
  }

  private void startTimeout(long machineNanos) {
    patientSinceNanos = machineNanos;
    deadlineNanos =
        shard.time().nanosAt(machineNanos)
            + shard.settings().requestTimeoutMillis(request.update().valueBytes())
                * NANOS_PER_MILLI;
    firstDeadlineNanos = deadlineNanos;
  }

  /**
   * Sends the next attempt to the next reachable node, owners first. Each node gets one chance per
   * pass; after a pass without success this waits for a while.
   */
  public void start() {
    findOwners();
    if (isOver()) {
      // A process that stood still finds out here, before its timer runs.
      giveUp();
      return;
    }
    if (inPass) {
      // This node refused its own attempt at once: the pass goes on.
      refusedInPass = true;
      return;
    }
    inPass = true;
    boolean sent = false;
    boolean hasRefusedHere = shard.self().equals(last);
    for (int tried = 0; tried < owners.size() && !sent && !isEnded(); tried++) {
      NodeName next = owners.coordinatorAfter(last, shard.coordinators(owners));
      // If nothing can be sent to the others, this node would refuse again and again in one turn.
      if (next == null || (tried > 0 && hasRefusedHere && next.equals(shard.self()))) {
        break;
      }
      beforeLast = last;
      last = next;
      refusedInPass = false;
      sent = attempt(next, 0) && !refusedInPass;
      if (!sent && !refusedInPass && shard.ring().isReachable(next) && mayAwaitBudget()) {
        // Too much is already waiting to be sent to that node, and any other would bypass it.
        inPass = false;
        startAgainSoon();
        return;
      }
    }
    inPass = false;
    if (sent) {
      return;
    }
    setTimer(
        Math.min(shard.settings().replicaTimeoutNanos(), deadlineNanos - shard.time().nanos()));
  }

  /**
   * Whether to wait for room where the attempt belongs. Not for ever: by then something else is
   * wrong.
   */
  private boolean mayAwaitBudget() {
    long now = shard.time().nanos();
    overBudgetSinceNanos = overBudgetSinceNanos < 0 ? now : overBudgetSinceNanos;
    return now - overBudgetSinceNanos < attemptTimeoutMillis() * NANOS_PER_MILLI;
  }

  private long attemptTimeoutMillis() {
    return shard.settings().attemptTimeoutMillis(request.update().valueBytes());
  }

  /** Starts again in a moment, with the node that a first attempt would go to. */
  private void startAgainSoon() {
    last = null;
    setTimer(Math.min(shard.settings().retryPauseNanos(), deadlineNanos - shard.time().nanos()));
  }

  private boolean isOver() {
    if (shard.time().nanos() >= deadlineNanos) {
      // An attempt at this node ends by itself.
      boolean isHere = attempts.state() == Attempts.State.UNDER_WAY && shard.self().equals(last);
      deadlineNanos = shard.time().deadlineAfter(deadlineNanos, patientSinceNanos, needed, isHere);
    }
    return shard.time().nanos() >= deadlineNanos;
  }

  private void findOwners() {
    KeyReplicas key = KeyReplicas.narrowest(KeyReplicas.of(shard.ring(), request.entries()));
    owners = key.owners();
    needed = key.policy().write(request.w()).size();
  }

  /**
   * Makes an attempt.
   *
   * @param to the node that is asked to coordinate it, which is {@link #last}
   * @param itsClock hybrid time there, 0 if unknown
   * @return false if the attempt certainly was not sent
   */
  private boolean attempt(NodeName to, long itsClock) {

    HybridClock clock = shard.hybrid();
    // Hybrid time may run slower than the clock by which attempts are given up, and messages may be
    // delayed. After this step, whoever hears of this attempt, or of anything later, knows that the
    // earlier attempts are too late.
    long now = clock.tickAfter(unsureUntil);
    firstSent = firstSent == 0 ? now : firstSent;
    boolean own = to.equals(shard.self());
    long nanos = shard.time().nanos();
    long leftMillis = Math.max(1, (deadlineNanos - nanos) / NANOS_PER_MILLI);
    // A read-modify-write is not sent again after silence, so its one attempt may use all the time.
    // Past the first deadline no node has failed and all are busy: more attempts would not help.
    boolean takesAllTime = own || !attempts.isResendable() || nanos >= firstDeadlineNanos;
    long millis = takesAllTime ? leftMillis : Math.min(leftMillis, attemptTimeoutMillis());
    long deadlineMillis = HybridClock.millisOf(Math.max(now, itsClock)) + millis;
    attemptDeadline = HybridClock.ofMillis(deadlineMillis) + ++tries;
    Write write =
        new Write(
            request.kind(),
            request.past(),
            request.w(),
            id,
            firstSent,
            attemptDeadline,
            attempts.isRetry());
    if (attempts.number() > 0) {
      shard.metrics().retries.inc();
    }
    attemptDeadlineNanos = nanos + millis * NANOS_PER_MILLI;
    if (own) {
      attempts.onSent();
      int number = attempts.number();
      setTimer(nanos, deadlineNanos - nanos);
      Requester<R> self =
          Requester.local(request.update(), (how, result) -> onEnded(number, how, result));
      PendingWrite.Arrival arrival =
          PendingWrite.Arrival.local(shard, owners.epoch(), !isPassingOver(), deadlineNanos);
      pipeline.submit(new PendingWrite(write, request.entries(), self, arrival));
      return true;
    }
    int number = attempts.number() + 1;
    long callId =
        call(
            to,
            this,
            callAs ->
                new Message.Forward(
                    callAs,
                    owners.partition(),
                    owners.epoch(),
                    request.entries(),
                    encodedUpdate(),
                    write,
                    false));
    if (callId == 0) {
      return false;
    }
    if (number == 1) {
      firstCall = callId;
    } else {
      laterCalls = laterCalls.isEmpty() ? new HashMap<>() : laterCalls;
      laterCalls.put(callId, number);
    }
    attempts.onSent();
    shard.metrics().forwards.inc();
    setTimer(nanos, Math.min(attemptDeadlineNanos, deadlineNanos) - nanos);
    return true;
  }

  /** Whether this node is to coordinate although an earlier one can be reached. */
  private boolean isPassingOver() {
    return attempts.isRetry()
        || (beforeLast != null
            && owners.precedes(beforeLast, shard.self())
            && shard.ring().isReachable(beforeLast));
  }

  /** The update for another node; this one takes it as it is. */
  private byte[] encodedUpdate() {
    encoded = encoded == null ? request.update().encode() : encoded;
    return encoded;
  }

  @Override
  public void onReply(NodeName from, Message.Reply reply) {
    int number = attemptOf(reply.id());
    if (reply instanceof Message.StaleEpoch stale) {
      shard.ring().learn(stale.partition(), stale.entry());
    }
    AttemptResult how = AttemptResult.of(reply);
    R result =
        how.isDone() && reply instanceof Message.Forwarded it
            ? request.update().results().decode(it.reply())
            : null;
    onEnded(number, how, result);
  }

  private int attemptOf(long call) {
    return call == firstCall ? 1 : laterCalls.getOrDefault(call, 0);
  }

  private void onEnded(int number, AttemptResult ended, @Nullable R result) {
    if (isEnded()) {
      return;
    }
    if (result != null) {
      finish(ended.toResult(result));
      return;
    }
    if (number != attempts.number() || attempts.state() == Attempts.State.READY) {
      // This attempt was given up; another has been made, or will be.
      return;
    }
    switch (ended.outcome()) {
      case LATE -> {
        // This loop may have been held up. By the time at which its step began, each further
        // attempt here would be late too, and the step would never end.
        shard.time().readAgain();
        boolean again = attempts.onLate() && !isOver();
        if (!(again && last != null && attempt(last, ended.clock()))) {
          attempts.onNotExecuted();
          start();
        }
      }
      case NOT_SERVING -> {
        attempts.onNotExecuted();
        last = shard.ring().epochOf(owners.partition()) == owners.epoch() ? last : null;
        startSoon();
      }
      case UNREAD -> {
        refusal = ended;
        attempts.onNotExecuted();
        startSoon();
      }
      case BUSY -> {
        refusal = ended;
        attempts.onNotExecuted();
        startAgainSoon();
      }
      case LOCKED -> onLocked(ended);
      case STALLED -> {
        refusal = ended;
        attempts.onNotExecuted();
        if (hasAskedAll() && !shard.rows().isStalledForLong()) {
          // All are only busy, and will go on.
          startAgainSoon();
        } else {
          onRefusedByDisk(new Failure.Busy("the storage engine of " + last + " stalls"), false);
        }
      }
      case NO_SPACE -> {
        attempts.onNotExecuted();
        if (ended.tooFewHaveSpace() && attempts.mayTakeEffect()) {
          giveUp();
        } else {
          onRefusedByDisk(
              new Failure.NoSpace(ended.answered(), ended.needed()), ended.tooFewHaveSpace());
        }
      }
      case TOO_MANY_SIBLINGS ->
          finish(new Result<>(null, new Failure.TooManySiblings(ended.answered())));
      case TOO_LARGE -> onHopeless(new Failure.TooLarge());
      case DEFECT -> onHopeless(new Failure.Defect());
      case NO_QUORUM -> fail(ended, true);
      case DONE -> throw new AssertionError();
    }
  }

  /** Waiting for a lock is no sign of a fault: the same node is asked again, with a new timeout. */
  private void onLocked(AttemptResult ended) {
    refusal = ended;
    attempts.onNotExecuted();
    if (!shard.mayAwaitLock(begunMachineNanos)) {
      giveUp();
      return;
    }
    startTimeout(shard.time().machineNanos());
    last = beforeLast;
    setTimer(CoordinatorSettings.transferMillis(request.update().valueBytes()) * NANOS_PER_MILLI);
  }

  private void onHopeless(Failure failure) {
    attempts.onNotExecuted();
    if (attempts.mayTakeEffect()) {
      giveUp();
    } else {
      finish(new Result<>(null, failure));
    }
  }

  /** The last node's engine or disk takes no writes; another node's may, unless that is final. */
  private void onRefusedByDisk(Failure failure, boolean isFinal) {
    if (isFinal || (hasAskedAll() && !attempts.isRetry())) {
      shard.metrics().busy.inc();
      finish(new Result<>(null, failure));
    } else {
      startSoon();
    }
  }

  /** Whether no node is left that has not been asked since the first one was. */
  private boolean hasAskedAll() {
    NodeName next = owners.coordinatorAfter(last, shard.coordinators(owners));
    return next == null || last == null || !owners.precedes(last, next);
  }

  /**
   * Makes the next attempt at once if a node is left that has not just refused, else in a while.
   */
  private void startSoon() {
    if (hasAskedAll() && last != null) {
      setTimer(
          Math.min(
              shard.settings().replicaTimeoutNanos() / 4, deadlineNanos - shard.time().nanos()));
    } else {
      start();
    }
  }

  @Override
  public void onDisconnected(long call, NodeName peer) {
    // The attempt may have executed. One that can be repeated waits for its deadline, after which
    // it
    // can no longer begin. For any other there is nothing to wait for.
    if (!attempts.isResendable()
        && attemptOf(call) == attempts.number()
        && attempts.mayTakeEffect()) {
      giveUp();
    }
  }

  @Override
  protected void onReachable(NodeName peer) {
    if (attempts.state() == Attempts.State.READY) {
      start();
    }
  }

  @Override
  protected void onTimer() {
    if (isOver()) {
      giveUp();
      return;
    }
    long now = shard.time().nanos();
    if (attempts.state() == Attempts.State.UNDER_WAY
        && !shard.self().equals(last)
        && now >= attemptDeadlineNanos) {
      attempts.onDeadline();
      unsureUntil = Math.max(unsureUntil, attemptDeadline);
    }
    if (attempts.state() == Attempts.State.READY) {
      start();
    } else {
      // An attempt at this node has no deadline but the request's, which may have been put off.
      boolean timed = attempts.state() == Attempts.State.UNDER_WAY && !shard.self().equals(last);
      setTimer((timed ? Math.min(attemptDeadlineNanos, deadlineNanos) : deadlineNanos) - now);
    }
  }

  private void giveUp() {
    boolean mayTakeEffect = attempts.mayTakeEffect();
    fail(
        refusal == null || mayTakeEffect ? AttemptResult.of(Outcome.NO_QUORUM, 0, needed) : refusal,
        mayTakeEffect);
  }

  private void fail(AttemptResult why, boolean mayTakeEffect) {
    finish(new Result<>(null, shard.failureOf(why, begunMachineNanos, mayTakeEffect)));
  }

  private void finish(Result<R> result) {
    end();
    shard.onAnswered(shard.metrics().putMicros, shard.time().machineNanos() - begunMachineNanos);
    done.accept(result);
  }
}
