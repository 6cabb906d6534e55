package io.cartwheel.cluster.coordinate.write.replicate;

import io.cartwheel.cluster.coordinate.operation.MergeOutbox;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.ForwardMessages;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Quorum;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The {@link QuorumWrite} of one replica set of a step, at the coordinator that has staged its
 * rows.
 */
final class Replication extends QuorumWrite implements MergeOutbox.Part, LargeStringSender.Write {
  /** The writes that wait for the rows to be stored. */
  interface Listener {
    /** As {@link MergeOutbox#envelopeFor}. */
    MergeOutbox.Envelope envelopeFor(NodeName to, long bytes);

    /** As {@link QuorumWrite#wakeAt}. */
    void wakeAt(long nanos);

    /** The forwarder has stored the rows, and has thereby had its replies. */
    void onRepliesDelivered();

    /** Another node has stored the rows, or a hint has been kept. */
    void onProgress();
  }

  private final Mutation mutation;
  private final Mutation.ReplicaSet set;
  private final Listener writes;

  /** Null if the rows are too short to have a large string. */
  private final @Nullable LargeStringSender strings;

  /** Owners for which this node keeps a hint. */
  private List<NodeName> hinted = List.of();

  /** The owner that gets replies with the rows; null if none does, or if anything went wrong. */
  private @Nullable NodeName forwarder;

  private boolean ended;

  Replication(
      RequestShard shard,
      Mutation mutation,
      Mutation.ReplicaSet set,
      WholeTransfers transfers,
      Listener writes) {
    super(shard, set.owners, set.copies);
    this.mutation = mutation;
    this.set = set;
    this.writes = writes;
    this.strings =
        mutation.hasPatches() || shard.settings().blocks().isLarge(mutation.sizeBytes())
            ? new LargeStringSender(shard, transfers, this, mutation.readTime())
            : null;
  }

  /**
   * @param w a write's own, 0 for the keyspace's
   */
  Quorum quorum(int w) {
    return set.policy.write(w);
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

  /** This owner gets the rows only by {@link #sendHeldBack}. */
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

  void sendHeldBack(List<ForwardMessages.Forwarded> replies) {
    send(Objects.requireNonNull(forwarder), replies);
  }

  @Override
  protected void start() {
    if (owners != set.owners) {
      stopPiggybacking();
    } else if (owners.ownPlace() < 0) {
      // A row that was here before may have hints for some owners only. It would be handed off to
      // them and dropped, while this node still stands in for another.
      owners.committed().forEach(this::storeHints);
    }
    super.start();
  }

  @Override
  protected List<NodeName> fallbacks() {
    return owners.standIns();
  }

  @Override
  protected boolean mayTake(NodeName node) {
    if (set.hasStrictKey && !owners.include(node)) {
      // Such rows come from another site, whose home may move here once they count as stored.
      return false;
    }
    return mutation.hasNewValue() ? shard.health().takesValues(node) : super.mayTake(node);
  }

  @Override
  protected boolean lacksRows(NodeName owner) {
    return !owner.equals(shard.self()) && !owner.equals(forwarder) && super.lacksRows(owner);
  }

  @Override
  protected long sizeBytes() {
    return mutation.sizeBytes();
  }

  @Override
  protected void wakeAt(long nanos) {
    writes.wakeAt(nanos);
  }

  @Override
  protected void onSilence() {
    stopPiggybacking();
    sendToOwners(true);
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
    List<NodeName> all = owners.committed();
    for (int i = 0; i < all.size(); i++) {
      if (i != owners.ownPlace() && !acks.isKeptFor(all.get(i))) {
        keepHint(all.get(i));
      }
    }
    // The turn's other writes may keep this object alive, and no budget covers the rows any more.
    set.rows = List.of();
    set.swap = null;
    if (strings != null) {
      strings.end();
    }
  }

  @Override
  protected void keepHint(NodeName owner) {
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

  @Override
  protected void send(NodeName to, NodeName owner) {
    // If this node stands in, it has the rows, and hints for all owners.
    if (!to.equals(shard.self())) {
      send(to, List.of());
    }
  }

  private void send(NodeName to, List<ForwardMessages.Forwarded> replies) {
    if (strings == null) {
      post(to, rowsFor(to), replies, mutation.readTime());
    } else if (!strings.send(to, replies)) {
      endPiggybackingTo(to);
    }
  }

  @Override
  public boolean awaits(NodeName node) {
    return !ended && !acks.hasStored(node) && (owners.include(node) || hintFor(node) != null);
  }

  /** The owner that a node stands in for; null for none. */
  private @Nullable NodeName hintFor(NodeName node) {
    return owners.include(node) ? null : acks.ownerBehind(node);
  }

  @Override
  public List<KeyedRow> rowsFor(NodeName node) {
    return mutation.rowsFor(set, node, hintFor(node));
  }

  @Override
  public void post(
      NodeName to, List<KeyedRow> rows, List<ForwardMessages.Forwarded> replies, long readTime) {
    boolean passesOver = owners.ownPlace() != 0;
    MergeOutbox.Envelope envelope =
        writes.envelopeFor(to, MergeMessages.Merge.batchedBytes(rows, replies, set.swap));
    envelope.add(
        new MergeMessages.Merge(
            envelope.nextId(),
            owners.partition(),
            owners.epoch(),
            rows,
            readTime,
            passesOver,
            hintFor(to),
            false,
            replies,
            set.swap),
        this);
  }

  /** Returns whether that node was to get the replies. */
  private boolean endPiggybackingTo(NodeName node) {
    boolean hadReplies = node.equals(forwarder);
    forwarder = hadReplies ? null : forwarder;
    return hadReplies;
  }

  @Override
  public void onReply(NodeName from, Message.Reply reply) {
    if (ended) {
      return;
    }
    boolean hadReplies = endPiggybackingTo(from);
    if (strings != null && reply instanceof MergeMessages.PatchRefused) {
      strings.onPatchRefused(from);
      writes.onProgress();
      return;
    }
    onSettled(from);
    if (reply instanceof MergeMessages.Merged merged) {
      onMerged(from, merged);
      if (hadReplies) {
        writes.onRepliesDelivered();
      }
    } else if (!followMove(from, reply)) {
      onStandInFailed(from);
    }
    writes.onProgress();
  }

  private void onSettled(NodeName node) {
    if (strings != null) {
      strings.onSettled(node);
    }
  }

  private void onMerged(NodeName from, MergeMessages.Merged merged) {
    if (merged.heldMore() && !isOwnLaterWrite(merged.held())) {
      shard.freshness().onMissed(owners.partition());
      learn(merged.held());
    }
    shard.reports().onTold(owners.partition(), from, merged.current());
    onStored(from);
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
  public void onUnsent(NodeName to) {
    if (!ended) {
      endPiggybackingTo(to);
      onSettled(to);
      onStandInFailed(to);
      sendAgainIn(to, shard.settings().retryPauseNanos());
    }
  }

  @Override
  public void onDisconnected(long id, NodeName peer) {
    if (ended) {
      return;
    }
    endPiggybackingTo(peer);
    onSettled(peer);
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
