package io.cartwheel.cluster.coordinate.read;

import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.operation.Requester;
import io.cartwheel.cluster.coordinate.read.Queries.Route;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.Message.Forwarded.Outcome;
import io.cartwheel.cluster.request.Coordinator.QueryRequest;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.shard.Calls;
import io.cartwheel.cluster.version.RequestId;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client's query on collections, at the node that the client is connected to. An owner that is in
 * sync tries it on its own copy. Otherwise it goes to the keys' coordinator, and to the next node
 * whenever one refuses, is silent or is lost. The first answer counts.
 *
 * @param <R> the query's result
 */
public final class QueryOperation<R> extends Operation implements Calls.TimedAnswer {
  private final Queries queries;
  private final QueryRequest<R> request;
  private final RequestId id;
  private final Consumer<Result<R>> done;
  private final long begunMachineNanos;
  private long firstDeadlineNanos;

  /** When the request began, or last found a key locked; by the machine's clock. */
  private long patientSinceNanos;

  private long deadlineNanos;

  /** The node that was asked last; null to begin with the first. */
  private @Nullable NodeName last;

  /** Counts the attempts, so that the failure of one that was given up starts no further one. */
  private int attempts;

  private long lastCall;
  private boolean isAwaited;
  private long nextAttemptNanos;
  private AttemptResult refusal = AttemptResult.NOT_SERVING;

  public QueryOperation(
      RequestShard shard,
      Queries queries,
      QueryRequest<R> request,
      RequestId id,
      Consumer<Result<R>> done) {
    super(shard);
    this.queries = queries;
    this.request = request;
    this.id = id;
    this.done = done;
    this.begunMachineNanos = shard.time().machineNanos();
    startTimeout();
  }

  private void startTimeout() {
    patientSinceNanos = shard.time().machineNanos();
    deadlineNanos =
        shard.time().nanos()
            + shard.settings().requestTimeoutMillis(request.update().valueBytes())
                * NANOS_PER_MILLI;
    firstDeadlineNanos = deadlineNanos;
  }

  public void start() {
    Owners owners = routedBy().owners();
    if (request.place() == QueryRequest.ANY_OWNER
        && request.keys().size() == 1
        && owners.ownPlace() > 0
        && shard.freshness().isCurrent(owners.partition())) {
      submitHere(Route.LOCAL);
    } else {
      attempt();
    }
  }

  private KeyReplicas routedBy() {
    return KeyReplicas.narrowest(KeyReplicas.of(shard.ring(), request.keys()));
  }

  private boolean readsSnapshots() {
    return request.place() >= 0;
  }

  private @Nullable NodeName next(Owners owners) {
    return owners.coordinatorAfter(
        last,
        readsSnapshots()
            ? node -> owners.preferenceList().indexOf(node) == request.place()
            : shard.coordinators(owners));
  }

  private void attempt() {
    Owners owners = routedBy().owners();
    NodeName to = next(owners);
    last = to;
    if (shard.self().equals(to)) {
      submitHere(readsSnapshots() ? Route.SNAPSHOT : Route.COORDINATOR);
      return;
    }
    attempts++;
    lastCall = to == null ? 0 : call(to, this, callId -> message(callId, owners));
    if (lastCall == 0) {
      // The send queue is full, or nobody can be reached.
      last = null;
      retryIn(shard.settings().retryPauseNanos());
    } else {
      shard.metrics().forwards.inc();
      await();
    }
  }

  private Message message(long callId, Owners owners) {
    return new Message.Query(
        callId,
        owners.partition(),
        owners.epoch(),
        request.keys(),
        request.update().encode(),
        id,
        readsSnapshots());
  }

  private void submitHere(Route route) {
    int number = ++attempts;
    lastCall = 0;
    await();
    queries.submit(
        request.keys(),
        Requester.local(
            request.update(), (how, result) -> onEnded(number == attempts, how, result)),
        id,
        route);
  }

  /** Past the first deadline no node has failed and all are busy: more attempts would not help. */
  private void await() {
    boolean isLast = shard.self().equals(last) || shard.time().nanos() >= firstDeadlineNanos;
    retryIn(
        isLast
            ? Long.MAX_VALUE / 2
            : shard.settings().attemptTimeoutMillis(request.update().valueBytes())
                * NANOS_PER_MILLI);
    isAwaited = true;
  }

  private void retryIn(long nanos) {
    long now = shard.time().nanos();
    isAwaited = false;
    nextAttemptNanos = now + nanos;
    setTimer(now, Math.min(nanos, deadlineNanos - now));
  }

  @Override
  public void onReply(NodeName from, Message.Reply reply) {
    if (reply instanceof Message.StaleEpoch stale) {
      shard.ring().learn(stale.partition(), stale.entry());
    }
    AttemptResult how = AttemptResult.of(reply);
    R result =
        how.isDone() && reply instanceof Message.Forwarded it
            ? request.update().results().decode(it.reply())
            : null;
    // Nodes that disagree on the owners soon agree, and no later node is to answer meanwhile.
    onEnded(
        reply.id() == lastCall,
        reply instanceof Message.Forwarded ? how : AttemptResult.BUSY,
        result);
  }

  private void onEnded(boolean isLatest, AttemptResult how, @Nullable R result) {
    if (isEnded()) {
      return;
    }
    if (result != null) {
      finish(how.toResult(result));
    } else if (how.outcome() == Outcome.TOO_LARGE) {
      finish(new Result<>(null, new Failure.TooLarge()));
    } else if (how.outcome() == Outcome.DEFECT) {
      finish(new Result<>(null, new Failure.Defect()));
    } else if (isLatest && isAwaited && how.outcome() == Outcome.LOCKED) {
      onLocked();
    } else if (isLatest && isAwaited) {
      onRefused(how);
    }
  }

  /** Waiting for a lock is no sign of a fault: the query starts again, with a new timeout. */
  private void onLocked() {
    refusal = AttemptResult.LOCKED;
    if (shard.mayAwaitLock(begunMachineNanos)) {
      startTimeout();
      last = null;
      retryIn(0);
    } else {
      giveUp();
    }
  }

  private void onRefused(AttemptResult how) {
    if (last == null) {
      // The try on this node's own copy has failed: writes are probably under way.
      attempt();
      return;
    }
    refusal = how.outcome() == Outcome.NOT_SERVING ? refusal : how;
    Owners owners = routedBy().owners();
    NodeName next = next(owners);
    if (how.outcome() == Outcome.BUSY) {
      last = null;
      retryIn(shard.settings().retryPauseNanos());
    } else if (next != null && last != null && owners.precedes(last, next)) {
      attempt();
    } else {
      retryIn(2 * shard.settings().retryPauseNanos());
    }
  }

  @Override
  public void onDisconnected(long callId, NodeName peer) {
    onEnded(callId == lastCall, AttemptResult.NOT_SERVING, null);
  }

  @Override
  protected void onReachable(NodeName peer) {
    // The next attempt is at most a pause away.
  }

  @Override
  protected void onTimer() {
    long now = shard.time().nanos();
    if (now >= deadlineNanos) {
      // No other node can stand in for the one that holds a snapshot.
      int neededNodes = readsSnapshots() && !isAwaited ? Integer.MAX_VALUE : 1;
      boolean isHere = isAwaited && lastCall == 0;
      deadlineNanos =
          shard.time().deadlineAfter(deadlineNanos, patientSinceNanos, neededNodes, isHere);
    }
    if (now >= deadlineNanos) {
      giveUp();
    } else if (now >= nextAttemptNanos) {
      shard.metrics().retries.inc();
      attempt();
    } else {
      setTimer(now, Math.min(nextAttemptNanos, deadlineNanos) - now);
    }
  }

  private void giveUp() {
    AttemptResult why =
        refusal.outcome() == Outcome.NOT_SERVING
            ? AttemptResult.of(Outcome.UNREAD, 0, routedBy().policy().read().size())
            : refusal;
    finish(new Result<>(null, shard.failureOf(why, begunMachineNanos, false)));
  }

  private void finish(Result<R> result) {
    end();
    shard.onAnswered(shard.metrics().getMicros, shard.time().machineNanos() - begunMachineNanos);
    done.accept(result);
  }
}
