package io.cartwheel.cluster.coordinate.transaction.commit;

import io.cartwheel.cluster.coordinate.operation.CoordinatorSettings;
import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.Attempt;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.TransactionMessages.StoreRecord;
import io.cartwheel.cluster.message.TransactionMessages.Verdict;
import io.cartwheel.cluster.ring.NodeName;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Sends a commit record to the attempt's witnesses, chunk by chunk, until one of them has stored
 * all of it. A record without rows only needs a witness's word that the attempt is not fenced,
 * which shows that none of its locks was broken while it read.
 */
public final class RecordSender extends Operation {
  /** It gives up after so many request timeouts without progress, or later in a busy cluster. */
  private static final int PATIENCE = 2;

  private static final int MAX_DOUBLINGS = 3;

  private final class Copy {
    private final NodeName witness;
    private int index;
    private int timesSent;
    private long dueNanos;
    private boolean hasRefused;

    Copy(NodeName witness) {
      this.witness = witness;
    }

    void send() {
      int sent = index;
      byte[] chunk = chunk(sent);
      long id =
          call(
              witness,
              (from, reply) -> onReply(sent, reply),
              call ->
                  new StoreRecord(
                      call,
                      attempt,
                      sent,
                      record.chunkCount(),
                      chunk,
                      shard.hybrid().tick(),
                      toDisk));
      long now = shard.time().nanos();
      long waitNanos =
          shard.settings().replicaTimeoutNanos(chunk.length) << Math.min(timesSent, MAX_DOUBLINGS);
      deadlineNanos +=
          timesSent == 0 && id != 0
              ? CoordinatorSettings.transferMillis(chunk.length) * NANOS_PER_MILLI
              : 0;
      timesSent += id == 0 ? 0 : 1;
      dueNanos = now + (id == 0 ? shard.settings().retryPauseNanos() : waitNanos);
      setTimer(now, dueNanos - now);
    }

    private void onReply(int sent, Message.Reply reply) {
      closeCall(reply.id());
      if (sent != index || !(reply instanceof Verdict stored)) {
        return;
      }
      if (!stored.yes()) {
        hasRefused = true;
        if (copies.stream().allMatch(copy -> copy.hasRefused)) {
          finish(false);
        }
      } else if (++index >= record.chunkCount()) {
        finish(true);
      } else {
        timesSent = 0;
        onProgress();
        send();
      }
    }
  }

  private final Attempt attempt;
  private final CommitRecord record;
  private final boolean toDisk;
  private final Consumer<Boolean> done;
  private final List<Copy> copies = new ArrayList<>(2);
  private long progressMachineNanos;
  private long deadlineNanos;
  private int encodedIndex = -1;
  private byte[] encoded = {};

  /**
   * @param toDisk whether the record must be on a witness's disk
   * @param done told true if the attempt has committed, and false if that is not known
   */
  public RecordSender(
      RequestShard shard,
      Attempt attempt,
      CommitRecord record,
      boolean toDisk,
      Consumer<Boolean> done) {
    super(shard);
    this.attempt = attempt;
    this.record = record;
    this.toDisk = toDisk;
    this.done = done;
    attempt.witnesses().forEach(witness -> copies.add(new Copy(witness)));
  }

  public void start() {
    onProgress();
    copies.forEach(Copy::send);
  }

  private void onProgress() {
    progressMachineNanos = shard.time().machineNanos();
    deadlineNanos = shard.time().nanos() + PATIENCE * shard.settings().requestTimeoutNanos();
  }

  /** The witnesses usually want the same chunk one after the other. */
  private byte[] chunk(int index) {
    if (index != encodedIndex && record.hasRows()) {
      encoded = record.chunk(index);
      encodedIndex = index;
    }
    return encoded;
  }

  @Override
  protected void onTimer() {
    long now = shard.time().nanos();
    if (now >= deadlineNanos) {
      deadlineNanos = shard.time().deadlineAfter(deadlineNanos, progressMachineNanos);
    }
    if (now >= deadlineNanos) {
      finish(false);
      return;
    }
    setTimer(now, deadlineNanos - now);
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

  @Override
  protected void onReachable(NodeName peer) {
    // What could not be sent is tried again after a short pause.
  }

  private void finish(boolean isCommitted) {
    end();
    done.accept(isCommitted);
  }
}
