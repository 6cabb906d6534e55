package io.cartwheel.cluster.coordinate.read;

import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.coordinate.operation.FallbackRule;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.ReadMessages;
import io.cartwheel.cluster.message.TransactionMessages.Lock;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Quorum;
import io.cartwheel.cluster.shard.KeyLocks;
import io.cartwheel.cluster.shard.LocalElements;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sees to it that this node knows of a key, with all its elements, what enough replicas do. It asks
 * them for a digest; from one that knows more, it pulls the difference into its own rows. Then any
 * command can be answered from these alone.
 */
public final class CollectionReadRepair extends QuorumRead {
  private final LocalElements.Held key;

  private final @Nullable Lock locker;
  private final Consumer<CollectionReadRepair> done;

  /** Those who have answered that they know more, and have not been pulled from to the end. */
  private final List<NodeName> ahead = new ArrayList<>(0);

  /** The latest answer of each other replica that counts. */
  private final Map<NodeName, ReadMessages.ElementsChecked> answers = new LinkedHashMap<>(2);

  private int pulls;
  private int ownersHeard;
  private long latestTime;
  private boolean hasPulled;
  private boolean mayPull;
  private boolean isLocked;

  /**
   * @param locker for which each replica that is asked sets its lock; null for none
   */
  public CollectionReadRepair(
      RequestShard shard,
      LocalElements.Held key,
      Plan plan,
      @Nullable Lock locker,
      Consumer<CollectionReadRepair> done) {
    this(shard, key, KeyReplicas.of(shard.ring(), key.key()), plan, locker, done);
  }

  private CollectionReadRepair(
      RequestShard shard,
      LocalElements.Held key,
      KeyReplicas replicas,
      Plan plan,
      @Nullable Lock locker,
      Consumer<CollectionReadRepair> done) {
    super(
        shard,
        replicas.owners(),
        locker == null
            ? shard.choice().askingOrder(replicas.owners())
            : lockable(shard, replicas.owners()),
        plan,
        locker == null
            ? FallbackRule.forRead(shard, replicas)
            : FallbackRule.forLock(shard, replicas));
    this.locker = locker;
    this.key = key;
    this.done = done;
  }

  /** The nodes that the executor is going to unlock. Any other would be left to lock recovery. */
  private static List<NodeName> lockable(RequestShard shard, Owners owners) {
    List<NodeName> nodes =
        new ArrayList<>(shard.choice().askingOrder(owners).subList(0, owners.copies()));
    nodes.addAll(owners.fallbacksInUse(shard.health()::isReachable));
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

  List<ReadMessages.ElementsChecked> answers() {
    return List.copyOf(answers.values());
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

  @Override
  protected boolean ask(NodeName node) {
    if (!node.equals(shard.self())) {
      return call(node, this, this::question) != 0;
    }
    onKnown(node, isInSync());
    return true;
  }

  private boolean isInSync() {
    return shard.freshness().isCurrent(owners.partition());
  }

  private Message question(long id) {
    return locker == null
        ? new ReadMessages.CheckElements(id, owners.partition(), owners.epoch(), key.key())
        : new Lock(
            id,
            owners.partition(),
            owners.epoch(),
            key.key(),
            locker.attempt(),
            locker.copies(),
            true);
  }

  private void onKnown(NodeName node, boolean isCurrent) {
    ownersHeard += tracker.isOwner(node) && !tracker.hasAnswered(node) ? 1 : 0;
    ahead.removeIf(node::equals);
    tracker.onAnswered(node, isCurrent);
  }

  @Override
  protected boolean takeAnswer(NodeName from, Message.Reply reply) {
    // Also after a refusal: an owner that does not know yet that it is one may hold what nobody
    // else does.
    ahead.add(from);
    if (!(reply instanceof ReadMessages.ElementsChecked checked)) {
      return false;
    }
    shard.reports().onTold(owners.partition(), from, checked.current());
    pulls++;
    latestTime = Math.max(latestTime, checked.head().latestTime());
    compare(from, checked, locker == null && shard.ring().keyspaces().isStrict(key.key()));
    return true;
  }

  /** A transaction holds its other locks until it is told. */
  @Override
  protected long blockedPauseMillis() {
    return locker == null ? super.blockedPauseMillis() : 0;
  }

  @Override
  protected boolean isFetching() {
    return pulls > 0;
  }

  @Override
  protected boolean isComplete() {
    return pulls == 0;
  }

  @Override
  protected void onTimer() {
    if (hasLockEnded()) {
      // Replicas refuse an attempt that has ended. They would count as busy and be asked again and
      // again, which holds up whoever waits for this shard's requests to end.
      finish(End.TOO_FEW);
    } else {
      super.onTimer();
    }
  }

  private boolean hasLockEnded() {
    if (locker == null) {
      return false;
    }
    KeyLocks.Lock own = shard.locks().get(key.key());
    return own == null || !own.holder().id().equals(locker.attempt().id());
  }

  @Override
  protected boolean isWorthWaiting() {
    return (isInSync() || !hasPulled) && super.isWorthWaiting();
  }

  /** A node that lacks much of the key leaves it to the other owners. One in sync lacks little. */
  private boolean isFarBehind(NodeName peer) {
    return key.pullingNanos(peer) > shard.settings().attemptTimeoutNanos()
        && !(isInSync() && shard.time().isBusy(peer));
  }

  /**
   * @param awaitsLock whether the holder of this node's lock may be about to bring what the peer
   *     has
   */
  private void compare(NodeName from, ReadMessages.ElementsChecked checked, boolean awaitsLock) {
    if (isEnded()) {
      return;
    }
    boolean isKnown;
    try {
      isKnown = key.knows(from, checked);
    } catch (CacheMiss missing) {
      key.whenResident(() -> compare(from, checked, awaitsLock));
      return;
    }
    if (!isKnown && awaitsLock && shard.locks().get(key.key()) != null) {
      Runnable again = () -> compare(from, checked, false);
      shard.awaitUnlock(key.key(), again, again);
    } else if (!isKnown && !mayPull) {
      finish(End.TOO_FEW);
    } else if (isKnown || isFarBehind(from)) {
      onCompared(from, checked, isKnown);
    } else {
      hasPulled = true;
      key.pull(from, hasAll -> onCompared(from, checked, hasAll));
    }
  }

  private void onCompared(NodeName from, ReadMessages.ElementsChecked checked, boolean isKnown) {
    if (isEnded()) {
      return;
    }
    pulls--;
    if (isKnown) {
      answers.put(from, checked);
      onKnown(from, checked.current());
    } else {
      onFailed(from);
    }
    step();
  }

  @Override
  protected void onEnded(End end) {
    isLocked = end == End.LOCKED;
    done.accept(this);
  }
}
