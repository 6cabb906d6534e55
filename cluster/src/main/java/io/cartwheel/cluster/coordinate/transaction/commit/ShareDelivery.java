package io.cartwheel.cluster.coordinate.transaction.commit;

import io.cartwheel.cluster.coordinate.operation.CoordinatorSettings;
import io.cartwheel.cluster.coordinate.operation.Deadline;
import io.cartwheel.cluster.coordinate.operation.FallbackRule;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.write.replicate.QuorumWrite;
import io.cartwheel.cluster.message.BulkMessages;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.TransactionMessages.Apply;
import io.cartwheel.cluster.message.TransactionMessages.Verdict;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Quorum;
import io.cartwheel.cluster.version.RequestId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Brings one share of a {@code RecordDelivery} to its owners, or to the nodes that stand in for
 * them. Each gets the slices in order. On the shard's loop only.
 */
@NullMarked
final class ShareDelivery extends QuorumWrite {
  /**
   * An owner is replaced after so many request timeouts without progress, or later if it is busy.
   */
  private static final int PATIENCE = 2;

  /** The delivery of the whole record. The shares' calls and timers end with it. */
  interface Host extends ApplyOutbox.Caller {
    RequestId attemptId();

    /** Sends a slice with those of other shares, unless a witness merges it from its record. */
    void deliver(NodeName to, BulkMessages.Part part, ApplyOutbox.@Nullable Waiter waiter);

    void onReplied(long call);

    void wakeAt(long nanos);

    /** A share has met its write quorum, with so many owners among the nodes that have the rows. */
    void onShareQuorum(int owners);

    void onPatchLost();

    /** A share has no slice on its way any more. */
    void onShareEnded(ShareDelivery share);

    /** Begins the shares that have room now, and sends what has been collected. */
    void advance();
  }

  private final Host delivery;
  private final CommitRecord.Share share;
  private final long sliceBytes;
  private final long mergeBytes;
  private final Deadline deadline;

  /** By owner, while its rows are on their way. */
  private final Map<NodeName, Leg> legs = new LinkedHashMap<>(4);

  private final List<NodeName> failed = new ArrayList<>(0);

  /** The owners that are not waited for, because they have refused the rows or taken too long. */
  private final List<NodeName> givenUp = new ArrayList<>(0);

  private @Nullable FallbackRule rule;

  /** Those by which the rule was made. A delivery can outlast a step of their change. */
  private @Nullable Keyspaces ruledKeyspaces;

  private boolean hasQuorum;

  ShareDelivery(RequestShard shard, Host delivery, CommitRecord.Share share) {
    super(shard, shard.ring().owners(share.partition(), share.copies()), share.copies());
    this.delivery = delivery;
    this.share = share;
    this.sliceBytes = share.largestSliceBytes();
    this.mergeBytes = share.largestMergeBytes();
    this.deadline =
        shard
            .time()
            .deadlineIn(
                PATIENCE
                    * shard.settings().requestTimeoutMillis(mergeBytes)
                    * CoordinatorSettings.NANOS_PER_MILLI);
  }

  int partition() {
    return share.partition();
  }

  long mergeBytes() {
    return mergeBytes;
  }

  boolean hasQuorum() {
    return hasQuorum;
  }

  @Override
  protected void start() {
    legs.clear();
    failed.clear();
    givenUp.clear();
    super.start();
  }

  @Override
  protected void send(NodeName to, NodeName owner) {
    begin(new Leg(owner, to, 0));
  }

  private void begin(Leg leg) {
    legs.put(leg.owner, leg);
    deadline.restart();
    restartBackoff();
    leg.sendFirst();
  }

  @Override
  protected void sendAgain(NodeName node) {
    legs.values().stream().filter(leg -> leg.target.equals(node)).forEach(Leg::send);
  }

  @Override
  protected void keepHint(NodeName owner) {
    owners.committed().stream()
        .filter(other -> !failed.contains(other) && mayTake(other))
        .findFirst()
        .ifPresent(keeper -> send(keeper, owner));
  }

  @Override
  protected void onSilence() {
    // To give up on busy owners would leave a committed transaction in doubt.
    boolean areLate = hasQuorum ? deadline.leftNanos() <= 0 : deadline.hasPassed();
    for (Leg leg : List.copyOf(legs.values())) {
      if (areLate || !mayTake(leg.target)) {
        onFailed(leg);
      } else {
        leg.send();
      }
    }
    if (!hasQuorum) {
      retryOwners();
    }
  }

  /**
   * An owner that was replaced while it stalled gets the rows after all, also ahead of a stand-in
   * that refuses them: full hints can stay full for hours.
   */
  private void retryOwners() {
    for (NodeName owner : owners.committed()) {
      Leg leg = legs.get(owner);
      if (isMissing(owner) && mayTake(owner) && (leg == null || leg.isRefusedByStandIn)) {
        send(owner, owner);
      }
    }
  }

  private boolean isMissing(NodeName owner) {
    return lacksRows(owner) && !givenUp.contains(owner);
  }

  /** Until W owners have the rows, a quorum of owners could miss them once the locks have ended. */
  private boolean isAwaitingOwners() {
    return !rule().countsFallbacks(owners.committed(), owner -> !isMissing(owner))
        && !shard.hasLostAllMembers();
  }

  private FallbackRule rule() {
    Keyspaces keyspaces = shard.ring().keyspaces();
    if (rule == null || keyspaces != ruledKeyspaces) {
      ruledKeyspaces = keyspaces;
      rule =
          new FallbackRule(
              shard, share.consistency(keyspaces), share.hasStrictKey(keyspaces), true);
    }
    return rule;
  }

  private void onFailed(Leg leg) {
    legs.remove(leg.owner);
    failed.add(leg.target);
    if (leg.target.equals(leg.owner) && rule().responds(leg.owner)) {
      givenUp.add(leg.owner);
    }
    replace(leg.owner);
  }

  @Override
  protected void wakeAt(long nanos) {
    delivery.wakeAt(nanos);
  }

  @Override
  protected long sizeBytes() {
    return sliceBytes;
  }

  /**
   * A fallback's hints can stay full for days, and the attempt keeps its memory and its record
   * until the delivery ends. So a fallback that refuses is asked again only while the quorum
   * depends on it. The last resort is a hint at an owner, and after that anti-entropy.
   */
  private void passOverRefusingFallbacks() {
    for (NodeName owner : owners.committed()) {
      Leg leg = legs.get(owner);
      if (leg != null && leg.isRefusedByFallback() && (hasQuorum || hasSpareFallback())) {
        onFailed(leg);
      }
    }
  }

  /** The same for a stalled engine, which confirms nothing until its stall ends. */
  private void passOverStalledNodes() {
    for (NodeName owner : owners.committed()) {
      Leg leg = legs.get(owner);
      if (hasQuorum && leg != null && shard.health().isStalled(leg.target)) {
        onFailed(leg);
      }
    }
  }

  void onProgress() {
    Quorum w = share.quorum(shard.ring().keyspaces(), owners);
    if (!hasQuorum
        && storedOwners() < w.size()
        && (meets(w) || legs.isEmpty())
        && isAwaitingOwners()) {
      return;
    }
    if (!hasQuorum
        && meets(w)
        && (storedOwners() >= w.size() || rule().commitsAtFallbacks(owners, this::lacksRows))) {
      hasQuorum = true;
      delivery.onShareQuorum(storedOwners());
    }
    passOverRefusingFallbacks();
    passOverStalledNodes();
    if (legs.isEmpty()) {
      delivery.onShareEnded(this);
    }
  }

  /** One slice on its way to an owner, or to a node that keeps it for that owner. */
  private final class Leg implements ApplyOutbox.Waiter {
    private final NodeName owner;
    private final NodeName target;
    private final int index;
    private boolean isRefusedByStandIn;

    Leg(NodeName owner, NodeName target, int index) {
      this.owner = owner;
      this.target = target;
      this.index = index;
    }

    boolean isRefusedByFallback() {
      return isRefusedByStandIn && !owners.include(target);
    }

    void sendFirst() {
      if (target.equals(owner)) {
        delivery.deliver(
            target,
            new BulkMessages.Part(owners.partition(), owners.epoch(), share.slices().get(index)),
            this);
      } else {
        send();
      }
    }

    @Override
    public void sendAlone() {
      if (legs.get(owner) == this) {
        send();
      }
    }

    void send() {
      if (delivery.call(target, this, this::message) == 0) {
        sendAgainIn(target, shard.settings().retryPauseNanos());
      }
    }

    private Message message(long id) {
      return new Apply(
          id,
          owners.partition(),
          owners.epoch(),
          delivery.attemptId(),
          share.slices().get(index),
          shard.hybrid().now(),
          target.equals(owner) ? null : owner);
    }

    @Override
    public void onReply(NodeName from, Message.Reply reply) {
      delivery.onReplied(reply.id());
      if (legs.get(owner) != this) {
        return;
      }
      if (reply instanceof Verdict stored) {
        onVerdict(stored.yes());
      } else if (reply instanceof MergeMessages.PatchRefused) {
        delivery.onPatchLost();
        onVerdict(true);
      } else if (!followMove(from, reply)) {
        isRefusedByStandIn = !target.equals(owner);
        sendAgainIn(from, shard.settings().retryPauseNanos());
      }
      onProgress();
      delivery.advance();
    }

    private void onVerdict(boolean isStored) {
      if (!isStored) {
        onFailed(this);
      } else if (index + 1 < share.slices().size()) {
        begin(new Leg(owner, target, index + 1));
      } else {
        legs.remove(owner);
        if (target.equals(owner) || (!owners.include(target) && !rule().isStrict())) {
          onStored(target);
        }
      }
    }

    @Override
    public void onDisconnected(long id, NodeName peer) {
      onReply(peer, new Verdict(id, false));
    }
  }
}
