package io.cartwheel.cluster.coordinate.transaction.commit;

import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.environment.Invariants;
import io.cartwheel.cluster.message.BulkMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.request.TransactionRun;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.shard.Calls;
import io.cartwheel.cluster.threshold.ClusterThreshold;
import io.cartwheel.cluster.threshold.Threshold;
import io.cartwheel.cluster.version.RequestId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Brings the rows of a committed record to their owners, which ends its locks. It runs a {@link
 * ShareDelivery} for each share, as many at once as its window of bytes allows.
 */
public final class RecordDelivery extends Operation {
  /** No path leads to {@link #DELIVERED} but through the write quorums. */
  enum Phase {
    /** Some share lacks its write quorum, so the record's clients still wait. */
    AWAITING_QUORUMS,
    /**
     * Every share has its write quorum, and the remaining owners or their stand-ins get the rows.
     */
    COMPLETING,
    /** All owners have the rows or have been replaced, so the record may be deleted. */
    DELIVERED,
    /** All has been delivered but a patch whose base no owner holds any more. */
    PATCH_LOST,
    /** Some share has missed its write quorum, so the record must be kept. */
    FAILED;

    /** Returns {@code next}, and fails unless it may follow this phase. */
    Phase to(Phase next) {
      boolean isAllowed =
          switch (this) {
            case AWAITING_QUORUMS -> next == COMPLETING || next == FAILED;
            case COMPLETING -> next == DELIVERED || next == PATCH_LOST;
            case DELIVERED, PATCH_LOST, FAILED -> false;
          };
      return Invariants.checkTransition(this, next, isAllowed);
    }
  }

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

  /** The shares that may end the {@link TransactionRun#SCAN_LOCK}, and so follow all others. */
  private final List<CommitRecord.Share> last = new ArrayList<>(0);

  private final Set<ShareDelivery> running = new LinkedHashSet<>();
  private final ApplyOutbox outbox;
  private final WitnessMerges merges;
  private final Shares shares = new Shares();
  private Phase phase;
  private long runningBytes;
  private int belowQuorum;

  /** The partitions of the shares that have missed their quorums for good. */
  private final BitSet failedPartitions = new BitSet(0);

  private boolean isPatchLost;
  private int fewestOwners = Integer.MAX_VALUE;

  /** For a witness, which cannot tell which keys the attempt has only locked. */
  public RecordDelivery(
      RequestShard shard, RequestId attemptId, CommitRecord record, Listener listener) {
    this(shard, attemptId, record, new WitnessMerges(shard), true, listener);
  }

  /**
   * @param merges the shares that witnesses merge from their own copies of the record
   */
  public RecordDelivery(
      RequestShard shard,
      RequestId attemptId,
      CommitRecord record,
      WitnessMerges merges,
      boolean mayHoldScanLock,
      Listener listener) {
    super(shard);
    this.merges = merges;
    this.attemptId = attemptId;
    this.listener = listener;
    this.outbox =
        new ApplyOutbox(
            shard, attemptId, (to, answer, message) -> isEnded() ? 0 : call(to, answer, message));
    int lastPartition =
        mayHoldScanLock ? shard.ring().ownersOf(TransactionRun.SCAN_LOCK).partition() : -1;
    for (CommitRecord.Share share : record.shares()) {
      (share.partition() == lastPartition ? last : waiting).add(share);
    }
    belowQuorum = record.sharesWithRows();
    phase = belowQuorum == 0 ? Phase.COMPLETING : Phase.AWAITING_QUORUMS;
  }

  /** Ends the locks of an attempt that has no rows. A lock that this misses is left to recovery. */
  public static void unlock(RequestShard shard, RequestId attemptId, CommitRecord record) {
    ApplyOutbox outbox =
        new ApplyOutbox(
            shard, attemptId, (to, answer, message) -> shard.calls().ask(to, message, answer));
    record
        .shares()
        .forEach(share -> unlock(shard, share, (to, part) -> outbox.add(to, part, null, false)));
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
    merges.onDelivering();
  }

  private void advance() {
    Threshold window = shard.thresholds().get(ClusterThreshold.DELIVERY_BYTES);
    while (!waiting.isEmpty() && !window.isReachedBy(runningBytes)) {
      CommitRecord.Share share = waiting.remove();
      if (share.hasRows()) {
        ShareDelivery delivery = new ShareDelivery(shard, shares, share);
        running.add(delivery);
        runningBytes += delivery.mergeBytes();
        delivery.start();
        delivery.onProgress();
      } else {
        unlock(shard, share, (to, part) -> shares.deliver(to, part, null));
      }
    }
    outbox.flush();
    if (running.isEmpty() && !last.isEmpty()) {
      waiting.addAll(last);
      last.clear();
      advance();
    } else if (running.isEmpty() && !isEnded()) {
      finish();
    }
  }

  private void finish() {
    Invariants.check(waiting.isEmpty(), "a delivery ends only after it has tried every share");
    if (belowQuorum > 0) {
      phase = phase.to(Phase.FAILED);
    } else {
      phase = phase.to(isPatchLost ? Phase.PATCH_LOST : Phase.DELIVERED);
    }
    end();
    reportLateShares();
    listener.onEnded(phase == Phase.DELIVERED);
  }

  /**
   * After the end: whether all has been delivered but a patch whose base no owner holds any more.
   * Another delivery would not help, and no client may be told that its write is stored.
   */
  boolean hasLostOnlyPatch() {
    return phase == Phase.PATCH_LOST;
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
    running.stream().filter(one -> !one.hasQuorum()).forEach(one -> awaited.set(one.partition()));
    listener.onLate(awaited::get, fewestOwners);
  }

  private final class Shares implements ShareDelivery.Host {
    @Override
    public RequestId attemptId() {
      return attemptId;
    }

    @Override
    public long call(NodeName to, Calls.Answer answer, LongFunction<Message> message) {
      return RecordDelivery.this.call(to, answer, message);
    }

    @Override
    public void deliver(NodeName to, BulkMessages.Part part, ApplyOutbox.@Nullable Waiter waiter) {
      if (!merges.tryAwait(to, part, waiter)) {
        outbox.add(to, part, waiter, mayWait(to, part));
      }
    }

    /**
     * A partition's first owner counts its keys, so it gets the rows at once. So does every owner
     * of a patched string: if another node's patch arrived first, it would pull the whole string.
     */
    private boolean mayWait(NodeName to, BulkMessages.Part part) {
      return merges.leaveOut(to)
          && shard.role().savesPackets()
          && shard.health().isWhole()
          && part.slice().rows().stream().allMatch(row -> row.patch() == null)
          && !shard.ring().owners(part.partition()).committed().getFirst().equals(to);
    }

    @Override
    public void onReplied(long call) {
      closeCall(call);
    }

    @Override
    public void wakeAt(long nanos) {
      setTimerAt(nanos);
    }

    @Override
    public void onShareQuorum(int owners) {
      fewestOwners = Math.min(fewestOwners, owners);
      if (--belowQuorum == 0) {
        phase = phase.to(Phase.COMPLETING);
        if (!isPatchLost) {
          listener.onQuorum(fewestOwners);
        }
      }
    }

    @Override
    public void onPatchLost() {
      isPatchLost = true;
    }

    @Override
    public void onShareEnded(ShareDelivery share) {
      if (running.remove(share)) {
        runningBytes -= share.mergeBytes();
        if (!share.hasQuorum()) {
          failedPartitions.set(share.partition());
        }
      }
    }

    @Override
    public void advance() {
      RecordDelivery.this.advance();
    }
  }
}
