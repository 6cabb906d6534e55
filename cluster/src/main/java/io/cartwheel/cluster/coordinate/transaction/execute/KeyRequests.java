package io.cartwheel.cluster.coordinate.transaction.execute;

import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.CoordinatorSettings;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.Operation;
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
import io.cartwheel.cluster.shard.Calls;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Gets what a workspace misses from the keys' coordinators, in parallel: locks, and parts of
 * snapshots. It waits for other transactions' locks, and aborts the workspace if a node fails.
 */
final class KeyRequests extends Operation {
  private static final int AT_ONCE = 128;

  /**
   * While no node is missing, a silent coordinator is only busy, and gets so many request timeouts.
   */
  private static final int BUSY_TIMEOUTS = 4;

  /** What stays the same in all rounds of an attempt. */
  record Scope(
      Attempt attempt,
      Workspace workspace,
      Set<NodeName> suspects,
      BiConsumer<KeyReplicas, NodeName> onAsked) {}

  private final Scope scope;
  private final Workspace workspace;
  private final Runnable done;
  private final long begunMachineNanos;
  private final ArrayDeque<Ask> waiting = new ArrayDeque<>();
  private final Set<Ask> running = new LinkedHashSet<>();

  /**
   * @param done run when all is there, or the workspace is aborted; never before {@link #start}
   *     returns
   */
  KeyRequests(RequestShard shard, Scope scope, Runnable done) {
    super(shard);
    this.scope = scope;
    this.workspace = scope.workspace;
    this.done = done;
    this.begunMachineNanos = shard.time().machineNanos();
  }

  void start() {
    workspace.takeKeysToLock().forEach(key -> waiting.add(new LockAsk(key)));
    workspace.takeKeysToFetch().forEach(key -> waiting.add(new FetchAsk(key)));
    setTimer(shard.settings().retryPauseNanos());
    advance();
  }

  /** Asks for more, or ends; also to be called when the workspace has been aborted. */
  void advance() {
    while (workspace.aborted() == null && !waiting.isEmpty() && running.size() < AT_ONCE) {
      Ask next = waiting.remove();
      running.add(next);
      next.begin();
    }
    if (!isEnded() && (running.isEmpty() || workspace.aborted() != null)) {
      running.forEach(Ask::closeCalls);
      end();
      shard.loop().execute(done);
    }
  }

  @Override
  protected void onTimer() {
    long now = shard.time().nanos();
    setTimer(now, shard.settings().retryPauseNanos());
    running.forEach(ask -> ask.onTime(now));
    advance();
  }

  @Override
  protected void onReachable(NodeName peer) {
    // A coordinator that was lost has aborted the attempt.
  }

  /** A question about one key, which is repeated until it is answered. */
  private abstract class Ask implements Calls.Answer {
    final Key key;
    private final List<Long> calls = new ArrayList<>(1);
    NodeName coordinator = shard.self();

    /** Since when there has been no progress. */
    private long sinceNanos;

    private long dueNanos;
    private @Nullable AttemptResult refusal;

    Ask(Key key) {
      this.key = key;
    }

    /** Sets {@link #coordinator}, and returns the question. */
    abstract LongFunction<Message> question();

    /** Returns whether the question is answered for good. */
    abstract boolean take(Message.TransactionReply reply);

    void begin() {
      closeCalls();
      sinceNanos = shard.time().nanos();
      refusal = null;
      send();
    }

    private void send() {
      LongFunction<Message> question = question();
      long id = shard.calls().ask(coordinator, question, this);
      dueNanos = shard.time().nanos();
      if (id != 0) {
        dueNanos += (shard.settings().attemptTimeoutMillis() * NANOS_PER_MILLI) << calls.size();
        calls.add(id);
      }
    }

    void onTime(long nowNanos) {
      CoordinatorSettings settings = shard.settings();
      long waitedNanos = nowNanos - sinceNanos;
      if (!shard.ring().isReachable(coordinator)) {
        fail(AttemptResult.NOT_SERVING, false);
      } else if (refusal != null
          && calls.isEmpty()
          && waitedNanos >= settings.attemptTimeoutMillis() * NANOS_PER_MILLI) {
        // The partition may be waiting for the locks of an attempt that waits for ours.
        fail(refusal, false);
      } else if (waitedNanos
          >= settings.requestTimeoutNanos() * (shard.ring().isHealthy() ? BUSY_TIMEOUTS : 1)) {
        fail(AttemptResult.NOT_SERVING, true);
      } else if (nowNanos >= dueNanos) {
        send();
      }
    }

    @Override
    public void onReply(NodeName from, Message.Reply reply) {
      calls.remove(reply.id());
      if (reply instanceof Message.TransactionReply answer && from.equals(coordinator)) {
        if (take(answer)) {
          closeCalls();
          running.remove(this);
        } else {
          begin();
        }
      } else if (reply instanceof Message.StaleEpoch stale) {
        shard.ring().learn(stale.partition(), stale.entry());
        onBusy();
      } else {
        onRefused(
            reply instanceof Message.NotServing ? AttemptResult.BUSY : AttemptResult.of(reply));
      }
      advance();
    }

    private void onRefused(AttemptResult how) {
      if (how.outcome() == Outcome.BUSY) {
        onBusy();
      } else if (how.outcome() != Outcome.LOCKED) {
        fail(how, this instanceof LockAsk);
      } else if (shard.mayAwaitLock(begunMachineNanos)) {
        begin();
      } else {
        workspace.abort(new Abort(Abort.Cause.LOCKED, key, null, how));
      }
    }

    private void onBusy() {
      refusal = AttemptResult.BUSY;
      dueNanos = shard.time().nanos();
    }

    private void fail(AttemptResult why, boolean passesOver) {
      AttemptResult told =
          why.outcome() == Outcome.NOT_SERVING
              ? AttemptResult.of(
                  Outcome.UNREAD, 0, KeyReplicas.of(shard.ring(), key).policy().write(0).size())
              : why;
      workspace.abort(new Abort(Abort.Cause.FAULT, key, passesOver ? coordinator : null, told));
    }

    void closeCalls() {
      calls.forEach(shard.calls()::close);
      calls.clear();
    }
  }

  private final class LockAsk extends Ask {
    /** Looked up once: its n names the share of the commit record that ends the lock. */
    private final Keyspace keyspace;

    private @Nullable KeyReplicas replicas;

    LockAsk(Key key) {
      super(key);
      this.keyspace = shard.ring().keyspaces().of(key);
    }

    @Override
    LongFunction<Message> question() {
      KeyReplicas now = KeyReplicas.of(shard.ring(), key, keyspace);
      Owners owners = now.owners();
      if (replicas == null || replicas.owners().epoch() != owners.epoch()) {
        replicas = now;
        coordinator = coordinatorOf(owners);
        scope.onAsked.accept(now, coordinator);
      }
      return id ->
          new Lock(id, owners.partition(), owners.epoch(), key, scope.attempt, keyspace.n(), false);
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
    boolean take(Message.TransactionReply reply) {
      workspace.onGranted(Objects.requireNonNull(replicas), coordinator, (Granted) reply);
      return true;
    }
  }

  private final class FetchAsk extends Ask {
    private final LockedKey locked;

    FetchAsk(LockedKey locked) {
      super(locked.key());
      this.locked = locked;
      this.coordinator = locked.coordinator();
    }

    @Override
    LongFunction<Message> question() {
      shard.metrics().transactions.fetches.inc();
      Owners owners = locked.replicas().owners();
      return id ->
          new Fetch(
              id,
              owners.partition(),
              owners.epoch(),
              key,
              scope.attempt.id(),
              workspace.wanted(locked));
    }

    @Override
    boolean take(Message.TransactionReply reply) {
      workspace.onFetched(locked, ((Fetched) reply).excerpt());
      return locked.copy().missing() == 0 || workspace.aborted() != null;
    }
  }
}
