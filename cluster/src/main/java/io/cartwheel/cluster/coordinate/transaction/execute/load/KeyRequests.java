package io.cartwheel.cluster.coordinate.transaction.execute.load;

import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.CoordinatorCall;
import io.cartwheel.cluster.coordinate.operation.Deadline;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.ReachableQuorum;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.transaction.execute.context.Abort;
import io.cartwheel.cluster.coordinate.transaction.execute.context.Turns;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.FetchedBlocks;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.Workspace;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.WorkspaceKey;
import io.cartwheel.cluster.message.BlockMessages.BlocksRead;
import io.cartwheel.cluster.message.ForwardMessages.Forwarded.Outcome;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.ReadMessages;
import io.cartwheel.cluster.message.TransactionMessages;
import io.cartwheel.cluster.message.TransactionMessages.Fetch;
import io.cartwheel.cluster.message.TransactionMessages.Fetched;
import io.cartwheel.cluster.message.TransactionMessages.Granted;
import io.cartwheel.cluster.message.TransactionMessages.GrantedAndAwaited;
import io.cartwheel.cluster.message.TransactionMessages.Lock;
import io.cartwheel.cluster.message.TransactionMessages.LockWithoutValue;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Quorum;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gets what a workspace misses in parallel: snapshots with their locks, and further parts of them.
 * It waits for other transactions' locks, and aborts the workspace if a node fails.
 */
final class KeyRequests {
  private static final int AT_ONCE = 128;

  /** A silent coordinator's heartbeats are checked so often in each replica timeout. */
  static final int CHECKS_PER_TIMEOUT = 3;

  private final LockScope scope;
  private final Workspace workspace;
  private final Runnable done;
  private final RequestShard shard;

  /** A question is made only when its turn comes, because its deadline runs from then on. */
  private final ArrayDeque<Supplier<Ask>> waiting = new ArrayDeque<>();

  private final Set<Ask> running = new LinkedHashSet<>();
  private boolean isDone;
  private boolean hasAskedPeer;

  /** Since the last pause. This node's own replies can come without a turn in between. */
  private int started;

  /**
   * @param done run when all is there, or the workspace is aborted; never before {@link #start}
   *     returns
   */
  KeyRequests(LockScope scope, Runnable done) {
    this.shard = scope.shard();
    this.scope = scope;
    this.workspace = scope.workspace();
    this.done = done;
  }

  void start() {
    workspace.takeKeysToLoad().forEach(key -> waiting.add(() -> new LockAsk(key)));
    workspace.takeKeysToFetch().forEach(key -> waiting.add(() -> fetchOf(key)));

    advance();
  }

  private Ask fetchOf(WorkspaceKey key) {
    if (!key.lacksValue()) {
      return new FetchAsk(key);
    }
    FetchedBlocks blocks = workspace.blocksToFetch(key);
    return blocks == null ? new ValueAsk(key) : new BlocksAsk(key, blocks);
  }

  /** Starts within a round trip that a {@link LockRound} counts. */
  void startBesideLocks() {
    hasAskedPeer = true;
    start();
  }

  /** Asks for more, or ends; also to be called when the workspace has been aborted. */
  void advance() {
    while (workspace.aborted() == null
        && !waiting.isEmpty()
        && running.size() < AT_ONCE
        && started < Turns.KEYS) {
      if (++started == Turns.KEYS) {
        Turns.next(shard.loop(), this::resume);
      }
      Ask next = waiting.remove().get();
      running.add(next);
      next.start();
    }
    if (!isDone && ((running.isEmpty() && waiting.isEmpty()) || workspace.aborted() != null)) {
      isDone = true;
      running.forEach(Ask::cancel);
      shard.loop().execute(done);
    }
  }

  private void resume() {
    started = 0;
    advance();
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

    boolean locksQuorum() {
      return false;
    }

    abstract void take(Message.Reply reply);

    @Override
    protected Quorum quorum() {
      return route.policy().write(0);
    }

    @Override
    protected void attempt() {
      // Locks that are of no use would only hold up the clients of other nodes.
      AttemptResult tooFew = ReachableQuorum.refusalOfLock(shard, route);
      if (tooFew != null) {
        abort(Abort.Cause.FAULT, tooFew, false);
        return;
      }
      if (!hasAskedPeer && (!target.equals(shard.self()) || locksQuorum())) {
        hasAskedPeer = true;
        shard.metrics().transactions.rounds.inc();
      }
      if (shard.health().isReachable(target)) {
        send(this::question, shard.settings().resendNanos(0, 1 + timesResent));
        watchTarget();
      } else {
        failOver();
      }
    }

    private void watchTarget() {
      if (scope.sources().mayBypassCoordinator(route)) {
        setTimer(shard.settings().replicaTimeoutNanos() / CHECKS_PER_TIMEOUT);
      }
    }

    @Override
    protected void onStillWaiting() {
      if (scope.sources().shouldBypass(target, route)) {
        workspace.abort(Abort.of(Abort.Cause.UNCONFIRMED));
        advance();
      } else {
        watchTarget();
      }
    }

    @Override
    protected boolean takeResult(NodeName from, Message.Reply reply) {
      boolean isResult =
          reply instanceof Message.TransactionReply
              || reply instanceof ReadMessages.RowRead
              || reply instanceof BlocksRead;
      if (!isResult || !from.equals(target)) {
        return false;
      }
      end();
      running.remove(this);
      take(reply);
      advance();
      return true;
    }

    @Override
    protected void onRefused(AttemptResult how) {
      if (scope.isShared()) {
        abort(Abort.Cause.UNCONFIRMED, how, false);
        return;
      }
      if (how.isBlocked()) {
        onBlocked(how);
        return;
      }
      if (how.outcome() == Outcome.LOCKED) {
        scope.onPollEnded();
      }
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

    void onBlocked(AttemptResult how) {
      if (how.outcome() == Outcome.BLOCKED_HERE
          && !locksQuorum()
          && scope.sources().isOptimistic()) {
        // An attempt that locks first can turn to the other owners.
        workspace.abort(Abort.of(Abort.Cause.UNCONFIRMED));
        advance();
      } else {
        abort(Abort.Cause.BLOCKED, how, false);
      }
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
      abort(Abort.Cause.FAULT, lastRefusal(), locksQuorum() && shard.health().isReachable(target));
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
    private final WorkspaceKey entry;
    private boolean isRouted;
    private boolean hasBypassed;

    LockAsk(WorkspaceKey entry) {
      super(entry.key());
      this.entry = entry;
    }

    @Override
    boolean locksQuorum() {
      return entry.source() == WorkspaceKey.Source.QUORUM;
    }

    /** That owner has granted nothing, so the same attempt can turn to another. */
    @Override
    void onBlocked(AttemptResult how) {
      NodeName other = scope.sources().coordinatorBesides(route.owners(), target);
      // With two blocked owners, no majority is left.
      if (how.outcome() == Outcome.BLOCKED_HERE && locksQuorum() && !hasBypassed && other != null) {
        hasBypassed = true;
        entry.reroute(route, other);
        attemptAfter(null);
      } else {
        super.onBlocked(how);
      }
    }

    @Override
    protected KeyReplicas lookUp() {
      return KeyReplicas.of(shard.ring(), key, entry.replicas().keyspace());
    }

    @Override
    protected NodeName coordinatorAfter(@Nullable NodeName last) {
      // An optimistic key keeps its route, and fails its validation if the partition has moved.
      if (locksQuorum()
          && (!isRouted || entry.replicas().owners().epoch() != route.owners().epoch())) {
        isRouted = true;
        entry.reroute(route, scope.sources().promptCoordinatorOf(route));
      }
      scope.onAsking(entry);
      return scope.sources().holderOf(entry);
    }

    @Override
    Message question(long id) {
      long epoch = route.owners().epoch();
      int copies = route.keyspace().n();
      long maxValueBytes = workspace.maxValueBytes(entry);
      if (maxValueBytes < Integer.MAX_VALUE) {
        Lock lock = new Lock(id, route.partition(), epoch, key, scope.attempt(), copies, false);
        return new LockWithoutValue(lock, locksQuorum(), (int) maxValueBytes);
      }
      return locksQuorum()
          ? new Lock(id, route.partition(), epoch, key, scope.attempt(), copies, false)
          : new TransactionMessages.Open(
              id, route.partition(), epoch, key, scope.attempt(), copies);
    }

    @Override
    void take(Message.Reply reply) {
      Granted granted;
      if (reply instanceof GrantedAndAwaited awaited) {
        entry.lock().onAwaitedAt(target, entry.coordinator(), awaited.sinceMicros());
        granted = awaited.granted();
      } else {
        granted = (Granted) reply;
      }
      if (!workspace.onGranted(entry, granted)) {
        workspace.abort(Abort.stale(key));
      }
    }
  }

  /** A question to the node from which a key was loaded. */
  private abstract class HolderAsk extends Ask {
    final WorkspaceKey locked;

    HolderAsk(WorkspaceKey locked) {
      super(locked.key());
      this.locked = locked;
    }

    @Override
    protected KeyReplicas lookUp() {
      return KeyReplicas.of(shard.ring(), key, locked.replicas().keyspace());
    }

    @Override
    protected NodeName coordinatorAfter(@Nullable NodeName last) {
      return scope.sources().holderOf(locked);
    }
  }

  private final class ValueAsk extends HolderAsk {
    ValueAsk(WorkspaceKey locked) {
      super(locked);
    }

    @Override
    Message question(long id) {
      shard.metrics().transactions.fetches.inc();
      return new ReadMessages.ReadRow(
          id, route.partition(), route.owners().epoch(), key, false, true);
    }

    @Override
    void take(Message.Reply reply) {
      workspace.onValueFetched(locked, ((ReadMessages.RowRead) reply).row());
    }
  }

  private final class BlocksAsk extends HolderAsk {
    private final FetchedBlocks blocks;
    private final FetchedBlocks.Portion portion;

    BlocksAsk(WorkspaceKey locked, FetchedBlocks blocks) {
      super(locked);
      this.blocks = blocks;
      this.portion = blocks.nextPortion();
    }

    @Override
    Message question(long id) {
      shard.metrics().transactions.fetches.inc();
      return portion.question(id, route.owners(), key);
    }

    @Override
    void take(Message.Reply reply) {
      if (!portion.take((BlocksRead) reply)) {
        workspace.abort(Abort.stale(key));
      } else if (blocks.missesBlocks()) {
        waiting.addFirst(() -> new BlocksAsk(locked, blocks));
      }
      workspace.recount(locked);
    }
  }

  private final class FetchAsk extends HolderAsk {
    FetchAsk(WorkspaceKey locked) {
      super(locked);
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
          scope.attempt().id(),
          workspace.wanted(locked));
    }

    @Override
    void take(Message.Reply reply) {
      workspace.onFetched(locked, ((Fetched) reply).excerpt());
      if (locked.copy().missing() > 0) {
        waiting.addFirst(() -> new FetchAsk(locked));
      }
    }
  }
}
