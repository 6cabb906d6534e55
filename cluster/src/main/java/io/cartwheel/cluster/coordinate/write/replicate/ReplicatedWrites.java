package io.cartwheel.cluster.coordinate.write.replicate;

import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.MergeOutbox;
import io.cartwheel.cluster.coordinate.operation.PeerRequester;
import io.cartwheel.cluster.coordinate.operation.PendingRequest;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.write.PendingWrite;
import io.cartwheel.cluster.message.ForwardMessages;
import io.cartwheel.cluster.message.ForwardMessages.Forwarded.Outcome;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.storage.Durability;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes that have been executed together, until they are acknowledged and every owner has their
 * rows or a hint. Each is acknowledged once its write quorum has stored the rows, this node
 * included unless its storage engine has stalled.
 *
 * <p>If another owner has forwarded a write, and the two nodes are a quorum, that owner gets the
 * rows only after this node has stored them, with the reply piggybacked. It answers its client as
 * soon as it has stored them too, which saves a round trip.
 */
public final class ReplicatedWrites implements Replication.Listener, ReplicationRound.Step {

  /** A longer reply is not worth holding the rows back for. */
  private static final int MAX_PIGGYBACKED_BYTES = 4 << 10;

  /** What this takes in memory besides the rows. */
  private static final int OVERHEAD_BYTES = 512;

  private final RequestShard shard;
  private final ReplicationRound round;
  private final List<PendingWrite> writes;
  private final Mutation mutation;
  private final Replication[] replications;
  private final long begunMachineNanos;
  private final long begunNanos;
  private boolean isStoredHere;

  /** The memory that it has taken to wait for the last owners; 0 unless it does. */
  private long lingeringBytes;

  private boolean isFinished;

  /** The writes whose replies travel with the rows; all from one peer. */
  private List<PendingWrite> piggybacked = List.of();

  private @Nullable Runnable onSent;
  private @Nullable Runnable onAnswered;

  public ReplicatedWrites(
      RequestShard shard,
      ReplicationRound round,
      WholeTransfers transfers,
      List<PendingWrite> writes,
      Mutation mutation) {
    this.shard = shard;
    this.round = round;
    this.writes = writes;
    this.mutation = mutation;
    this.begunMachineNanos = shard.time().machineNanos();
    this.begunNanos = shard.time().nanosAt(begunMachineNanos);
    this.replications = new Replication[mutation.sets().size()];
    for (int i = 0; i < replications.length; i++) {
      replications[i] = new Replication(shard, mutation, mutation.sets().get(i), transfers, this);
    }
  }

  /**
   * Sends the rows, in the turn that has staged them. They may leave before this node's commit,
   * because a dot is never used twice.
   *
   * @param durability of this node's copy; no owner is kept waiting for a sync
   */
  public void start(Durability durability) {
    round.add(this);
    if (replications.length == 1 && durability == Durability.BUFFERED) {
      choosePiggybacked(replications[0]);
    }
    for (Replication replication : replications) {
      replication.start();
    }
    awaitDeadline(begunNanos);
  }

  private void choosePiggybacked(Replication replication) {
    NodeName chosen = null;
    for (int i = 0; i < writes.size(); i++) {
      PendingWrite write = writes.get(i);
      if (write.hasRows()
          && write.requester() instanceof PeerRequester<?> from
          && (chosen == null || chosen.equals(from.peer()))
          && piggybacked.size() < Message.Batch.MAX_MESSAGES
          && from.resultBytes() <= MAX_PIGGYBACKED_BYTES
          && replication.isQuorumWith(from.peer(), write.write().w())) {
        piggybacked = chosen == null ? new ArrayList<>(writes.size()) : piggybacked;
        piggybacked.add(write);
        chosen = from.peer();
      }
    }
    if (chosen != null) {
      replication.holdBack(chosen);
    }
  }

  /** Whether the rows have left for all owners that can be reached. */
  public boolean hasSent() {
    return piggybacked.isEmpty() || isStoredHere || !replications[0].isPiggybacking();
  }

  /** Runs a task once that is so. */
  public void whenSent(Runnable task) {
    onSent = task;
  }

  /** Runs a task once all writes have been answered. */
  public void whenAnswered(Runnable task) {
    onAnswered = task;
    runTasks();
  }

  /** The rows have been stored here. */
  public void onStoredHere() {
    if (isFinished) {
      // The commit was held up for longer than anybody waited.
      return;
    }
    isStoredHere = true;
    for (Replication replication : replications) {
      replication.onStored(shard.self());
    }
    if (!piggybacked.isEmpty() && replications[0].isPiggybacking()) {
      List<ForwardMessages.Forwarded> replies = new ArrayList<>(piggybacked.size());
      for (PendingWrite write : piggybacked) {
        replies.add(peerOf(write).reply(stored(write, 2)));
      }
      replications[0].sendHeldBack(replies);
    }
    onProgress();
  }

  private static PeerRequester<?> peerOf(PendingWrite write) {
    return (PeerRequester<?>) write.requester();
  }

  @Override
  public void onRepliesDelivered() {
    for (PendingWrite write : piggybacked) {
      if (!write.isEnded()) {
        peerOf(write).suppressReply();
        write.end(stored(write, 2));
      }
    }
  }

  @Override
  public MergeOutbox.Envelope envelopeFor(NodeName to, long bytes) {
    return shard.merges().envelopeFor(round, to, bytes);
  }

  @Override
  public void wakeAt(long nanos) {
    round.wakeAt(nanos);
  }

  /** Acknowledges the writes whose quorums are met, and ends if nothing is left to do. */
  @Override
  public void onProgress() {
    runTasks();
    if (!isStoredHere || isFinished) {
      return;
    }
    boolean isAnyOpen = false;
    for (int i = 0; i < writes.size(); i++) {
      PendingWrite write = writes.get(i);
      if (!write.isEnded() && !write.hasRows()) {
        write.end(AttemptResult.UNCHANGED);
      } else if (!write.isEnded() && !isPiggybacked(write) && shortOfQuorum(write) == null) {
        write.end(stored(write, fewestOwners()));
      }
      isAnyOpen |= !write.isEnded();
    }
    if (!isAnyOpen && !isFinished && (isComplete() || !mayLinger())) {
      finish();
    }
    runTasks();
  }

  private void runTasks() {
    Runnable task = onSent;
    if (task != null && (hasSent() || isFinished)) {
      onSent = null;
      task.run();
    }
    task = onAnswered;
    if (task != null && writes.stream().allMatch(PendingWrite::isEnded)) {
      onAnswered = null;
      task.run();
    }
  }

  private boolean isPiggybacked(PendingWrite write) {
    return !piggybacked.isEmpty()
        && replications[0].isPiggybacking()
        && piggybacked.contains(write);
  }

  /** A replica set in which too few have stored the write; null if there is none. */
  private @Nullable Replication shortOfQuorum(PendingWrite write) {
    for (Replication replication : replications) {
      if (!replication.meets(replication.quorum(write.write().w()))) {
        return replication;
      }
    }
    return null;
  }

  private AttemptResult stored(PendingWrite write, int owners) {
    return AttemptResult.of(Outcome.DONE, owners, replications[0].quorum(write.write().w()).size());
  }

  private int fewestOwners() {
    int fewest = Integer.MAX_VALUE;
    for (Replication replication : replications) {
      fewest = Math.min(fewest, replication.storedOwners());
    }
    return fewest;
  }

  private boolean isComplete() {
    for (Replication replication : replications) {
      if (!replication.isComplete()) {
        return false;
      }
    }
    return true;
  }

  /** Acknowledged writes wait for their last owners only while there is memory for that. */
  private boolean mayLinger() {
    if (lingeringBytes == 0) {
      long bytes = OVERHEAD_BYTES + mutation.dropPatchedValues();
      lingeringBytes = shard.tryLinger(bytes) ? bytes : 0;
    }
    return lingeringBytes > 0;
  }

  private void awaitDeadline(long nowNanos) {
    long nextDeadline = lastDeadlineNanos();
    for (int i = 0; i < writes.size(); i++) {
      PendingWrite write = writes.get(i);
      nextDeadline =
          !write.isEnded() && write.hasRows()
              ? Math.min(nextDeadline, write.deadlineNanos())
              : nextDeadline;
    }
    wakeAt(Math.max(nowNanos + 1, nextDeadline));
  }

  /** Rows without a write are those of an earlier attempt, and get as long as any others. */
  private long lastDeadlineNanos() {
    return writes.isEmpty()
        ? begunNanos + shard.settings().requestTimeoutNanos()
        : PendingRequest.lastDeadlineNanos(writes);
  }

  @Override
  public void onTime(long nowNanos) {
    for (int i = 0; i < writes.size() && !isFinished; i++) {
      if (!writes.get(i).isEnded() && writes.get(i).deadlineNanos() <= nowNanos) {
        onDeadline(writes.get(i));
      }
    }
    if (isFinished) {
      return;
    }
    if (lastDeadlineNanos() <= nowNanos) {
      finish();
      return;
    }
    for (Replication replication : replications) {
      replication.onTime(nowNanos);
    }
    awaitDeadline(nowNanos);
    onProgress();
  }

  private void onDeadline(PendingWrite write) {
    if (isPiggybacked(write)) {
      // The other owners may be a quorum without the forwarder.
      replications[0].stopPiggybacking();
      onProgress();
    }
    if (!write.isEnded() && mayDoWithoutOwnCopy(write)) {
      write.end(stored(write, fewestOwners()));
    }
    int w = write.write().w();
    int needed = write.hasRows() ? replications[0].quorum(w).size() : 1;
    if (!write.isEnded()
        && write.hasTimedOut(shard.time(), begunMachineNanos, needed, !isStoredHere)
        && write.hasRows()) {
      Replication worst = Objects.requireNonNullElse(shortOfQuorum(write), replications[0]);
      write.end(AttemptResult.of(Outcome.NO_QUORUM, worst.acks.count(), worst.quorum(w).size()));
    }
  }

  /**
   * A write that was staged just as the engine stalled cannot go to another coordinator, but the
   * other owners may be its quorum. During a move, only the commit here tells the new owner of it.
   */
  private boolean mayDoWithoutOwnCopy(PendingWrite write) {
    return write.hasRows()
        && shard.rows().isStalledForLong()
        && !mutation.isSyncedOnlyHere()
        && shard.ring().owners(replications[0].owners.partition()).isSettled()
        && shortOfQuorum(write) == null;
  }

  /** Leaves the rest to hints. */
  private void finish() {
    isFinished = true;
    round.onStepFinished();
    if (lingeringBytes > 0) {
      shard.onLingered(lingeringBytes);
    }
    for (Replication replication : replications) {
      replication.end();
    }
    for (int i = 0; i < writes.size(); i++) {
      // Only a write without rows can be left, if this node's commit has not come in time.
      writes.get(i).end(AttemptResult.UNKNOWN);
    }
    runTasks();
  }

  @Override
  public void onReachable(NodeName peer) {
    for (int i = 0; i < replications.length && !isFinished; i++) {
      replications[i].onReachable(peer);
    }
  }
}
