package io.cartwheel.cluster.coordinate.transaction.commit;

import io.cartwheel.cluster.coordinate.operation.Deadline;
import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.environment.Invariants;
import io.cartwheel.cluster.memory.OverdraftBudget;
import io.cartwheel.cluster.message.Attempt;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.TransactionMessages.Inquire;
import io.cartwheel.cluster.message.TransactionMessages.Verdict;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.TransactionStorage;
import io.cartwheel.cluster.version.RequestId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One commit record at a {@link Witness}, from its first chunk to its deletion. It asks after its
 * executor, and delivers itself if that is not going to. On the shard's loop only.
 */
@NullMarked
final class WitnessedRecord extends Operation implements RecordDelivery.Listener {
  private static final Logger log = LoggerFactory.getLogger(WitnessedRecord.class);

  /** An executor may leave so many questions unanswered, a request timeout apart. */
  private static final int PATIENCE = 2;

  /** Only a record that is still {@link #RECEIVING} may be fenced. */
  enum Phase {
    /** Chunks are missing, so the attempt has not committed here. */
    RECEIVING,
    /** All chunks are here, and the last is on its way to the log. */
    STORING,
    /** The record is stored, so the attempt has committed, and its executor delivers the rows. */
    COMMITTED,
    /** This witness delivers the rows, and tells the owners to keep their locks for them. */
    DELIVERING,
    /** A delivery has ended short of a quorum, and locks that can time out await no other. */
    UNDELIVERED,
    /** This witness delivers the rows once more. */
    REDELIVERING,
    /** The record has been delivered, or fenced while it was incomplete. */
    DELETED;

    /** Returns {@code next}, and fails unless it may follow this phase. */
    Phase to(Phase next) {
      boolean isAllowed =
          switch (this) {
            case RECEIVING -> next == STORING || next == DELETED;
            case STORING -> next == COMMITTED || next == DELETED;
            case COMMITTED -> next == DELIVERING || next == DELETED;
            case DELIVERING, REDELIVERING -> next == UNDELIVERED || next == DELETED;
            case UNDELIVERED -> next == REDELIVERING || next == DELETED;
            case DELETED -> false;
          };
      return Invariants.checkTransition(this, next, isAllowed);
    }
  }

  /**
   * What the records of one witness share.
   *
   * @param overdue counts the node's records that their executors have not delivered promptly
   * @param onDeleted is told the attempt of a deleted record
   */
  record Ports(
      TransactionStorage storage,
      Fences fences,
      RecoveryHistory history,
      UndeliveredRecords undelivered,
      AtomicInteger overdue,
      Consumer<RequestId> onDeleted) {}

  private final Ports ports;
  private final StoredRecord record;
  private final OverdraftBudget<RequestId>.Account memory;
  private Phase phase;
  private boolean isOverdue;
  private int unanswered;

  /** Whether the executor is not going to finish; it can turn out so in any phase. */
  private boolean isTakenOver;

  /** Until when its delivery waits for this node's disk; null before it has asked for a sync. */
  private @Nullable Deadline syncWait;

  private boolean isOnDisk;
  private final List<Runnable> onDeleted = new ArrayList<>(0);

  /** Null unless one is under way. */
  private @Nullable RecordDelivery delivery;

  WitnessedRecord(
      RequestShard shard,
      Ports ports,
      StoredRecord record,
      OverdraftBudget<RequestId>.Account memory) {
    super(shard);
    this.ports = ports;
    this.record = record;
    this.memory = memory;
    this.phase = record.isComplete() ? Phase.STORING : Phase.RECEIVING;
  }

  WitnessedRecord start() {
    setTimer(shard.settings().requestTimeoutNanos());
    return this;
  }

  Phase phase() {
    return phase;
  }

  OverdraftBudget<RequestId>.Account memory() {
    return memory;
  }

  int chunkCount() {
    return record.chunks().size();
  }

  boolean isComplete() {
    return record.isComplete();
  }

  /** Whether a delivery has ended short of a quorum. */
  boolean hasTried() {
    return phase == Phase.UNDELIVERED || phase == Phase.REDELIVERING;
  }

  void add(StoredChunk next) {
    Invariants.check(phase == Phase.RECEIVING, "a complete record gets no further chunk");
    record.chunks().add(next);
    if (record.isComplete()) {
      phase = phase.to(Phase.STORING);
    }
  }

  /** The last chunk is stored. It may have come twice, and the executor may have finished since. */
  void onStored() {
    Invariants.check(phase != Phase.RECEIVING, "only a complete record is confirmed");
    if (phase == Phase.STORING) {
      phase = phase.to(Phase.COMMITTED);
    }
  }

  /** A previous process has left the record, and this one has counted it as overdue. */
  void onRestored() {
    isOverdue = true;
    if (record.isComplete()) {
      onStored();
    }
    takeOver();
  }

  void markOverdue() {
    if (!isOverdue) {
      isOverdue = true;
      ports.overdue.incrementAndGet();
    }
  }

  @Override
  protected void onTimer() {
    setTimer(shard.settings().requestTimeoutNanos());
    markOverdue();
    Attempt attempt = record.attempt();
    if (isTakenOver || isExecutorMissing()) {
      takeOver();
    } else {
      unanswered++;
      call(attempt.executor(), this::onExecutor, id -> new Inquire(id, attempt, false));
    }
  }

  /**
   * Taking over an incomplete record fences it, which needs the patience of a {@link
   * SecondOpinion}.
   */
  private boolean isExecutorMissing() {
    NodeName executor = record.attempt().executor();
    long silentNanos = unanswered * shard.settings().requestTimeoutNanos();
    return (unanswered >= PATIENCE || !shard.health().mayBeServing(executor))
        && (record.isComplete() || !SecondOpinion.mayBeStalled(shard, executor, silentNanos));
  }

  private void onExecutor(NodeName from, Message.Reply reply) {
    closeCall(reply.id());
    unanswered = 0;
    if (reply instanceof Verdict isAtWork && !isAtWork.yes()) {
      takeOver();
    }
  }

  /** The executor is not going to finish. */
  void takeOver() {
    isTakenOver = true;
    switch (phase) {
      case RECEIVING -> {
        ports.fences.add(record.attempt());
        delete();
      }
      case STORING -> setTimer(shard.settings().retryPauseNanos());
      case COMMITTED, UNDELIVERED -> {
        if (shard.ring().table() == null) {
          setTimer(shard.settings().retryPauseNanos());
        } else if (!shard.ring().isSelfRemoved()) {
          deliver(record.decode());
        }
      }
      case DELIVERING, REDELIVERING, DELETED -> {}
    }
  }

  /**
   * Only the executor knew whether the record is a {@link DataMove}, and its failure may be the
   * start of a power loss. So a record of several shares is delivered as a synced one.
   */
  private void deliver(CommitRecord decoded) {
    ports.undelivered.add(record.attempt().id(), decoded);
    boolean isSynced = decoded.sharesWithRows() > 1;
    Keyspaces keyspaces = shard.ring().keyspaces();
    boolean isStrict = decoded.shares().stream().anyMatch(share -> share.hasStrictKey(keyspaces));
    if (!(isSynced || isStrict) || !awaitsDisk(isStrict)) {
      phase = phase.to(hasTried() ? Phase.REDELIVERING : Phase.DELIVERING);
      CommitRecord sent = isSynced ? decoded.synced(shard.thresholds()) : decoded;
      delivery = new RecordDelivery(shard, record.attempt().id(), sent, this);
      delivery.start();
    }
  }

  /**
   * Keys are locked meanwhile, so a slow disk gets only one replica timeout. But for strict keys
   * this may be the only copy, which has committed only once it is synced.
   */
  private boolean awaitsDisk(boolean isStrict) {
    if (syncWait == null) {
      syncWait = shard.time().deadlineIn(shard.settings().replicaTimeoutNanos());
      shard.rows().whenOnDisk(() -> shard.loop().execute(this::onDisk));
    }
    boolean isWaiting = !isOnDisk && syncWait.leftNanos() > 0;
    if (isWaiting) {
      setTimer(syncWait.leftNanos());
    }
    return isWaiting || (isStrict && !isOnDisk);
  }

  private void onDisk() {
    isOnDisk = true;
    takeOver();
  }

  @Override
  public void onQuorum(int owners) {
    ports.undelivered.remove(record.attempt().id());
  }

  @Override
  public void onEnded(boolean isDelivered) {
    if (isDelivered) {
      shard.metrics().transactions.recovered.inc();
      ports.history.onDelivered(record.attempt());
      delete();
    } else if (Objects.requireNonNull(delivery).hasLostOnlyPatch()) {
      log.warn(
          "a transaction of {} has edited a string that was overwritten, expired or lost at all its owners before the edit reached them; the edit is dropped",
          record.attempt().executor());
      ports.history.onDeliveredInPart(record.attempt());
      delete();
    } else if (phase != Phase.DELETED) {
      phase = phase.to(Phase.UNDELIVERED);
    }
    delivery = null;
  }

  void whenDeleted(Runnable task) {
    onDeleted.add(task);
  }

  /** The executor may report its own delivery while this witness's is under way. */
  void delete() {
    if (phase == Phase.DELETED) {
      return;
    }
    phase = phase.to(Phase.DELETED);
    end();
    ports.onDeleted.accept(record.attempt().id());
    if (isTakenOver) {
      ports.undelivered.remove(record.attempt().id());
    }
    for (StoredChunk chunk : record.chunks()) {
      ports.storage.stageChunk(chunk.name(), null);
    }
    memory.releaseAll();
    onDeleted.forEach(Runnable::run);
    if (isOverdue) {
      ports.overdue.decrementAndGet();
    }
  }

  @Override
  protected void onReachable(NodeName peer) {
    if (isTakenOver) {
      takeOver();
    }
  }
}
