package io.cartwheel.cluster.coordinate.operation;

import io.cartwheel.cluster.message.ForwardMessages.Forwarded.Outcome;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Quorum;
import io.cartwheel.cluster.shard.Calls;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Asks the coordinator of some keys, until it answers or the deadline passes. Writes, queries and
 * the locks of transactions all find their coordinator this way.
 *
 * <p>Two coordinators of one key make concurrent writes. So a coordinator is replaced by the next
 * node of the preference list only if it says that it cannot serve, or shows no sign of life. One
 * that is busy is waited for, or asked again.
 */
public abstract class CoordinatorCall extends Operation implements Calls.TimedAnswer {
  /** A node that lives may still have a loop that hangs. It gets so many request timeouts. */
  private static final int SILENT_TIMEOUTS = 4;

  private static final long NEVER = Long.MAX_VALUE;

  protected final Deadline deadline;
  protected final Attempts attempts;

  /** As of the last attempt. */
  @SuppressWarnings("NullAway.Init")
  protected KeyReplicas route;

  /** The node of the last attempt. */
  protected NodeName target;

  /** The search for a coordinator goes on after this node; null to begin with the first owner. */
  protected @Nullable NodeName passedOver;

  /** Of the last attempt: its call, or minus its number if it runs here. */
  private long attemptId;

  /** When the attempt under way has been silent for too long, or else the next one is made. */
  private long dueNanos = NEVER;

  /** When the target was first asked, or last answered; by the machine's clock. */
  private long silentSinceNanos;

  /** The last refusal that says why the request was not executed. */
  private @Nullable AttemptResult refusal;

  /**
   * @param isResendable whether executing the request twice does no harm
   */
  protected CoordinatorCall(RequestShard shard, long timeoutMillis, boolean isResendable) {
    super(shard);
    this.deadline = shard.time().deadlineIn(timeoutMillis * NANOS_PER_MILLI);
    this.attempts = new Attempts(isResendable);
    this.target = shard.self();
    this.silentSinceNanos = deadline.begunMachineNanos();
  }

  /** Looks up the key by whose owners the request is routed. */
  protected abstract KeyReplicas lookUp();

  /** The replicas that the request needs. */
  protected abstract Quorum quorum();

  /** Makes an attempt at {@link #target}, by {@link #send} or {@link #beginHere}. */
  protected abstract void attempt();

  /** Returns false if the reply is a refusal. A result counts whichever attempt it answers. */
  protected abstract boolean takeResult(NodeName from, Message.Reply reply);

  /** The request has run out of time. Must {@link #end} the call. */
  protected abstract void giveUp(AttemptResult lastRefusal);

  /** The next node to ask after this one, or null. */
  protected @Nullable NodeName coordinatorAfter(@Nullable NodeName last) {
    return route.owners().coordinatorAfter(last, shard.choice().coordinators(route.owners()));
  }

  public void start() {
    attemptAfter(null);
  }

  protected final void attemptAfter(@Nullable NodeName last) {
    route = lookUp();
    passedOver = last;
    NodeName next = coordinatorAfter(last);
    if (hasTimedOut()) {
      // A process that stood still finds out here, before its timer runs.
      giveUp(lastRefusal());
    } else if (next == null) {
      retryAfter(null, shard.settings().replicaTimeoutNanos());
    } else {
      silentSinceNanos = next.equals(target) ? silentSinceNanos : shard.time().machineNanos();
      target = next;
      attempt();
    }
  }

  /** Sends an attempt that may stay unanswered for so long; returns whether it has left. */
  protected final boolean send(LongFunction<Message> request, long timeoutNanos) {
    attemptId = call(target, this, request);
    if (attemptId != 0) {
      attempts.onSent();
      await(timeoutNanos);
      return true;
    }
    long waitedNanos = shard.time().machineNanos() - silentSinceNanos;
    if (shard.health().isReachable(target) && (waitedNanos < timeoutNanos || isTargetBusy())) {
      // The send queue is full, which is no reason to bypass that node.
      retryAfter(passedOver, shard.settings().retryPauseNanos());
    } else {
      failOver();
    }
    return false;
  }

  /**
   * Begins an attempt on this shard, which ends by itself; returns its id for {@link #onRefusal}.
   */
  protected final long beginHere() {
    attempts.onSent();
    attemptId = -attempts.number();
    dueNanos = NEVER;
    setTimer(deadline.leftNanos());
    return attemptId;
  }

  @Override
  public final void onReply(NodeName from, Message.Reply reply) {
    if (!takeResult(from, reply)) {
      closeCall(reply.id());
      onRefusal(reply.id(), AttemptResult.of(reply));
    }
  }

  /** An attempt has ended without a result; one that was given up before is ignored. */
  protected final void onRefusal(long id, AttemptResult how) {
    if (isAwaited(id)) {
      silentSinceNanos = shard.time().machineNanos();
      if (how.outcome() != Outcome.LATE) {
        attempts.onNotExecuted();
      }
      awaitOwners();
      onRefused(how);
    }
  }

  protected final boolean isAwaited(long id) {
    return !isEnded() && id == attemptId && attempts.state() != Attempts.State.READY;
  }

  /** Decides where the next attempt goes. Subclasses handle the outcomes that are theirs first. */
  protected void onRefused(AttemptResult how) {
    refusal = how.outcome() == Outcome.NOT_SERVING ? refusal : how;
    if (how.outcome() == Outcome.LOCKED) {
      if (deadline.restartAfterLock()) {
        retryAfter(passedOver, lockRetryNanos());
      } else {
        giveUp(how);
      }
    } else if (how.isBlocked()) {
      if (deadline.restartAfterLock()) {
        failOver();
      } else {
        giveUp(how);
      }
    } else if (shard.ring().epochOf(route.partition()) != route.owners().epoch()) {
      attemptAfter(null);
    } else if (how.outcome() == Outcome.BUSY) {
      retryAfter(null, shard.settings().retryPauseNanos());
    } else if (how.outcome() == Outcome.UNREAD
        && FallbackRule.forRead(shard, route).isAwaitingOwners(route.owners(), quorum())) {
      // The next coordinator would wait for the same owner, or be that owner.
      retryAfter(passedOver, shard.settings().retryPauseNanos());
    } else {
      failOver();
    }
  }

  /** The coordinator has let the request wait at the lock, so usually no pause is needed. */
  protected long lockRetryNanos() {
    return 0;
  }

  /** Turns to the next node: at once, or after a pause if all have just been asked. */
  protected void failOver() {
    if (hasAskedAll()) {
      retryAfter(target, 2 * shard.settings().retryPauseNanos());
    } else {
      attemptAfter(target);
    }
  }

  protected final boolean hasAskedAll() {
    NodeName next = coordinatorAfter(target);
    return next == null || !route.owners().precedes(target, next);
  }

  private void retryAfter(@Nullable NodeName last, long pauseNanos) {
    passedOver = last;
    await(pauseNanos);
  }

  private void await(long nanos) {
    long now = shard.time().nanos();
    dueNanos = now + nanos;
    setTimer(now, Math.min(nanos, deadline.leftNanos()));
  }

  protected final boolean isTargetBusy() {
    return shard.time().isBusy(target) && !hasTargetHung();
  }

  protected final boolean hasTargetHung() {
    return shard.time().isOutOfPatience(silentSinceNanos, SILENT_TIMEOUTS);
  }

  /** A request that may have been executed is not sent again, so more time would not help it. */
  private void awaitOwners() {
    if (attempts.isResendable() || attempts.state() == Attempts.State.READY) {
      FallbackRule.forRead(shard, route).extend(deadline, route.owners(), quorum());
    }
  }

  protected boolean hasTimedOut() {
    return deadline.leftNanos() <= 0
        && deadline.hasPassed(quorum().size(), attemptId < 0 && isAwaited(attemptId));
  }

  protected final AttemptResult lastRefusal() {
    return refusal != null ? refusal : AttemptResult.of(Outcome.UNREAD, 0, quorum().size());
  }

  /** Whether an attempt whose time is up is still awaited. */
  protected boolean awaitsSilentTarget() {
    return attempts.isResendable() && isTargetBusy() && deadline.isExtensible();
  }

  /** The timer has run before an answer or the next attempt is due. */
  protected void onStillWaiting() {}

  /** An attempt has been given up unanswered, and another may follow. */
  protected void onSilence() {
    attemptAfter(target);
  }

  @Override
  protected final void onTimer() {
    CoordinatorSettings settings = shard.settings();
    awaitOwners();
    long now = shard.time().nanos();
    if (hasTimedOut()) {
      giveUp(lastRefusal());
    } else if (now < dueNanos) {
      setTimer(now, Math.min(dueNanos, now + deadline.leftNanos()) - now);
      onStillWaiting();
    } else if (attempts.state() == Attempts.State.READY) {
      attemptAfter(passedOver);
    } else if (awaitsSilentTarget()) {
      // If the node fails after all, the next ones get the time that they would have had.
      // As in RequestTime.grantsMoreTime, a node whose own engine has stalled extends nothing.
      if (!shard.rows().isStalledForLong()) {
        deadline.allow(settings.requestTimeoutNanos() - settings.attemptTimeoutNanos());
      }

      await(2 * settings.retryPauseNanos());
    } else {
      attempts.onDeadline();
      dueNanos = NEVER;
      setTimer(now, deadline.leftNanos());
      if (attempts.state() == Attempts.State.READY) {
        onSilence();
      }
    }
  }

  /** For a request that may go to the next node at once. */
  @Override
  public void onDisconnected(long id, NodeName peer) {
    onRefusal(id, AttemptResult.NOT_SERVING);
  }

  @Override
  protected final void onReachable(NodeName peer) {
    if (attempts.state() == Attempts.State.READY) {
      attemptAfter(passedOver);
    }
  }
}
