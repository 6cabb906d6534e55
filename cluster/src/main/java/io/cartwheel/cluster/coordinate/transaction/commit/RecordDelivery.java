package io.cartwheel.cluster.coordinate.transaction.commit;

import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.TransactionMessages.Apply;
import io.cartwheel.cluster.message.TransactionMessages.Slice;
import io.cartwheel.cluster.message.TransactionMessages.Verdict;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Quorum;
import io.cartwheel.cluster.shard.Calls;
import io.cartwheel.cluster.version.RequestId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Brings the rows of a committed record to their owners, which ends its locks. Each owner gets the
 * slices of a share in order. For an owner that is down, or silent for long, a fallback keeps them
 * as hints; if there is no fallback, another owner does, which adds no acknowledgement.
 */
public final class RecordDelivery extends Operation {
  /**
   * An owner is replaced after so many request timeouts without progress, or later if it is busy.
   */
  private static final int PATIENCE = 2;

  private static final int SHARES_AT_ONCE = 32;
  private static final int MAX_DOUBLINGS = 3;

  /** Is told how far it has come. */
  public interface Listener {
    /**
     * The write quorum of every share has the rows.
     *
     * @param owners how many owners have stored them themselves, at the least
     */
    default void onQuorum(int owners) {}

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
  private int belowQuorum;
  private int fewestOwners = Integer.MAX_VALUE;

  public RecordDelivery(
      RequestShard shard, RequestId attemptId, CommitRecord record, Listener listener) {
    super(shard);
    this.attemptId = attemptId;
    this.listener = listener;
    waiting.addAll(record.shares());
    belowQuorum = (int) waiting.stream().filter(CommitRecord.Share::hasRows).count();
  }

  /** Ends the locks of an attempt that has no rows. A lock that this misses is left to recovery. */
  public static void unlock(RequestShard shard, RequestId attemptId, CommitRecord record) {
    record.shares().forEach(share -> unlock(shard, attemptId, share));
  }

  private static void unlock(RequestShard shard, RequestId attemptId, CommitRecord.Share share) {
    Owners owners = shard.ring().owners(share.partition(), share.copies());
    Consumer<NodeName> tell =
        to ->
            shard
                .calls()
                .tell(
                    to,
                    id ->
                        new Apply(
                            id,
                            share.partition(),
                            owners.epoch(),
                            attemptId,
                            share.slices().get(0),
                            0,
                            null));
    owners.committed().forEach(tell);
    owners.fallbacksInUse(shard.ring()::isReachable).forEach(tell);
  }

  public void start() {
    setTimer(shard.settings().retryPauseNanos());
    advance();
  }

  private void advance() {
    while (!waiting.isEmpty() && running.size() < SHARES_AT_ONCE) {
      CommitRecord.Share share = waiting.remove();
      if (share.hasRows()) {
        new ShareDelivery(share).begin();
      } else {
        unlock(shard, attemptId, share);
      }
    }
    if (running.isEmpty() && !isEnded()) {
      end();
      listener.onEnded(belowQuorum == 0);
    }
  }

  @Override
  protected void onTimer() {
    long now = shard.time().nanos();
    setTimer(now, shard.settings().retryPauseNanos());
    for (ShareDelivery share : List.copyOf(running)) {
      List.copyOf(share.legs).forEach(leg -> leg.onTime(now));
    }
    advance();
  }

  @Override
  protected void onReachable(NodeName peer) {
    // It gets what it has missed as hints.
  }

  private final class ShareDelivery {
    private final CommitRecord.Share share;
    private final List<Leg> legs = new ArrayList<>(3);

    /** Owners that have the rows, or a fallback in their place. */
    private final List<NodeName> kept = new ArrayList<>(3);

    /** Nodes that have failed, and fallbacks that stand in for an owner already. */
    private final List<NodeName> used = new ArrayList<>(0);

    private Owners owners;
    private int storedOwners;
    private boolean hasQuorum;

    ShareDelivery(CommitRecord.Share share) {
      this.share = share;
      this.owners = shard.ring().owners(share.partition(), share.copies());
    }

    void begin() {
      running.add(this);
      owners.committed().forEach(owner -> legs.add(new Leg(this, owner)));
      List.copyOf(legs).forEach(Leg::begin);
    }

    /** What the former owners have stored no longer counts. */
    void onStaleEpoch(Message.StaleEpoch stale) {
      shard.ring().learn(stale.partition(), stale.entry());
      Owners now = shard.ring().owners(share.partition(), share.copies());
      if (now.epoch() != owners.epoch()) {
        owners = now;
        legs.forEach(Leg::closeCalls);
        legs.clear();
        kept.clear();
        used.clear();
        storedOwners = 0;
        begin();
      }
    }

    /**
     * The next node to keep an owner's rows: a fallback, else another owner; null if none is left.
     */
    @Nullable NodeName standIn() {
      for (NodeName fallback : owners.fallbacks()) {
        if (!used.contains(fallback) && shard.ring().isReachable(fallback)) {
          used.add(fallback);
          return fallback;
        }
      }
      return owners.committed().stream()
          .filter(owner -> !used.contains(owner) && shard.ring().isReachable(owner))
          .findFirst()
          .orElse(null);
    }

    /**
     * @param keeper that has stored all slices for the leg's owner; null if nobody has
     */
    void onEnded(Leg leg, @Nullable NodeName keeper) {
      legs.remove(leg);
      storedOwners += leg.owner.equals(keeper) ? 1 : 0;
      if (leg.owner.equals(keeper) || (keeper != null && !owners.include(keeper))) {
        kept.add(leg.owner);
      }
      List<NodeName> all = owners.committed();
      if (!hasQuorum
          && new Quorum(Math.min(share.w(), all.size()))
              .isMetBy(all, i -> kept.contains(all.get(i)))) {
        hasQuorum = true;
        fewestOwners = Math.min(fewestOwners, storedOwners);
        if (--belowQuorum == 0) {
          listener.onQuorum(fewestOwners);
        }
      }
      if (legs.isEmpty()) {
        running.remove(this);
      }
    }
  }

  /** Brings a share to one owner, or to a node that keeps it for that owner. */
  private final class Leg implements Calls.Answer {
    private final ShareDelivery delivery;
    private final NodeName owner;

    /** Those that offer the present slice. */
    private final List<Long> calls = new ArrayList<>(1);

    private NodeName target;
    private int index;
    private long dueNanos;
    private long giveUpNanos;
    private long progressMachineNanos;

    Leg(ShareDelivery delivery, NodeName owner) {
      this.delivery = delivery;
      this.owner = owner;
      this.target = owner;
    }

    void begin() {
      if (shard.ring().isReachable(target)) {
        beginSlice(0);
      } else {
        replace();
      }
    }

    private void beginSlice(int next) {
      index = next;
      progressMachineNanos = shard.time().machineNanos();
      long bytes = delivery.share.slices().get(index).sizeBytes();
      giveUpNanos =
          shard.time().nanos()
              + PATIENCE * shard.settings().requestTimeoutMillis(bytes) * NANOS_PER_MILLI;
      send();
    }

    private void send() {
      Slice slice = delivery.share.slices().get(index);
      Owners owners = delivery.owners;
      NodeName hintFor = target.equals(owner) ? null : owner;
      long id =
          shard
              .calls()
              .ask(
                  target,
                  call ->
                      new Apply(
                          call,
                          owners.partition(),
                          owners.epoch(),
                          attemptId,
                          slice,
                          shard.hybrid().now(),
                          hintFor),
                  this);
      dueNanos = shard.time().nanos();
      if (id != 0) {
        dueNanos +=
            shard.settings().replicaTimeoutNanos(slice.sizeBytes())
                << Math.min(calls.size(), MAX_DOUBLINGS);
        calls.add(id);
      }
    }

    void onTime(long nowNanos) {
      if (nowNanos >= giveUpNanos && !delivery.hasQuorum) {
        // To give up on busy owners would leave a committed transaction in doubt.
        giveUpNanos = shard.time().deadlineAfter(giveUpNanos, progressMachineNanos);
      }
      if (nowNanos >= giveUpNanos || !shard.ring().isReachable(target)) {
        replace();
      } else if (nowNanos >= dueNanos) {
        send();
      }
    }

    @Override
    public void onReply(NodeName from, Message.Reply reply) {
      if (reply instanceof Message.StaleEpoch stale) {
        delivery.onStaleEpoch(stale);
      } else if (!(reply instanceof Verdict stored)) {
        calls.remove(reply.id());
        dueNanos = shard.time().nanos();
      } else if (!stored.yes()) {
        replace();
      } else if (index + 1 < delivery.share.slices().size()) {
        closeCalls();
        beginSlice(index + 1);
      } else {
        closeCalls();
        delivery.onEnded(this, target);
      }
      advance();
    }

    private void replace() {
      closeCalls();
      delivery.used.add(target);
      NodeName next = delivery.standIn();
      if (next == null) {
        delivery.onEnded(this, null);
      } else {
        target = next;
        beginSlice(0);
      }
    }

    void closeCalls() {
      calls.forEach(shard.calls()::close);
      calls.clear();
    }
  }
}
