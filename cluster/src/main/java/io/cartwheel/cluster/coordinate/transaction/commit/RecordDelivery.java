package io.cartwheel.cluster.coordinate.transaction.commit;

import io.cartwheel.cluster.coordinate.operation.Deadline;
import io.cartwheel.cluster.coordinate.operation.FallbackRule;
import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.write.replicate.QuorumWrite;
import io.cartwheel.cluster.message.BulkMessages;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.TransactionMessages.Apply;
import io.cartwheel.cluster.message.TransactionMessages.Verdict;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Quorum;
import io.cartwheel.cluster.threshold.ClusterThreshold;
import io.cartwheel.cluster.threshold.Threshold;
import io.cartwheel.cluster.version.RequestId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Brings the rows of a committed record to their owners, which ends its locks. Each owner gets the
 * slices of a share in order.
 */
public final class RecordDelivery extends Operation {
  /**
   * An owner is replaced after so many request timeouts without progress, or later if it is busy.
   */
  private static final int PATIENCE = 2;

  /** Is told how far it has come. */
  public interface Listener {
    /**
     * The write quorum of every share has the rows.
     *
     * @param owners how many owners have stored them themselves, at the least
     */
    default void onQuorum(int owners) {}

    /**
     * Some shares have their quorums, and the others are late or have failed.
     *
     * @param isAwaited whether a partition is among the others
     * @param owners as for {@link #onQuorum}
     */
    default void onLate(IntPredicate isAwaited, int owners) {}

    /**
     * @param isDelivered whether the record may be deleted: the quorums were met, and all other
     *     owners have the rows too or have been replaced
     */
    void onEnded(boolean isDelivered);
  }

  private final RequestId attemptId;
  private final Listener listener;
  private final ArrayDeque<CommitRecord.Share> waiting = new ArrayDeque<>();
  private final Set<ShareDelivery> running = new LinkedHashSet<>();
  private final ApplyOutbox outbox;
  private final WitnessMerges merges;
  private long runningBytes;
  private int belowQuorum;

  /** The partitions of the shares that have missed their quorums for good. */
  private final BitSet failedPartitions = new BitSet(0);

  private boolean isPatchLost;
  private int fewestOwners = Integer.MAX_VALUE;

  public RecordDelivery(
      RequestShard shard, RequestId attemptId, CommitRecord record, Listener listener) {
    this(shard, attemptId, record, new WitnessMerges(shard), listener);
  }

  /**
   * @param merges the shares that witnesses merge from their own copies of the record
   */
  public RecordDelivery(
      RequestShard shard,
      RequestId attemptId,
      CommitRecord record,
      WitnessMerges merges,
      Listener listener) {
    super(shard);
    this.merges = merges;
    this.attemptId = attemptId;
    this.listener = listener;
    this.outbox = new ApplyOutbox(shard, attemptId, this::call);
    waiting.addAll(record.shares());
    belowQuorum = record.sharesWithRows();
  }

  /** Ends the locks of an attempt that has no rows. A lock that this misses is left to recovery. */
  public static void unlock(RequestShard shard, RequestId attemptId, CommitRecord record) {
    ApplyOutbox outbox =
        new ApplyOutbox(
            shard, attemptId, (to, answer, message) -> shard.calls().ask(to, message, answer));
    record
        .shares()
        .forEach(share -> unlock(shard, share, (to, part) -> outbox.add(to, part, null)));
    outbox.flush();
  }

  private static void unlock(
      RequestShard shard, CommitRecord.Share share, BiConsumer<NodeName, BulkMessages.Part> send) {
    Owners owners = shard.ring().owners(share.partition(), share.copies());
    BulkMessages.Part part =
        new BulkMessages.Part(share.partition(), owners.epoch(), share.slices().get(0));
    Consumer<NodeName> tell = to -> send.accept(to, part);
    owners.committed().forEach(tell);
    owners.fallbacksInUse(shard.health()::isReachable).forEach(tell);
  }

  public void start() {
    advance();
  }

  private void deliver(NodeName to, BulkMessages.Part part, ApplyOutbox.@Nullable Waiter waiter) {
    if (!merges.tryAwait(to, part, waiter)) {
      outbox.add(to, part, waiter);
    }
  }

  private void advance() {
    Threshold window = shard.thresholds().get(ClusterThreshold.DELIVERY_BYTES);
    while (!waiting.isEmpty() && !window.isReachedBy(runningBytes)) {
      CommitRecord.Share share = waiting.remove();
      if (share.hasRows()) {
        ShareDelivery delivery = new ShareDelivery(share);
        running.add(delivery);
        runningBytes += delivery.mergeBytes;
        delivery.start();
        delivery.onProgress();
      } else {
        unlock(shard, share, (to, part) -> deliver(to, part, null));
      }
    }
    outbox.flush();
    if (running.isEmpty() && !isEnded()) {
      end();
      reportLateShares();
      listener.onEnded(belowQuorum == 0 && !isPatchLost);
    }
  }

  /**
   * After the end: whether all has been delivered but a patch whose base no owner holds any more.
   * Another delivery would not help, and no client may be told that its write is stored.
   */
  boolean hasLostOnlyPatch() {
    return belowQuorum == 0 && isPatchLost;
  }

  @Override
  protected void onTimer() {
    long now = shard.time().nanos();
    for (ShareDelivery share : List.copyOf(running)) {
      share.onTime(now);
      share.onProgress();
    }
    reportLateShares();
    advance();
  }

  private void reportLateShares() {
    if (belowQuorum == 0 || fewestOwners == Integer.MAX_VALUE || isPatchLost) {
      return;
    }
    BitSet awaited = (BitSet) failedPartitions.clone();
    waiting.forEach(share -> awaited.set(share.partition()));
    running.stream()
        .filter(one -> !one.hasQuorum)
        .forEach(one -> awaited.set(one.share.partition()));
    listener.onLate(awaited::get, fewestOwners);
  }

  private final class ShareDelivery extends QuorumWrite {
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
    private boolean hasQuorum;

    ShareDelivery(CommitRecord.Share share) {
      super(
          RecordDelivery.this.shard,
          RecordDelivery.this.shard.ring().owners(share.partition(), share.copies()),
          share.copies());
      this.share = share;
      this.sliceBytes = share.largestSliceBytes();
      this.mergeBytes = share.largestMergeBytes();
      this.deadline =
          shard
              .time()
              .deadlineIn(
                  PATIENCE * shard.settings().requestTimeoutMillis(mergeBytes) * NANOS_PER_MILLI);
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

    /**
     * Until W owners have the rows, a quorum of owners could miss them once the locks have ended.
     */
    private boolean isAwaitingOwners() {
      return !rule().countsFallbacks(owners.committed(), owner -> !isMissing(owner))
          && !shard.hasLostAllMembers();
    }

    private FallbackRule rule() {
      if (rule == null) {
        rule = new FallbackRule(shard, share.consistency(shard.ring().keyspaces()), true);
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
      setTimerAt(nanos);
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
        fewestOwners = Math.min(fewestOwners, storedOwners());
        if (--belowQuorum == 0 && !isPatchLost) {
          listener.onQuorum(fewestOwners);
        }
      }
      passOverRefusingFallbacks();
      passOverStalledNodes();
      if (legs.isEmpty() && running.remove(this)) {
        runningBytes -= mergeBytes;
        if (!hasQuorum) {
          failedPartitions.set(share.partition());
        }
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
          deliver(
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
        if (call(target, this, this::message) == 0) {
          sendAgainIn(target, shard.settings().retryPauseNanos());
        }
      }

      private Message message(long id) {
        return new Apply(
            id,
            owners.partition(),
            owners.epoch(),
            attemptId,
            share.slices().get(index),
            shard.hybrid().now(),
            target.equals(owner) ? null : owner);
      }

      @Override
      public void onReply(NodeName from, Message.Reply reply) {
        closeCall(reply.id());
        if (legs.get(owner) != this) {
          return;
        }
        if (reply instanceof Verdict stored) {
          onVerdict(stored.yes());
        } else if (reply instanceof MergeMessages.PatchRefused) {
          isPatchLost = true;
          onVerdict(true);
        } else if (!followMove(from, reply)) {
          isRefusedByStandIn = !target.equals(owner);
          sendAgainIn(from, shard.settings().retryPauseNanos());
        }
        onProgress();
        advance();
      }

      private void onVerdict(boolean isStored) {
        if (!isStored) {
          onFailed(this);
        } else if (index + 1 < share.slices().size()) {
          begin(new Leg(owner, target, index + 1));
        } else {
          legs.remove(owner);
          if (target.equals(owner)
              || (!owners.include(target) && rule().level() != Consistency.LINEARIZABLE)) {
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
}
