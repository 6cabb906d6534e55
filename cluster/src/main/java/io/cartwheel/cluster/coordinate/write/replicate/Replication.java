package io.cartwheel.cluster.coordinate.write.replicate;

import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.Message.KeyedRow;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Quorum;
import io.cartwheel.cluster.shard.Calls;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Brings the rows of one replica set to its owners. Sends them to all that can be reached, again to
 * those that stay silent, and to those that come back.
 *
 * <p>Sloppy quorum: an owner that cannot be reached, or is silent for the replica timeout, is
 * replaced by a fallback, which keeps the rows as a hint. If no fallback is left, this node keeps
 * the hint, which adds no acknowledgement.
 */
final class Replication implements Calls.TimedAnswer {
  /** The writes that wait for the rows to be stored. */
  interface Listener {
    /** When the rows were first sent, by the time of requests. */
    long begunNanos();

    /** The forwarder has stored the rows, and has thereby had its replies. */
    void onRepliesDelivered();

    /** Another node has stored the rows, or a hint has been kept. */
    void onProgress();
  }

  private final RequestShard shard;
  private final Mutation mutation;
  private final Mutation.ReplicaSet set;
  private final Listener writes;
  private final AckTracker acks;

  private long[] calls;
  private int callCount;

  /** Owners for which this node keeps a hint. */
  private List<NodeName> hinted = List.of();

  /** The owner that gets replies with the rows; null if none does, or if anything went wrong. */
  private @Nullable NodeName forwarder;

  private Owners owners;
  private boolean ended;

  Replication(RequestShard shard, Mutation mutation, Mutation.ReplicaSet set, Listener writes) {
    this.shard = shard;
    this.mutation = mutation;
    this.set = set;
    this.writes = writes;
    this.owners = set.owners;
    this.acks = new AckTracker(owners.committed(), owners.standIns());

    this.calls = new long[owners.copies() - 1];
    if (owners.ownPlace() < 0) {
      // A row that was here before may have hints for some owners only. It would be handed off to
      // them and dropped, while this node still stands in for another.
      owners.committed().forEach(this::storeHints);
    }
  }

  AckTracker acks() {
    return acks;
  }

  /**
   * @param w a write's own, 0 for the keyspace's
   */
  Quorum quorum(int w) {
    return set.policy.write(w);
  }

  boolean isMet(int w) {
    return acks.meets(quorum(w));
  }

  /**
   * Whether nothing is left to send: every owner has the rows, or is going to get them as hints.
   */
  boolean isComplete() {
    List<NodeName> all = owners.committed();
    for (int i = 0; i < all.size(); i++) {
      if (!acks.isKeptFor(all.get(i)) && !hinted.contains(all.get(i))) {
        return false;
      }
    }
    return true;
  }

  /** Whether this node and that peer are both owners, and together a write quorum. */
  boolean isQuorumWith(NodeName peer, int w) {
    int own = owners.ownPlace();
    int other = owners.committed().indexOf(peer);
    return own >= 0
        && other >= 0
        && mayTake(peer)
        && quorum(w).isMetBy(owners.committed(), i -> i == own || i == other);
  }

  /** This owner gets the rows by {@link #sendHeldBack}, and not by {@link #send}. */
  void holdBack(NodeName owner) {
    forwarder = owner;
  }

  boolean isPiggybacking() {
    return forwarder != null;
  }

  /** From now on the forwarder is an owner like any other, and its replies go by themselves. */
  void stopPiggybacking() {
    forwarder = null;
  }

  /** Returns false if the rows could not be sent; {@link #send} tries again. */
  boolean sendHeldBack(List<Message.Forwarded> replies) {
    if (forwarder != null && !send(forwarder, null, replies)) {
      stopPiggybacking();
    }
    return isPiggybacking();
  }

  /**
   * Sends the rows to all reachable owners that have not stored them: in the turn that staged them,
   * and again whenever the replica timeout has passed.
   *
   * @return false if the send queue of a reachable owner is full; try again soon
   */
  boolean send(long nowNanos) {
    boolean isLate =
        nowNanos - writes.begunNanos()
            >= shard.settings().replicaTimeoutNanos(mutation.sizeBytes());
    boolean hasLeft = true;
    List<NodeName> all = owners.committed();
    for (int i = 0; i < all.size(); i++) {
      NodeName owner = all.get(i);
      if (i == owners.ownPlace() || acks.hasStored(owner) || owner.equals(forwarder)) {
        continue;
      }
      boolean mayTake = mayTake(owner);
      hasLeft &= !mayTake || send(owner, null, List.of());
      if (isLate || !mayTake) {
        replace(owner);
      }
    }
    return hasLeft;
  }

  /** Whether the node can be reached, and its disk is not too low on space for the rows. */
  private boolean mayTake(NodeName node) {
    return mutation.hasNewValue() ? shard.ring().takesValues(node) : shard.ring().isReachable(node);
  }

  void onStoredHere() {
    acks.onStored(shard.self());
  }

  void onReachable(NodeName peer) {
    if (owners.include(peer)) {
      sendAgain(peer);
    } else if (owners.fallbacks().contains(peer)) {
      acks.missing().stream().filter(hinted::contains).findFirst().ifPresent(this::replace);
    }
  }

  /** Gives up: keeps a hint here for every owner that lacks the rows and has no fallback. */
  void end() {
    ended = true;
    for (int i = 0; i < callCount; i++) {
      shard.calls().close(calls[i]);
    }
    List<NodeName> all = owners.committed();
    for (int i = 0; i < all.size(); i++) {
      if (i != owners.ownPlace() && !acks.isKeptFor(all.get(i))) {
        keepHint(all.get(i));
      }
    }
  }

  /** Asks the next fallback to keep a hint for this owner, or keeps it here. */
  private void replace(NodeName owner) {
    if (ended || acks.isKeptFor(owner)) {
      return;
    }
    NodeName standIn = acks.replace(owner, this::mayTake);
    while (standIn != null) {
      // If this node is not an owner, it already has hints for all of them.
      if (standIn.equals(shard.self()) || send(standIn, owner, List.of())) {
        return;
      }
      standIn = acks.replace(owner, this::mayTake);
    }
    keepHint(owner);
  }

  private void keepHint(NodeName owner) {
    if (!hinted.contains(owner)) {
      hinted = hinted.isEmpty() ? new ArrayList<>(2) : hinted;
      hinted.add(owner);
      if (owners.ownPlace() >= 0) {
        storeHints(owner);
      }
    }
  }

  private void storeHints(NodeName owner) {
    for (KeyedRow row : set.rows) {
      shard.rows().keepFor(owner, row.entry(), row.row());
    }
  }

  private void sendAgain(NodeName owner) {
    if (!ended
        && owners.include(owner)
        && !acks.hasStored(owner)
        && !owner.equals(forwarder)
        && mayTake(owner)) {
      send(owner, null, List.of());
    }
  }

  private boolean send(NodeName to, @Nullable NodeName hintFor, List<Message.Forwarded> replies) {
    List<KeyedRow> rows = mutation.rowsFor(set, to, hintFor);
    boolean passesOver = owners.ownPlace() != 0;
    long id =
        shard
            .calls()
            .ask(
                to,
                call ->
                    new Message.Merge(
                        call,
                        owners.partition(),
                        owners.epoch(),
                        rows,
                        mutation.readTime(),
                        passesOver,
                        hintFor,
                        false,
                        replies),
                this);
    if (id != 0) {
      calls = callCount == calls.length ? Arrays.copyOf(calls, 2 * callCount + 1) : calls;
      calls[callCount++] = id;
    }
    return id != 0;
  }

  @Override
  public void onReply(NodeName from, Message.Reply reply) {
    boolean hadReplies = from.equals(forwarder);
    if (hadReplies) {
      stopPiggybacking();
    }
    if (reply instanceof Message.Merged merged) {
      onMerged(from, merged);
      if (hadReplies) {
        writes.onRepliesDelivered();
      }
    } else if (reply instanceof Message.StaleEpoch stale) {
      onStaleEpoch(stale);
    } else if (reply instanceof Message.NotServing && owners.include(from)) {
      shard.loop().schedule(RequestShard.LEARNING_MILLIS, () -> sendAgain(from));
    } else {
      onStandInFailed(from);
    }
    writes.onProgress();
  }

  private void onMerged(NodeName from, Message.Merged merged) {
    if (merged.heldMore() && !isOwnLaterWrite(merged.held())) {
      shard.freshness().onMissed(owners.partition());
      learn(merged.held());
    }
    shard.reports().onTold(owners.partition(), from, merged.current());
    acks.onStored(from);
  }

  private void onStaleEpoch(Message.StaleEpoch stale) {
    shard.ring().learn(stale.partition(), stale.entry());
    Owners now = shard.ring().owners(owners.partition(), set.copies);
    if (now.epoch() != owners.epoch()) {
      owners = now;
      acks.onMoved(now.committed(), now.standIns());
      stopPiggybacking();
      send(shard.time().nanos());
    }
  }

  /** Whether all that the peer held is a later write of this node, which has overtaken this one. */
  private boolean isOwnLaterWrite(Row held) {
    StoredRow own = held.count() == 1 ? shard.rows().latestVersions(set.rows.get(0).entry()) : null;
    StoredRow.Mint mint = own == null ? null : own.mint();
    return own != null
        && mint != null
        && held.sibling(0).actor() == mint.actor()
        && own.row().context().covers(held.context());
  }

  /** Stores the siblings that this node had missed. If they are large, repair brings them. */
  private void learn(Row held) {
    if (held.isEmpty() || !held.isWhole()) {
      return;
    }
    boolean owns = owners.ownPlace() >= 0;
    shard
        .rows()
        .update(
            List.of(set.rows.get(0).entry()),
            rows -> {
              // A row that has been handed off meanwhile must not come back.
              boolean isWanted = owns || !rows.get(0).isAbsent();
              return isWanted && shard.isRecent(mutation.readTime())
                  ? List.of(rows.get(0).merge(held))
                  : rows;
            },
            Durability.BUFFERED,
            () -> {});
  }

  @Override
  public void onDisconnected(long id, NodeName peer) {
    shard.calls().close(id);
    if (peer.equals(forwarder)) {
      stopPiggybacking();
    }
    if (!owners.include(peer)) {
      onStandInFailed(peer);
    } else if (acks.standInFor(peer) == null) {
      replace(peer);
    }
    writes.onProgress();
  }

  private void onStandInFailed(NodeName standIn) {
    NodeName owner = acks.ownerBehind(standIn);
    if (owner != null && standIn.equals(acks.standInFor(owner))) {
      replace(owner);
    }
  }
}
