package io.cartwheel.cluster.coordinate.transaction.execute;

import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.CoordinatorCall;
import io.cartwheel.cluster.coordinate.operation.Deadline;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.Attempt;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.Message.Forwarded.Outcome;
import io.cartwheel.cluster.message.TransactionMessages.Fetch;
import io.cartwheel.cluster.message.TransactionMessages.Fetched;
import io.cartwheel.cluster.message.TransactionMessages.Granted;
import io.cartwheel.cluster.message.TransactionMessages.Lock;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Quorum;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Gets what a workspace misses from the keys' coordinators, in parallel: locks, and parts of
 * snapshots. It waits for other transactions' locks, and aborts the workspace if a node fails.
 */
final class KeyRequests {
  private static final int AT_ONCE = 128;

  /** What stays the same in all rounds of an attempt. */
  record Scope(
      Attempt attempt,
      Workspace workspace,
      Set<NodeName> suspects,
      BiConsumer<KeyReplicas, NodeName> onAsked) {}

  private final Scope scope;
  private final Workspace workspace;
  private final Runnable done;
  private final RequestShard shard;
  private final ArrayDeque<Ask> waiting = new ArrayDeque<>();
  private final Set<Ask> running = new LinkedHashSet<>();
  private boolean isDone;

  /**
   * @param done run when all is there, or the workspace is aborted; never before {@link #start}
   *     returns
   */
  KeyRequests(RequestShard shard, Scope scope, Runnable done) {
    this.shard = shard;
    this.scope = scope;
    this.workspace = scope.workspace;
    this.done = done;
  }

  void start() {
    workspace.takeKeysToLock().forEach(key -> waiting.add(new LockAsk(key)));
    workspace.takeKeysToFetch().forEach(key -> waiting.add(new FetchAsk(key)));

    advance();
  }

  /** Asks for more, or ends; also to be called when the workspace has been aborted. */
  void advance() {
    while (workspace.aborted() == null && !waiting.isEmpty() && running.size() < AT_ONCE) {
      Ask next = waiting.remove();
      running.add(next);
      next.start();
    }
    if (!isDone && (running.isEmpty() || workspace.aborted() != null)) {
      isDone = true;
      running.forEach(Ask::cancel);
      waiting.forEach(Ask::cancel);
      shard.loop().execute(done);
    }
  }

  /**
   * A question to one key's coordinator. The attempt may hold that node's lock, so it cannot turn
   * to another one: it is aborted instead, and the next attempt does.
   */
  private abstract class Ask extends CoordinatorCall {
    final Key key;
    private int timesResent;

    /** Runs while the coordinator refuses as busy. */
    private @Nullable Deadline busy;

    Ask(Key key) {
      super(KeyRequests.this.shard, KeyRequests.this.shard.settings().requestTimeoutMillis(), true);
      this.key = key;
    }

    abstract Message question(long id);

    abstract void take(Message.TransactionReply reply);

    @Override
    protected Quorum quorum() {
      return route.policy().write(0);
    }

    @Override
    protected void attempt() {
      if (shard.ring().isReachable(target)) {
        send(this::question, shard.settings().resendNanos(0, 1 + timesResent));
      } else {
        failOver();
      }
    }

    @Override
    protected boolean takeResult(NodeName from, Message.Reply reply) {
      if (!(reply instanceof Message.TransactionReply answer) || !from.equals(target)) {
        return false;
      }
      end();
      running.remove(this);
      take(answer);
      advance();
      return true;
    }

    @Override
    protected void onRefused(AttemptResult how) {
      if (how.outcome() != Outcome.BUSY) {
        busy = null;
      } else if (busy == null) {
        busy = shard.time().deadlineIn(shard.settings().attemptTimeoutNanos());
      } else if (busy.leftNanos() <= 0) {
        // The partition may be waiting for the locks of an attempt that waits for ours.
        abort(Abort.Cause.FAULT, how, false);
        return;
      }
      super.onRefused(how);
    }

    /** Other keys stay locked meanwhile, and asking again costs the coordinator little. */
    @Override
    protected boolean awaitsSilentTarget() {
      return false;
    }

    @Override
    protected void onSilence() {
      timesResent++;
      if (hasTargetHung()) {
        abort(Abort.Cause.FAULT, lastRefusal(), true);
      } else {
        attemptAfter(null);
      }
    }

    @Override
    protected void failOver() {
      abort(
          Abort.Cause.FAULT,
          lastRefusal(),
          this instanceof LockAsk && shard.ring().isReachable(target));
    }

    @Override
    protected void giveUp(AttemptResult lastRefusal) {
      boolean isLocked = lastRefusal.outcome() == Outcome.LOCKED && deadline.leftNanos() > 0;
      abort(isLocked ? Abort.Cause.LOCKED : Abort.Cause.FAULT, lastRefusal, !isLocked);
    }

    private void abort(Abort.Cause cause, AttemptResult why, boolean suspectsTarget) {
      workspace.abort(new Abort(cause, key, suspectsTarget ? target : null, why));
      advance();
    }

    void cancel() {
      end();
    }
  }

  private final class LockAsk extends Ask {
    /** Looked up once: its n names the share of the commit record that ends the lock. */
    private final Keyspace keyspace;

    /** As of when the coordinator was chosen. */
    private @Nullable KeyReplicas replicas;

    LockAsk(Key key) {
      super(key);
      this.keyspace = shard.ring().keyspaces().of(key);
    }

    @Override
    protected KeyReplicas lookUp() {
      return KeyReplicas.of(shard.ring(), key, keyspace);
    }

    @Override
    protected NodeName coordinatorAfter(@Nullable NodeName last) {
      if (replicas != null && replicas.owners().epoch() == route.owners().epoch()) {
        return target;
      }
      replicas = route;
      NodeName chosen = coordinatorOf(route.owners());
      scope.onAsked.accept(route, chosen);
      return chosen;
    }

    @Override
    Message question(long id) {
      return new Lock(
          id, route.partition(), route.owners().epoch(), key, scope.attempt, keyspace.n(), false);
    }

    /**
     * As for a write; but a fallback only if no owner is left, and a suspect only if no other is.
     */
    private NodeName coordinatorOf(Owners owners) {
      Predicate<NodeName> mayCoordinate = shard.coordinators(owners);
      NodeName trusted =
          owners.coordinatorAfter(
              null,
              node ->
                  owners.include(node)
                      && mayCoordinate.test(node)
                      && !scope.suspects.contains(node));
      NodeName any = trusted != null ? trusted : owners.coordinatorAfter(null, mayCoordinate);
      return any != null ? any : owners.first();
    }

    @Override
    void take(Message.TransactionReply reply) {
      workspace.onGranted(Objects.requireNonNull(replicas), target, (Granted) reply);
    }
  }

  private final class FetchAsk extends Ask {
    private final LockedKey locked;

    FetchAsk(LockedKey locked) {
      super(locked.key());
      this.locked = locked;
    }

    @Override
    protected KeyReplicas lookUp() {
      return KeyReplicas.of(shard.ring(), key, locked.replicas().keyspace());
    }

    @Override
    protected NodeName coordinatorAfter(@Nullable NodeName last) {
      return locked.coordinator();
    }

    @Override
    Message question(long id) {
      shard.metrics().transactions.fetches.inc();
      Owners owners = locked.replicas().owners();
      return new Fetch(
          id,
          owners.partition(),
          owners.epoch(),
          key,
          scope.attempt.id(),
          workspace.wanted(locked));
    }

    @Override
    void take(Message.TransactionReply reply) {
      workspace.onFetched(locked, ((Fetched) reply).excerpt());
      if (locked.copy().missing() > 0) {
        waiting.addFirst(new FetchAsk(locked));
      }
    }
  }
}
