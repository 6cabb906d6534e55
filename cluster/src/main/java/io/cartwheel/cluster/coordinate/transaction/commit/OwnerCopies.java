package io.cartwheel.cluster.coordinate.transaction.commit;

import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.Attempt;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.TransactionMessages.ForgetRecord;
import io.cartwheel.cluster.message.TransactionMessages.StoreRecord;
import io.cartwheel.cluster.message.TransactionMessages.Verdict;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Calls;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.NullMarked;

/**
 * Stores a committed record at the owners that merge it in several slices, before they get the
 * first. Such an owner's log then has the record before the floor, so its disk can complete the
 * transaction by itself after a power loss, even if the witness does not come back. The owner keeps
 * and delivers the record as a witness does, but is never asked about the outcome.
 *
 * <p>An owner that is slow or has no room goes without. To wait for room could deadlock two records
 * that each hold the room of one witness. On the shard's loop only.
 */
@NullMarked
public final class OwnerCopies extends Operation {
  private final Attempt attempt;
  private final CommitRecord record;
  private final Runnable done;
  private final Set<NodeName> holders = new TreeSet<>();
  private int awaited;
  private long dueNanos;

  public OwnerCopies(RequestShard shard, Attempt attempt, CommitRecord record, Runnable done) {
    super(shard);
    // The owners are none of its witnesses, whose directories a strict attempt names.
    this.attempt = attempt.lenient();
    this.record = record;
    this.done = done;
  }

  /**
   * @param storedChunks how many a node has confirmed as a witness
   */
  public void start(ToIntFunction<NodeName> storedChunks) {
    for (CommitRecord.Share share : record.shares()) {
      if (share.slices().size() > 1) {
        holders.addAll(shard.ring().owners(share.partition(), share.copies()).committed());
      }
    }
    holders.removeIf(owner ->
        !shard.health().isReachable(owner)
            || shard.health().isImpaired(owner)
            || shard.health().isLagging(owner));
    awaited = holders.size() + 1;
    holders.forEach(owner -> new Copy(owner, storedChunks.applyAsInt(owner)).send());
    onCopyEnded();
  }

  /** The record is delivered. Otherwise its holders ask the executor, and deliver it themselves. */
  public void forget() {
    for (NodeName owner : holders) {
      if (!attempt.witnesses().contains(owner)) {
        shard.calls().tell(owner, id -> new ForgetRecord(id, attempt.id()));
      }
    }
  }

  private void onCopyEnded() {
    if (--awaited == 0) {
      finish();
    }
  }

  @Override
  protected void onTimer() {
    if (shard.time().nanos() < dueNanos) {
      setTimerAt(dueNanos);
    } else {
      finish();
    }
  }

  private void finish() {
    if (!isEnded()) {
      end();
      done.run();
    }
  }

  private final class Copy implements Calls.Answer {
    private final NodeName owner;
    private int index;

    Copy(NodeName owner, int index) {
      this.owner = owner;
      this.index = index;
    }

    void send() {
      if (index == record.chunkCount() || call(owner, this, this::message) == 0) {
        onCopyEnded();
      } else {
        dueNanos = shard.time().nanos() + shard.settings().requestTimeoutNanos();
        setTimerAt(dueNanos);
      }
    }

    private Message message(long id) {
      return new StoreRecord(
          id,
          attempt,
          index,
          record.chunkCount(),
          record.chunk(index),
          shard.hybrid().tick(),
          /* toDisk= */ false,
          null);
    }

    @Override
    public void onReply(NodeName from, Message.Reply reply) {
      closeCall(reply.id());
      if (reply instanceof Verdict stored && stored.yes()) {
        index++;
        send();
      } else {
        onCopyEnded();
      }
    }

    @Override
    public void onDisconnected(long id, NodeName peer) {
      onReply(peer, new Verdict(id, false));
    }
  }
}
