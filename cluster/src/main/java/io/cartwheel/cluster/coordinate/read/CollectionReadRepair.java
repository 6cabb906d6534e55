package io.cartwheel.cluster.coordinate.read;

import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.TransactionMessages.Lock;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Quorum;
import io.cartwheel.cluster.shard.Calls;
import io.cartwheel.cluster.shard.LocalElements;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sees to it that this node knows of a key, with all its elements, what enough replicas do. It asks
 * them as {@link QuorumRead} does, but for a digest; from one that knows more, it pulls the
 * difference into its own rows. Then any command can be answered from these alone.
 */
public final class CollectionReadRepair extends Operation implements Calls.TimedAnswer {
  private final LocalElements.Held key;
  private final Owners owners;
  private final ReadTracker tracker;
  private final long deadlineNanos;
  private final @Nullable Lock locker;
  private final Consumer<CollectionReadRepair> done;

  /** Those who have answered that they know more, and have not been pulled from to the end. */
  private final List<NodeName> ahead = new ArrayList<>(0);

  private int pulls;
  private int ownersHeard;
  private long latestTime;
  private boolean hasPulled;
  private boolean mayPull;
  private boolean isLocked;

  /**
   * @param quorum of the replicas to be heard, this one included
   * @param deadlineNanos it ends then, with those that have been
   * @param locker for which each replica that is asked sets its lock; null for none
   */
  public CollectionReadRepair(
      RequestShard shard,
      LocalElements.Held key,
      Quorum quorum,
      long deadlineNanos,
      @Nullable Lock locker,
      Consumer<CollectionReadRepair> done) {
    super(shard);
    this.locker = locker;
    this.key = key;
    this.owners = shard.ring().ownersOf(key.key());
    this.deadlineNanos = deadlineNanos;
    this.done = done;
    this.tracker =
        new ReadTracker(
            locker == null ? owners.selfFirst() : lockable(),
            owners.copies(),
            quorum,
            node -> shard.reports().isCurrent(owners.partition(), node));
  }

  /**
   * A fallback is locked only in place of an owner that is down. In place of one that is merely
   * slow, it would leave a quorum of owners that know nothing of the lock.
   */
  private List<NodeName> lockable() {
    List<NodeName> nodes = new ArrayList<>(owners.selfFirst().subList(0, owners.copies()));
    nodes.addAll(owners.fallbacksInUse(reachable()));
    return nodes;
  }

  /** Whether another transaction holds the key at a replica. */
  public boolean isLocked() {
    return isLocked;
  }

  /** How many replicas count. */
  public int heard() {
    return counts() ? tracker.answered() : 0;
  }

  /** Whether those that count meet a quorum. */
  public boolean hasMet(Quorum quorum) {
    return counts() && tracker.hasMet(quorum);
  }

  /**
   * If an owner is known to be ahead, only a quorum of owners counts: else that one had better
   * answer.
   */
  private boolean counts() {
    boolean areOwnersEnough = tracker.haveOwnersMet(tracker.quorum());
    return mayPull
        ? areOwnersEnough || ahead.stream().noneMatch(tracker::isOwner)
        : areOwnersEnough && ahead.isEmpty();
  }

  /** Whether all owners have answered. */
  public boolean hasHeardAllOwners() {
    return tracker.haveOwnersAnswered();
  }

  /** Whether any replica knew something else. */
  public boolean hasPulled() {
    return hasPulled;
  }

  /** The hybrid time of the latest write of the key that another replica has told of; or 0. */
  public long latestTime() {
    return latestTime;
  }

  /** Whether only fallbacks have been heard. */
  public boolean isWithoutOwners() {
    return ownersHeard == 0;
  }

  /**
   * @param withPulls if not, it ends with nobody heard as soon as a replica holds anything else
   */
  public void start(boolean withPulls) {
    mayPull = withPulls;
    step();
  }

  private void step() {
    tracker.holdFallbacks(shard.isConnecting());
    for (NodeName node = tracker.next(reachable());
        node != null;
        node = tracker.next(reachable())) {
      tracker.onAsked(node, shard.time().nanos());
      if (node.equals(shard.self())) {
        onKnown(node, shard.freshness().isCurrent(owners.partition()));
      } else if (call(node, this, this::question) == 0) {
        tracker.onFailed(node);
      }
    }
    if (pulls == 0
        && (tracker.isEnough(reachable())
            || (!tracker.mayYetAnswer(reachable()) && !tracker.isAnySilent()))) {
      finish();
    } else {
      setTimer(Math.min(silenceNanos(), deadlineNanos - shard.time().nanos()));
    }
  }

  private Message question(long id) {
    return locker == null
        ? new Message.CheckElements(id, owners.partition(), owners.epoch(), key.key())
        : new Lock(
            id,
            owners.partition(),
            owners.epoch(),
            key.key(),
            locker.attempt(),
            locker.copies(),
            true);
  }

  private long silenceNanos() {
    return shard.settings().replicaTimeoutNanos() / 2;
  }

  private void onKnown(NodeName node, boolean isCurrent) {
    ownersHeard += tracker.isOwner(node) && !tracker.hasAnswered(node) ? 1 : 0;
    ahead.removeIf(node::equals);
    tracker.onAnswered(node, isCurrent);
  }

  @Override
  public void onReply(NodeName from, Message.Reply reply) {
    if (reply instanceof Message.ElementsChecked checked) {
      shard.reports().onTold(owners.partition(), from, checked.current());
      ahead.add(from);
      pulls++;
      latestTime = Math.max(latestTime, checked.head().latestTime());
      compare(from, checked);
      return;
    }
    if (reply instanceof Message.Locked) {
      isLocked = true;
      finish();
      return;
    }
    if (reply instanceof Message.StaleEpoch stale) {
      shard.ring().learn(stale.partition(), stale.entry());
    }
    // An owner that does not know yet that it is one may hold what nobody else does.
    ahead.add(from);
    if (reply instanceof Message.NotServing && mayLearn(from)) {
      shard.loop().schedule(RequestShard.LEARNING_MILLIS, () -> askAgain(from));
      return;
    }
    tracker.onFailed(from);
    step();
  }

  /**
   * Whether an owner is only behind on the partition's entry, which it has asked for. To give up on
   * it could fail this coordinator, and bring in a second one while both are healthy.
   */
  private boolean mayLearn(NodeName node) {
    return tracker.isOwner(node) && tracker.isAwaited(node) && shard.ring().isReachable(node);
  }

  private void askAgain(NodeName owner) {
    if (!isEnded() && mayLearn(owner) && call(owner, this, this::question) == 0) {
      tracker.onFailed(owner);
      step();
    }
  }

  private void compare(NodeName from, Message.ElementsChecked checked) {
    if (isEnded()) {
      return;
    }
    boolean isKnown;
    try {
      isKnown = key.knows(from, checked);
    } catch (CacheMiss missing) {
      key.whenResident(() -> compare(from, checked));
      return;
    }
    if (!isKnown && !mayPull) {
      finish();
    } else if (isKnown
        || key.pullingNanos(from) > shard.settings().attemptTimeoutMillis() * NANOS_PER_MILLI) {
      onCompared(from, checked, isKnown);
    } else {
      hasPulled = true;
      key.pull(from, hasAll -> onCompared(from, checked, hasAll));
    }
  }

  private void onCompared(NodeName from, Message.ElementsChecked checked, boolean isKnown) {
    if (isEnded()) {
      return;
    }
    pulls--;
    if (isKnown) {
      onKnown(from, checked.current());
    } else {
      tracker.onFailed(from);
    }
    step();
  }

  @Override
  public void onDisconnected(long id, NodeName peer) {
    closeCall(id);
    tracker.onFailed(peer);
    step();
  }

  @Override
  protected void onReachable(NodeName peer) {
    tracker.onReachable(peer);
    step();
  }

  @Override
  protected void onTimer() {
    long now = shard.time().nanos();
    if (now >= deadlineNanos) {
      finish();
    } else {
      tracker.onTimeout(now - silenceNanos());
      step();
    }
  }

  private void finish() {
    end();
    done.accept(this);
  }
}
