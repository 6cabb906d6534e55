package io.cartwheel.cluster.coordinate.transaction.commit;

import io.cartwheel.cluster.coordinate.operation.CoordinatorSettings;
import io.cartwheel.cluster.coordinate.operation.Deadline;
import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.Attempt;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.TransactionMessages.StoreRecord;
import io.cartwheel.cluster.message.TransactionMessages.Verdict;
import io.cartwheel.cluster.ring.NodeName;
import java.util.ArrayList;
import java.util.List;

/**
 * Sends a commit record to the attempt's witnesses, chunk by chunk, until its {@link CommitRule} is
 * met. A record without rows only needs a witness's word that the attempt is not fenced, which
 * shows that none of its locks was broken while it read.
 */
public final class RecordSender extends Operation {
  /** It gives up after so many request timeouts without progress, or later in a busy cluster. */
  private static final int PATIENCE = 2;

  /**
   * After this part of a replica timeout, a sync at one witness takes the place of a second copy.
   */
  private static final int SYNC_WAITS_PER_TIMEOUT = 20;

  /** What the executor knows in the end. */
  public enum Decision {
    COMMITTED,
    /** No witness has been sent all rows, so none can ever deliver them. */
    NOT_COMMITTED,
    IN_DOUBT
  }

  /** The attempt. */
  public interface Listener {
    /** The last chunk of the rows is about to leave for the first time. */
    void onLastChunk();

    void onDecision(Decision decision);
  }

  private final class Copy {
    private final NodeName witness;
    private int index;
    private int timesSent;
    private long dueNanos;
    private boolean hasRefused;

    /** Whether the witness has confirmed the last chunk, but not as synced. */
    private boolean isWritten;

    /** The witness had no room, and owes no answer until the chunk is sent again. */
    private boolean isBackingOff;

    Copy(NodeName witness) {
      this.witness = witness;
    }

    boolean isStalled() {
      return !hasRefused && !reachable().test(witness) && shard.health().mayResume(witness);
    }

    void send() {
      int sent = isWritten ? index - 1 : index;
      boolean toDisk = rule == CommitRule.SYNCED_COPY || isWritten;
      byte[] chunk = record.chunk(sent);
      chunkBytes = chunk.length;
      if (!mayBeComplete && record.hasRows() && sent == record.chunkCount() - 1) {
        mayBeComplete = true;
        listener.onLastChunk();
      }
      long id =
          call(
              witness,
              (from, reply) -> onReply(sent, toDisk, reply),
              call ->
                  new StoreRecord(
                      call,
                      attempt,
                      sent,
                      record.chunkCount(),
                      chunk,
                      shard.hybrid().tick(),
                      toDisk,
                      merges.requestTo(witness)));
      long now = shard.time().nanos();
      long waitNanos = shard.settings().resendNanos(chunk.length, timesSent);
      if (timesSent == 0 && id != 0) {
        isBackingOff = false;
        deadline.allow(
            deadline.leftNanos()
                + CoordinatorSettings.transferMillis(chunk.length) * NANOS_PER_MILLI);
      }
      timesSent += id == 0 ? 0 : 1;
      dueNanos = now + (id == 0 ? shard.settings().retryPauseNanos() : waitNanos);
      setTimer(now, dueNanos - now);
    }

    private void onReply(int sent, boolean isSynced, Message.Reply reply) {
      closeCall(reply.id());
      if (isWritten) {
        if (isSynced && reply instanceof Verdict stored && stored.yes()) {
          finish(Decision.COMMITTED);
        }
        return;
      }
      if (sent == index) {
        isBackingOff = reply instanceof Message.Overloaded && mayAwaitMemory();
        // The pauses must not grow, or the record would lose its place in the RecordQueue.
        timesSent = isBackingOff ? 0 : timesSent;
      }
      if (sent != index || !(reply instanceof Verdict stored)) {
        return;
      }
      if (!stored.yes()) {
        hasRefused = true;
        if (copies.stream().allMatch(copy -> copy.hasRefused)) {
          finish(mayBeComplete ? Decision.IN_DOUBT : Decision.NOT_COMMITTED);
        }
      } else if (++index >= record.chunkCount()) {
        onWritten();
      } else {
        timesSent = 0;
        progressNanos = shard.time().machineNanos();
        deadline.restart();
        send();
      }
    }

    private void onWritten() {
      if (rule != CommitRule.TWO_COPIES || copies.stream().anyMatch(copy -> copy.isWritten)) {
        finish(Decision.COMMITTED);
        return;
      }
      isWritten = true;
      timesSent = 0;
      deadline.restart();
      long waitNanos = shard.settings().replicaTimeoutNanos() / SYNC_WAITS_PER_TIMEOUT;
      dueNanos = shard.time().nanos() + waitNanos;
      setTimer(waitNanos);
    }
  }

  private final Attempt attempt;
  private final CommitRecord record;
  private final WitnessMerges merges;
  private final CommitRule rule;
  private final Listener listener;
  private final List<Copy> copies = new ArrayList<>(2);
  private final Deadline deadline;
  private long progressNanos;
  private boolean mayBeComplete;
  private int chunkBytes;

  public RecordSender(
      RequestShard shard,
      Attempt attempt,
      CommitRecord record,
      WitnessMerges merges,
      CommitRule rule,
      Listener listener) {
    super(shard);
    this.attempt = attempt;
    this.record = record;
    this.merges = merges;
    this.rule = rule;
    this.listener = listener;
    this.deadline = shard.time().deadlineIn(PATIENCE * shard.settings().requestTimeoutNanos());
    this.progressNanos = shard.time().machineNanos();
    attempt.witnesses().forEach(witness -> copies.add(new Copy(witness)));
  }

  public void start() {
    copies.forEach(Copy::send);
  }

  /** How many chunks a node has confirmed; 0 unless it is a witness. */
  public int storedChunksAt(NodeName node) {
    return copies.stream()
        .filter(copy -> copy.witness.equals(node))
        .mapToInt(copy -> copy.index)
        .sum();
  }

  /**
   * A witness has room for one large record, until that is delivered. In a healthy cluster the next
   * one waits for this as for a lock.
   */
  private boolean mayAwaitMemory() {
    return CommitRecord.isLarge(record.chunkCount(), chunkBytes)
        && shard.health().isHealthy()
        && shard.time().mayAwaitLock(progressNanos);
  }

  @Override
  protected void onTimer() {
    long now = shard.time().nanos();
    if (copies.stream().anyMatch(copy -> copy.isBackingOff) && mayAwaitMemory()) {
      // The pause before a large chunk is retried can outlast the deadline.
      deadline.restart();
    }
    if (copies.stream().anyMatch(Copy::isStalled)) {
      deadline.allow(shard.settings().attemptTimeoutNanos());
    }
    if (deadline.hasPassed() || shard.hasLostAllMembers()) {
      // Even if the record is incomplete: another attempt would double the client's wait.
      finish(record.hasRows() ? Decision.IN_DOUBT : Decision.NOT_COMMITTED);
      return;
    }
    setTimer(now, deadline.leftNanos());
    for (Copy copy : copies) {
      if (copy.hasRefused) {
        continue;
      }
      if (now >= copy.dueNanos) {
        copy.send();
      } else {
        setTimer(now, copy.dueNanos - now);
      }
    }
  }

  private void finish(Decision decision) {
    end();
    listener.onDecision(decision);
  }
}
