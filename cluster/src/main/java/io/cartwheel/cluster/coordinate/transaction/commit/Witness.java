package io.cartwheel.cluster.coordinate.transaction.commit;

import io.cartwheel.cluster.coordinate.operation.Deadline;
import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.format.Feature;
import io.cartwheel.cluster.memory.OverdraftBudget;
import io.cartwheel.cluster.message.Attempt;
import io.cartwheel.cluster.message.BulkMessages.ApplyAll;
import io.cartwheel.cluster.message.BulkMessages.Part;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.TransactionMessages.AskOutcome;
import io.cartwheel.cluster.message.TransactionMessages.Inquire;
import io.cartwheel.cluster.message.TransactionMessages.MergeRequest;
import io.cartwheel.cluster.message.TransactionMessages.StoreRecord;
import io.cartwheel.cluster.message.TransactionMessages.Verdict;
import io.cartwheel.cluster.message.VoteMessages;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.TransactionStorage;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.storage.Durability;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The commit records that one shard keeps for other nodes' transactions. A complete record is a
 * committed one, so recovery never undoes anything: if the executor does not report the record
 * delivered, the witness delivers it. An attempt whose record is not here when an owner asks is
 * <em>fenced</em>, and can no longer commit here. On the shard's loop only.
 */
public final class Witness {
  private static final Logger log = LoggerFactory.getLogger(Witness.class);

  /** An executor may leave so many questions unanswered, a request timeout apart. */
  private static final int PATIENCE = 2;

  private final RequestShard shard;
  private final TransactionStorage storage;
  private final OverdraftBudget<RequestId> budget;
  private final AtomicInteger overdue;
  private final Map<RequestId, Kept> records = new LinkedHashMap<>();
  private final Map<RequestId, SecondOpinion> opinions = new LinkedHashMap<>();
  private final Fences fences;
  private final RecordQueue queue;
  private final Confirmations confirmations;
  private final RecoveryHistory history = new RecoveryHistory();
  private final UndeliveredRecords undelivered = new UndeliveredRecords();

  /**
   * @param budget for the records of all shards
   * @param overdue counts those of them that their executors have not delivered promptly
   */
  public Witness(
      RequestShard shard,
      TransactionStorage storage,
      OverdraftBudget<RequestId> budget,
      AtomicInteger overdue,
      Fences fences) {
    this.fences = fences;
    this.shard = shard;
    this.storage = storage;
    this.budget = budget;
    this.overdue = overdue;
    this.queue = new RecordQueue(shard, budget);
    this.confirmations = new Confirmations(shard);
  }

  /** Takes over a record from the disk, which has been counted as overdue. */
  public void restore(StoredRecord record) {
    Kept kept = new Kept(record, budget.open(record.attempt().id())).start();
    records.put(record.attempt().id(), kept);
    kept.isOverdue = true;
    kept.isStored = record.isComplete();
    kept.takeOver();
  }

  /**
   * @param merger merges this node's own shares of a committed record, and answers the executor
   */
  public void onStore(NodeName from, StoreRecord asked, Consumer<ApplyAll> merger) {
    history.onChunk(asked);
    Kept kept = records.get(asked.attemptId());
    int have = kept == null ? 0 : kept.record.chunks().size();
    OverdraftBudget<RequestId>.Account memory =
        kept == null ? budget.open(asked.attemptId()) : kept.memory;
    if (asked.index() > have
        || (kept == null && (isFenced(asked.attempt()) || !shard.isRecent(asked.sentTime())))) {
      shard.send(from, new Verdict(asked.id(), false));
      refuseMerge(from, asked);
    } else if (asked.count() == 0) {
      shard.send(from, new Verdict(asked.id(), true));
    } else if (asked.index() == have
        && (shard.rows().isStalled()
            || (kept == null && leavesToOthers(asked.attempt()))
            || !queue.tryAdmit(asked, memory))) {
      shard.send(from, new Message.Overloaded(asked.id()));
      refuseMerge(from, asked);
    } else {
      Kept taken = asked.index() == have ? add(kept, asked, memory) : Objects.requireNonNull(kept);
      shard
          .rows()
          .whenStored(
              asked.toDisk() ? Durability.SYNCED : Durability.BUFFERED,
              () -> {
                taken.isStored |= asked.index() == asked.count() - 1;
                confirmations.onStored(from, asked);
                mergeOwnShares(from, asked, merger);
              });
    }
  }

  /** Only once the chunk is stored: before that, the attempt has not committed. */
  private void mergeOwnShares(NodeName from, StoreRecord asked, Consumer<ApplyAll> merger) {
    MergeRequest merge = asked.merge();
    List<Part> parts =
        merge == null || asked.count() > 1
            ? List.of()
            : CommitRecord.readParts(asked.chunk(), merge.shares());
    if (merge == null || parts.isEmpty()) {
      refuseMerge(from, asked);
    } else {
      merger.accept(new ApplyAll(merge.id(), asked.attemptId(), asked.sentTime(), parts));
    }
  }

  /** This node has merged rows of the attempt, and is about to say so. */
  public void onMerged(RequestId attempt) {
    confirmations.release(attempt);
  }

  private void refuseMerge(NodeName from, StoreRecord asked) {
    if (asked.merge() != null) {
      shard.send(from, new Verdict(asked.merge().id(), false));
    }
  }

  /**
   * A clean stop leaves no record on the disk: after a rollback, 1.0.0 can fail to start with one.
   */
  private boolean leavesToOthers(Attempt attempt) {
    return shard.isStopped() && attempt.witnesses().size() > 1;
  }

  private Kept add(
      @Nullable Kept earlier, StoreRecord asked, OverdraftBudget<RequestId>.Account memory) {
    StoredChunk chunk =
        new StoredChunk(
            asked.attempt().lenient(),
            asked.index(),
            asked.count(),
            asked.sentTime(),
            asked.chunk());
    storage.stageChunk(chunk.name(), chunk.encode());
    Kept kept = earlier;
    if (kept == null) {
      kept = new Kept(new StoredRecord(chunk), memory).start();
      records.put(asked.attemptId(), kept);
    } else {
      kept.record.chunks().add(chunk);
    }
    return kept;
  }

  /** Adds the partitions of its {@link UndeliveredRecords}; from any thread. */
  public void addUndeliveredTo(BitSet partitions) {
    undelivered.addPartitionsTo(partitions);
  }

  /** The executor has delivered the record. */
  public void onForget(RequestId attempt) {
    queue.remove(attempt);
    Kept kept = records.get(attempt);
    if (kept != null) {
      kept.delete();
    }
  }

  /** An owner holds a lock of the attempt, and has given up on its executor. */
  public void onInquire(NodeName from, Inquire asked) {
    Kept kept = records.get(asked.attemptId());
    boolean isOpen = kept == null ? !isFenced(asked.attempt()) : !kept.record.isComplete();
    NodeName executor = asked.attempt().executor();
    boolean mayAnswer = shard.health().mayBeServing(executor) || shard.health().mayResume(executor);
    if (isOpen && mayAnswer) {
      opinions
          .computeIfAbsent(asked.attemptId(), id -> askExecutor(asked.attempt()))
          .add(from, asked);
    } else {
      decide(from, asked);
    }
  }

  private SecondOpinion askExecutor(Attempt attempt) {
    SecondOpinion opinion =
        new SecondOpinion(
            shard,
            attempt,
            undecided -> {
              opinions.remove(attempt.id());
              undecided.forEach(question -> decide(question.owner(), question.asked()));
            });
    opinion.ask();
    return opinion;
  }

  /** For a lock of a linearizable key: a denial is final, and a record is never denied. */
  private void decideStrictly(NodeName from, Inquire asked, @Nullable Kept kept) {
    boolean hasRecord = kept != null && kept.record.isComplete();
    if (kept != null) {
      kept.takeOver();
    }
    if (hasRecord) {
      shard.send(from, new Verdict(asked.id(), true));
    } else if (isForAnotherDirectory(asked.attempt())) {
      shard.send(from, new VoteMessages.Abstention(asked.id()));
    } else {
      fences.store(asked.attempt(), () -> shard.send(from, new Verdict(asked.id(), false)));
    }
  }

  private void decide(NodeName from, Inquire asked) {
    Kept kept = records.get(asked.attemptId());
    if (asked.attempt().isStrict()) {
      decideStrictly(from, asked, kept);
      return;
    }
    if (kept == null && shard.ring().isActive(Feature.BRIEF_FENCES) && !shard.rows().isStalled()) {
      // An executor that is only paused may still send the record, after this node's restart.
      fences.storeBriefly(asked.attempt(), () -> shard.send(from, new Verdict(asked.id(), false)));
      return;
    } else if (kept == null) {
      fences.add(asked.attempt());
    } else if (kept.record.isComplete() && !kept.isStored) {
      // Neither answer would be true yet; the owner asks again.
      return;
    } else if (!kept.hasTried) {
      kept.takeOver();
    }
    shard.send(
        from, new Verdict(asked.id(), kept != null && kept.record.isComplete() && !kept.hasTried));
  }

  /** The executor has given the attempt up, and wants to know what to tell its clients. */
  public void onAskOutcome(NodeName from, AskOutcome asked) {
    Attempt attempt = asked.attempt();
    Kept kept = records.get(attempt.id());
    if (history.wasDelivered(attempt)) {
      shard.send(from, new Verdict(asked.id(), true));
    } else if (kept != null && !kept.hasTried) {
      // The executor asks again.
      kept.takeOver();
    } else if (kept == null && history.isCompleteFor(attempt)) {
      fences.store(attempt, () -> shard.send(from, new Verdict(asked.id(), false)));
    } else {
      shard.send(from, new VoteMessages.Abstention(asked.id()));
    }
  }

  private boolean isFenced(Attempt attempt) {
    return fences.contains(attempt) || isForAnotherDirectory(attempt);
  }

  /**
   * Whether the attempt names another data directory, whose record or fence this one would lack.
   */
  private boolean isForAnotherDirectory(Attempt attempt) {
    return attempt.isStrict()
        && !attempt.directories().contains(shard.ring().directoryOf(shard.self()));
  }

  /** A record, until it is delivered. */
  private final class Kept extends Operation implements RecordDelivery.Listener {
    private final StoredRecord record;
    private final OverdraftBudget<RequestId>.Account memory;
    private boolean isStored;
    private boolean isOverdue;
    private int unanswered;
    private boolean isTakenOver;

    /** Until when its delivery waits for this node's disk; null before it has asked for a sync. */
    private @Nullable Deadline syncWait;

    private boolean isOnDisk;
    private @Nullable RecordDelivery delivery;

    /** Whether a delivery has ended short of a quorum. Locks no longer wait for the next. */
    private boolean hasTried;

    Kept(StoredRecord record, OverdraftBudget<RequestId>.Account memory) {
      super(Witness.this.shard);
      this.record = record;
      this.memory = memory;
    }

    Kept start() {
      setTimer(shard.settings().requestTimeoutNanos());
      return this;
    }

    @Override
    protected void onTimer() {
      setTimer(shard.settings().requestTimeoutNanos());
      if (!isOverdue) {
        isOverdue = true;
        overdue.incrementAndGet();
      }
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
      if (!record.isComplete()) {
        fences.add(record.attempt());
        delete();
      } else if (shard.ring().table() == null || !isStored) {
        setTimer(shard.settings().retryPauseNanos());
      } else if (delivery == null && !shard.ring().isSelfRemoved()) {
        deliver(record.decode());
      }
    }

    /**
     * Only the executor knew whether the record is a {@link DataMove}, and its failure may be the
     * start of a power loss. So a record of several shares is delivered as a synced one.
     */
    private void deliver(CommitRecord decoded) {
      undelivered.add(record.attempt().id(), decoded);
      boolean isSynced =
          decoded.sharesWithRows() > 1 && shard.ring().isActive(Feature.SYNCED_SLICES);
      if (!isSynced || !awaitsDisk()) {
        CommitRecord sent = isSynced ? decoded.synced(shard.thresholds()) : decoded;
        delivery = new RecordDelivery(shard, record.attempt().id(), sent, this);
        delivery.start();
      }
    }

    /** Keys are locked meanwhile, so a slow disk gets only one replica timeout. */
    private boolean awaitsDisk() {
      if (syncWait == null) {
        syncWait = shard.time().deadlineIn(shard.settings().replicaTimeoutNanos());
        shard.rows().whenOnDisk(() -> shard.loop().execute(this::onDisk));
      }
      boolean isWaiting = !isOnDisk && syncWait.leftNanos() > 0;
      if (isWaiting) {
        setTimer(syncWait.leftNanos());
      }
      return isWaiting;
    }

    private void onDisk() {
      isOnDisk = true;
      if (!isEnded()) {
        takeOver();
      }
    }

    @Override
    public void onQuorum(int owners) {
      undelivered.remove(record.attempt().id());
    }

    @Override
    public void onEnded(boolean isDelivered) {
      boolean hasLostOnlyPatch = Objects.requireNonNull(delivery).hasLostOnlyPatch();
      delivery = null;
      hasTried = true;
      if (isDelivered) {
        shard.metrics().transactions.recovered.inc();
        history.onDelivered(record.attempt());
        delete();
      } else if (hasLostOnlyPatch) {
        log.warn(
            "a transaction of {} has edited a string that was overwritten, expired or lost at all its owners before the edit reached them; the edit is dropped",
            record.attempt().executor());
        history.onDeliveredInPart(record.attempt());
        delete();
      }
    }

    void delete() {
      if (isEnded()) {
        return;
      }
      end();
      records.remove(record.attempt().id());
      if (isTakenOver) {
        undelivered.remove(record.attempt().id());
      }
      for (StoredChunk chunk : record.chunks()) {
        storage.stageChunk(chunk.name(), null);
      }
      memory.releaseAll();
      if (isOverdue) {
        overdue.decrementAndGet();
      }
    }

    @Override
    protected void onReachable(NodeName peer) {
      if (isTakenOver) {
        takeOver();
      }
    }
  }
}
