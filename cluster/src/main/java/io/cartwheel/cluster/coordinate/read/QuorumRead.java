package io.cartwheel.cluster.coordinate.read;

import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.Deadline;
import io.cartwheel.cluster.coordinate.operation.FallbackRule;
import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.environment.Backoff;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Quorum;
import io.cartwheel.cluster.shard.Calls;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Asks the replicas of a partition until a quorum has answered: for a row, for the digest of a
 * collection, or for a page of a scan. A replica that fails, or is silent for too long, is replaced
 * by the next candidate that the {@link FallbackRule} admits, and asked again when none is left.
 */
public abstract class QuorumRead extends Operation implements Calls.TimedAnswer {
  /** In a busy cluster, the wait before replicas are asked again grows by up to this factor. */
  private static final int MAX_BACKOFF = 16;

  /** How it ended. */
  public enum End {
    /** Enough have answered. */
    ENOUGH,
    /** Too few answered in time. */
    TOO_FEW,
    /** The partition's entry or the keyspaces have changed since the replicas were asked. */
    MOVED,
    /** A transaction has locked the key at one of them. */
    LOCKED
  }

  /**
   * @param quorum of the replicas to be heard
   * @param essential without these the request fails or moves to another coordinator, so busy
   *     replicas are awaited for them past the deadline; null if any answers will do
   * @param awaitsReturns whether to wait until the deadline for lost replicas; if not, it ends as
   *     soon as nobody is left to ask
   */
  public record Plan(
      Quorum quorum, @Nullable Quorum essential, boolean awaitsReturns, Deadline deadline) {
    /** For a read whose failure is an error for a client. */
    public static Plan forClient(Quorum quorum, Deadline deadline) {
      return new Plan(quorum, quorum, true, deadline);
    }
  }

  protected final Owners owners;
  protected final Plan plan;
  protected final ReadTracker tracker;
  private final @Nullable FallbackRule rule;
  private int timesAskedAgain;

  /** A bit for each owner that has refused, by its place. */
  private int refusals;

  /** The same for owners that will not grant the lock, as one without a vote. */
  private int abstentions;

  private boolean hasMetBlockedLock;
  private boolean isBlocked;

  /** For a read that asks only owners, in the order given. */
  protected QuorumRead(RequestShard shard, Owners owners, List<NodeName> candidates, Plan plan) {
    this(shard, owners, candidates, plan, null);
  }

  /**
   * @param candidates in the order in which to ask them: the owners, then perhaps fallbacks
   * @param rule applies unless the plan says that any answers will do
   */
  protected QuorumRead(
      RequestShard shard,
      Owners owners,
      List<NodeName> candidates,
      Plan plan,
      @Nullable FallbackRule rule) {
    super(shard);
    this.rule = plan.essential == null ? null : rule;
    this.owners = owners;
    this.plan = plan;
    this.tracker =
        new ReadTracker(
            rule != null && rule.isStrict() ? candidates.subList(0, owners.copies()) : candidates,
            owners.copies(),
            plan.quorum,
            node -> shard.reports().isCurrent(owners.partition(), node),
            this.rule);
  }

  /** Sends a replica the question; returns false if it has certainly not left. */
  protected abstract boolean ask(NodeName node);

  /** Returns false if the reply is a refusal. After an answer, it calls {@link #step}. */
  protected abstract boolean takeAnswer(NodeName from, Message.Reply reply);

  protected abstract void onEnded(End end);

  /** Whether data is being fetched from a replica that has answered. The read goes on meanwhile. */
  protected boolean isFetching() {
    return false;
  }

  /** Whether the answers so far lack nothing that would have to be fetched. */
  protected boolean isComplete() {
    return true;
  }

  /**
   * Begins to fetch what they lack, or withdraws those that are no use, and calls {@link #step}.
   */
  protected void fetchMissing() {}

  /** Begins, or goes on: asks whoever must be asked now, and ends if enough have answered. */
  public final void step() {

    for (NodeName node = next(); node != null; node = next()) {
      tracker.onAsked(node, shard.time().nanos());
      if (!ask(node)) {
        onOverloaded(node);
      }
    }
    if (isEnded()) {
      return;
    }
    boolean isEnough = tracker.isEnough(reachable());
    if (isEnough && isComplete()) {
      finish(End.ENOUGH);
    } else if (isEnough && !isFetching()) {
      fetchMissing();
    } else if (hasMetBlockedLock && !mayOwnersSuffice()) {
      finishBlocked();
    } else if (plan.awaitsReturns
        && rule != null
        && rule.refusalOfMinority(owners, plan.quorum) != null) {
      finish(End.TOO_FEW);
    } else if (plan.awaitsReturns
        || isFetching()
        || tracker.mayYetAnswer(reachable())
        || tracker.isAnySilent()
        || (shard.isConnecting() && tracker.holdsFallbacks())) {
      long waitedNanos = tracker.longestWaitNanos(shard.time().nanos());
      setTimer(Math.min(silenceNanos() - waitedNanos, plan.deadline.leftNanos()));
      if (timesAskedAgain > 0 && rule != null) {
        // No event tells that an owner has failed, so the back-off must not delay finding out.
        setTimer(shard.settings().replicaTimeoutNanos());
      }
    } else {
      finish(End.TOO_FEW);
    }
  }

  private @Nullable NodeName next() {
    return isEnded() ? null : tracker.next(reachable());
  }

  /**
   * How long a replica may be silent before the next candidate is asked as well. A read-check may
   * have only one replica timeout, and takes half of it, so that one silent replica does not hide
   * what another knows.
   */
  protected final long silenceNanos() {
    long nanos = shard.settings().replicaTimeoutNanos() / (plan.awaitsReturns ? 1 : 2);
    return Backoff.doubled(
        nanos, timesAskedAgain, nanos * (plan.deadline.isExtended() ? MAX_BACKOFF : 2));
  }

  @Override
  public final void onReply(NodeName from, Message.Reply reply) {
    if (takeAnswer(from, reply)) {
      return;
    }
    if (reply instanceof Message.Locked) {
      // No other replica may answer in its place: it may be the only one that knows of the lock.
      finish(End.LOCKED);
    } else if (reply instanceof Message.Blocked) {
      onBlocked(from, AttemptResult.of(reply));
      step();
    } else if (shard.ring().epochOf(owners.partition()) != owners.epoch()) {
      finish(End.MOVED);
    } else if (reply instanceof Message.NotServing && isLearning(from)) {
      shard.loop().schedule(RequestShard.LEARNING_MILLIS, () -> askAgain(from));
    } else {
      if (AttemptResult.of(reply).equals(AttemptResult.NOT_SERVING)) {
        abstentions |= bitOf(from);
      }
      onOverloaded(from);
      step();
    }
  }

  /**
   * Whether an owner is only behind on the partition's entry, which it has asked for. To go on
   * without it could miss what it holds, or bring in a second coordinator while both are healthy.
   */
  private boolean isLearning(NodeName node) {
    return tracker.isOwner(node) && tracker.isAwaited(node) && shard.health().isReachable(node);
  }

  private void askAgain(NodeName owner) {
    if (!isEnded() && isLearning(owner) && !ask(owner)) {
      onOverloaded(owner);
      step();
    }
  }

  /** A replica has refused, or its send queue is full. If it is only busy, it is not given up. */
  private void onOverloaded(NodeName node) {
    onRefused(node);
    if (plan.essential != null && !tracker.hasAnswered(node) && shard.time().isBusy(node)) {
      tracker.onBusy(node);
    }
  }

  private void onRefused(NodeName node) {
    refusals |= bitOf(node);
    onFailed(node);
  }

  private int bitOf(NodeName node) {
    int place = owners.committed().indexOf(node);
    return place < 0 ? 0 : 1 << place;
  }

  /** An owner whose lock is blocked counts as down: the other two are a majority without it. */
  final void onBlocked(NodeName owner, AttemptResult how) {
    hasMetBlockedLock = true;
    if (how.equals(AttemptResult.BLOCKED_HERE)) {
      onRefused(owner);
    } else {
      finishBlocked();
    }
  }

  private boolean mayOwnersSuffice() {
    List<NodeName> all = owners.committed();
    Quorum needed = plan.essential != null ? plan.essential : plan.quorum;
    return needed.isMetBy(
        all,
        i ->
            tracker.hasAnswered(all.get(i))
                || ((refusals & 1 << i) == 0 && reachable().test(all.get(i))));
  }

  private void finishBlocked() {
    isBlocked = true;
    end();
    shard.loop().schedule(blockedPauseMillis(), () -> onEnded(End.LOCKED));
  }

  /** Callers repeat a locked read at once, so it waits here for as long as at any other lock. */
  protected long blockedPauseMillis() {
    return shard.settings().lockPollMillis();
  }

  /** Whether it has ended as {@link End#LOCKED} because blocked locks leave no quorum. */
  public final boolean isBlocked() {
    return isBlocked;
  }

  protected void onFailed(NodeName node) {
    if (!tracker.hasAnswered(node)) {
      tracker.onFailed(node);
    }
  }

  @Override
  public final void onDisconnected(long id, NodeName peer) {
    closeCall(id);
    onFailed(peer);
    step();
  }

  @Override
  protected final void onReachable(NodeName peer) {
    tracker.onReachable(peer);
    step();
  }

  @Override
  protected void onTimer() {
    if (plan.awaitsReturns && delaysLeases()) {
      finish(End.MOVED);
      return;
    }
    long now = shard.time().nanos();
    tracker.onTimeout(now - silenceNanos());
    if (plan.awaitsReturns && rule != null) {
      rule.extend(plan.deadline, owners, plan.quorum);
    }
    if (plan.deadline.leftNanos() <= 0) {
      if (tracker.hasMet(plan.quorum) && isComplete()) {
        finish(End.ENOUGH);
        return;
      }
      if (!isWorthWaiting() || plan.deadline.hasPassed(plan.quorum.size(), false)) {
        finish(End.TOO_FEW);
        return;
      }
    }
    if (!isFetching() && !tracker.mayYetAnswer(reachable()) && !tracker.isEnough(reachable())) {
      tracker.askAgain();
      timesAskedAgain++;
    }
    step();
  }

  /**
   * Whether to go on past the deadline, if the cluster is healthy. Not for an owner that abstains:
   * it may get its vote only when the locks at the other owners have ended.
   */
  protected boolean isWorthWaiting() {
    Quorum essential = plan.essential;
    if (plan.awaitsReturns || essential == null) {
      return plan.awaitsReturns;
    }
    List<NodeName> all = owners.committed();
    return !(tracker.hasMet(essential) && isComplete())
        && essential.isMetBy(
            all, i -> (abstentions & 1 << i) == 0 && shard.time().isBusy(all.get(i)));
  }

  /** Whether the quorum cannot be met without an owner that abstains. */
  protected final boolean needsAbstainer() {
    List<NodeName> all = owners.committed();
    return !plan.quorum.isMetBy(
        all, i -> (abstentions & 1 << i) == 0 || tracker.hasAnswered(all.get(i)));
  }

  protected final void finish(End end) {
    if (!isEnded()) {
      end();
      onEnded(end);
    }
  }

  /** How many replicas must answer. */
  public final int needed() {
    return plan.quorum.size();
  }

  /** How many replicas have answered. */
  public final int answered() {
    return tracker.answered();
  }

  public final boolean hasHeardAllOwners() {
    return tracker.haveOwnersAnswered();
  }
}
