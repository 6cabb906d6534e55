package io.cartwheel.cluster.coordinate.write;

import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.Message.KeyedRow;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.shard.Calls;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Brings stamped rows that have the same owners to these, always together. Sends them to all that
 * can be reached, again to those that stay silent, and to those that come back. An owner that
 * cannot be reached, or is silent for the replica timeout, is replaced by a fallback, which keeps
 * the rows for it; if no fallback is left, this node does. Ends when each owner has the rows or
 * somebody keeps them for the owner, or when its put gives up.
 */
final class Replication implements Calls.TimedAnswer {
  private final RequestShard shard;
  private final StampedRows stamped;
  private final StampedRows.Part part;

  private final WriteQuorum quorum;
  private final Runnable onProgress;
  private long[] calls = new long[2];
  private int callCount;

  /** Owners that this node keeps the rows for. */
  private List<NodeName> kept = List.of();

  private Owners owners;
  private long begunNanos;
  private boolean begun;
  private boolean ended;

  /**
   * @param onProgress runs whenever another node has stored the rows
   */
  Replication(RequestShard shard, StampedRows stamped, StampedRows.Part part, Runnable onProgress) {
    this.shard = shard;
    this.stamped = stamped;
    this.part = part;
    this.owners = part.owners();
    this.quorum = new WriteQuorum(owners.committed(), owners.standIns());
    this.onProgress = onProgress;
  }

  /**
   * Goes on after the rows were sent to all other owners.
   *
   * @param sentNanos when, by the time of requests
   * @param storedAt a bit for each owner that has stored them, by its place
   * @param keptFor the same for those for which this node keeps them already
   */
  void resume(long sentNanos, long storedAt, long keptFor) {
    begun = true;
    begunNanos = sentNanos;
    for (int i = 0; i < owners.copies(); i++) {
      if ((storedAt & 1L << i) != 0) {
        quorum.onStored(owners.committed().get(i));
      } else if ((keptFor & 1L << i) != 0) {
        noteKept(owners.committed().get(i));
      }
    }
  }

  /** How many copies the keyspaces of its rows keep. */
  int copies() {
    return part.copies();
  }

  /** How many owners have stored the rows, or have a fallback that has. */
  int stored() {
    return quorum.count();
  }

  /** How many owners have stored the rows themselves. */
  int storedByOwners() {
    int count = 0;
    for (int i = 0; i < owners.copies(); i++) {
      count += quorum.hasStored(owners.committed().get(i)) ? 1 : 0;
    }
    return count;
  }

  /** Whether there is nothing left to send: owners that lack the rows will be handed them later. */
  boolean isComplete() {
    List<NodeName> all = owners.committed();
    for (int i = 0; i < all.size(); i++) {
      if (!quorum.isKeptFor(all.get(i)) && !kept.contains(all.get(i))) {
        return false;
      }
    }
    return true;
  }

  /**
   * Sends the rows to all reachable owners that have not stored them. Called in the turn that
   * staged the rows, and again whenever the replica timeout has passed.
   *
   * @return false if they could not be sent to a reachable owner, because too much is already
   *     waiting to be sent there; try again soon
   */
  boolean send() {
    long now = shard.time().nanos();
    if (!begun) {
      begun = true;
      begunNanos = now;
      if (!owners.include(shard.self())) {
        keepForAll();
      }
    }
    boolean isLate = now - begunNanos >= shard.settings().replicaTimeoutNanos(stamped.sizeBytes());
    boolean hasLeft = true;
    List<NodeName> all = owners.committed();
    for (int i = 0; i < all.size(); i++) {
      NodeName owner = all.get(i);
      if (quorum.hasStored(owner) || owner.equals(shard.self())) {
        continue;
      }
      boolean isSent = sendTo(owner);
      hasLeft &= isSent || !mayTake(owner);
      if (isLate || !mayTake(owner)) {
        replace(owner);
      }
    }
    return hasLeft;
  }

  /** Whether the node can be reached, and its disk is not too low on space for the rows. */
  private boolean mayTake(NodeName node) {
    return stamped.hasNewValue() ? shard.ring().takesValues(node) : shard.ring().isReachable(node);
  }

  void onOwnStored() {
    quorum.onStored(shard.self());
  }

  void onReachable(NodeName peer) {
    List<NodeName> missing = quorum.missing();
    if (missing.contains(peer)) {
      sendTo(peer);
    } else if (owners.fallbacks().contains(peer)) {
      missing.stream().filter(kept::contains).findFirst().ifPresent(this::replace);
    }
  }

  /** Gives up: keeps the rows here for every owner that lacks them and has no fallback. */
  void end() {
    ended = true;
    for (int i = 0; i < callCount; i++) {
      shard.calls().close(calls[i]);
    }
    for (NodeName owner : owners.committed()) {
      if (!owner.equals(shard.self()) && !quorum.isKeptFor(owner)) {
        keepFor(owner);
      }
    }
  }

  /** Asks the next fallback to keep the rows for this owner, or keeps them here. */
  private void replace(NodeName owner) {
    if (ended || quorum.isKeptFor(owner)) {
      return;
    }
    NodeName standIn = quorum.replace(owner, this::mayTake);
    while (standIn != null) {
      // If this node is not an owner, it already keeps what it stores for all owners.
      if (standIn.equals(shard.self()) || send(standIn, owner)) {
        return;
      }
      standIn = quorum.replace(owner, this::mayTake);
    }
    keepFor(owner);
  }

  /**
   * Keeps the rows for every owner. A row that was here before may be kept for some owners only. It
   * would be handed on to them and dropped, while this node still stands in for another.
   */
  private void keepForAll() {
    for (NodeName owner : owners.committed()) {
      keepRowsFor(owner);
    }
  }

  private void keepRowsFor(NodeName owner) {
    for (KeyedRow row : part.rows()) {
      shard.rows().keepFor(owner, row.entry(), row.row());
    }
  }

  private void keepFor(NodeName owner) {
    if (!kept.contains(owner)) {
      noteKept(owner);
      if (owners.include(shard.self())) {
        keepRowsFor(owner);
      }
    }
  }

  private void noteKept(NodeName owner) {
    kept = kept.isEmpty() ? new ArrayList<>(2) : kept;
    kept.add(owner);
  }

  private boolean sendTo(NodeName owner) {
    return mayTake(owner) && send(owner, null);
  }

  private boolean send(NodeName to, @Nullable NodeName hintFor) {
    long id = shard.calls().ask(to, stamped.merge(part, owners, to, hintFor), this);
    if (id != 0) {
      calls = callCount == calls.length ? Arrays.copyOf(calls, 2 * callCount) : calls;
      calls[callCount++] = id;
    }
    return id != 0;
  }

  @Override
  public void onReply(NodeName from, Message.Reply reply) {
    if (reply instanceof Message.Merged merged) {
      if (!merged.held().isEmpty() && !isStampedHere(merged.held())) {
        learn(merged.held());
      }
      onStored(from, merged.current());
    } else if (reply instanceof Message.RowsMerged merged) {
      if (merged.heldMore()) {
        shard.freshness().onMissed(owners.partition());
      }
      onStored(from, merged.current());
    } else if (reply instanceof Message.StaleEpoch stale) {
      shard.ring().learn(stale.partition(), stale.entry());
      Owners now = shard.ring().owners(owners.partition(), copies());
      if (now.epoch() != owners.epoch() && !ended) {
        owners = now;
        quorum.onMoved(now.committed(), now.standIns());
        send();
      }
    } else if (reply instanceof Message.NotServing && owners.include(from)) {
      shard.loop().schedule(RequestShard.LEARNING_MILLIS, () -> sendAgain(from));
    } else {
      onStandInFailed(from);
    }
  }

  /** Another node has stored the rows. */
  void onStored(NodeName at, boolean isCurrent) {
    if (ended) {
      return;
    }
    shard.reports().onTold(owners.partition(), at, isCurrent);
    if (quorum.onStored(at)) {
      onProgress.run();
    }
  }

  /**
   * The owner has not taken the rows, but may do so now.
   *
   * @return false if they are wanted there, and could not be sent
   */
  boolean sendAgain(NodeName owner) {
    return ended || !owners.include(owner) || quorum.hasStored(owner) || sendTo(owner);
  }

  /** Whether all that the peer held is a later write of this node, which has overtaken this one. */
  private boolean isStampedHere(Row held) {
    StoredRow own = shard.rows().latestVersions(part.rows().get(0).entry());
    StoredRow.Mint mint = own == null ? null : own.mint();
    return own != null
        && mint != null
        && held.count() == 1
        && held.sibling(0).actor() == mint.actor()
        && own.row().context().covers(held.context());
  }

  /** The peer held live siblings that the only row did not cover: this node had missed them. */
  private void learn(Row held) {
    shard.freshness().onMissed(owners.partition());
    if (!held.isWhole()) {
      // Its values are large: a read will fetch them, or an exchange will bring them.
      return;
    }
    boolean owns = owners.include(shard.self());
    shard
        .rows()
        .update(
            List.of(part.rows().get(0).entry()),
            rows -> {
              // A row that has been handed on meanwhile must not come back.
              boolean isWanted = owns || !rows.get(0).isAbsent();
              return isWanted && shard.isRecent(stamped.readTime())
                  ? List.of(rows.get(0).merge(held))
                  : rows;
            },
            Durability.BUFFERED,
            () -> {});
  }

  @Override
  public void onDisconnected(long id, NodeName peer) {
    shard.calls().close(id);
    onUnreachable(peer);
  }

  /** A node that was sent the rows cannot be reached any more. */
  void onUnreachable(NodeName peer) {
    if (ended) {
      return;
    }
    if (!owners.include(peer)) {
      onStandInFailed(peer);
    } else if (quorum.standInFor(peer) == null) {
      replace(peer);
      onProgress.run();
    }
  }

  private void onStandInFailed(NodeName standIn) {
    NodeName owner = quorum.ownerBehind(standIn);
    if (owner != null && standIn.equals(quorum.standInFor(owner))) {
      replace(owner);
      onProgress.run();
    }
  }
}
