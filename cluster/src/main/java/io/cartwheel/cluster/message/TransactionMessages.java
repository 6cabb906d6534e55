package io.cartwheel.cluster.message;

import io.cartwheel.cluster.collection.Excerpt;
import io.cartwheel.cluster.collection.PackSwap;
import io.cartwheel.cluster.message.Message.AboutAttempt;
import io.cartwheel.cluster.message.Message.TransactionReply;
import io.cartwheel.cluster.message.Message.TransactionRequest;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.Frontier;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What executors, owners and witnesses of transactions say to each other. */
public final class TransactionMessages {
  private TransactionMessages() {}

  /**
   * Asks for a key's lock. A coordinator locks a quorum of replicas too, and answers {@link
   * Granted}; a replica answers {@link ReadMessages.ElementsChecked}. Either may answer {@link
   * Message.Locked}, or refuse with a {@link ForwardMessages.Forwarded}.
   *
   * @param copies the key's n at the executor, which names the share of the record that unlocks it
   * @param isForReplica whether the key's coordinator asks, not the executor
   */
  public record Lock(
      long id,
      int partition,
      long epoch,
      Key key,
      Attempt attempt,
      int copies,
      boolean isForReplica)
      implements TransactionRequest {
    @Override
    public long batchedBytes() {
      return HEADER_BYTES + key.bytes().length + attempt.sizeBytes();
    }
  }

  /**
   * As {@link Lock} to a coordinator, but the receiver asks no other replica: the executor
   * validates later.
   */
  public record Open(long id, int partition, long epoch, Key key, Attempt attempt, int copies)
      implements TransactionRequest {
    @Override
    public long batchedBytes() {
      return HEADER_BYTES + key.bytes().length + attempt.sizeBytes();
    }
  }

  /**
   * A {@link Lock} to a coordinator, or an {@link Open}, whose reply omits a long value. The
   * executor reads the row if it needs that after all.
   */
  public record LockWithoutValue(Lock lock, boolean locksQuorum, int maxValueBytes)
      implements TransactionRequest {
    @Override
    public long id() {
      return lock.id;
    }

    @Override
    public int partition() {
      return lock.partition;
    }

    @Override
    public long epoch() {
      return lock.epoch;
    }

    @Override
    public long batchedBytes() {
      return lock.batchedBytes() + Long.BYTES;
    }
  }

  /**
   * The lock is set, and the coordinator keeps a snapshot of the key.
   *
   * @param dot the key's next; the attempt may use it and those that follow
   * @param spent the writes that the key's floor may pass
   * @param index all of the key's index that is not in its pages
   */
  public record Granted(long id, Row head, Dot dot, Frontier spent, byte[] index, Excerpt excerpt)
      implements TransactionReply {
    /** As {@link Row#omittingValueOver}; only for a key without elements. */
    public Granted omittingValueOver(long bytes) {
      return head.sizeBytes() <= bytes
          ? this
          : new Granted(id, head.omittingValueOver(bytes), dot, spent, index, excerpt);
    }

    @Override
    public long batchedBytes() {
      return HEADER_BYTES + head.sizeBytes() + index.length + excerpt.sizeBytes();
    }
  }

  /** The reply of a coordinator at which clients have been blocked on the key since that time. */
  public record GrantedAndAwaited(Granted granted, long sinceMicros) implements TransactionReply {
    @Override
    public long id() {
      return granted.id();
    }

    @Override
    public long batchedBytes() {
      return granted.batchedBytes();
    }
  }

  /** Asks the coordinator that has granted a lock for more of its snapshot. */
  public record Fetch(
      long id, int partition, long epoch, Key key, RequestId attemptId, Excerpt.Request wanted)
      implements TransactionRequest {}

  public record Fetched(long id, Excerpt excerpt) implements TransactionReply {}

  /**
   * Some of a transaction's rows that have the same owners.
   *
   * @param copies that their keyspaces keep
   * @param coordinator of one of their locks, if that was not the first owner; else null
   * @param swaps summarized writes of further keys, which are packs
   * @param isLast whether the locks on the keys with these owners end with it
   * @param isSynced whether it is confirmed only once it is on the disk, with all earlier slices
   * @param isRemoval whether its values are part of a removal, and are stored on a low disk too
   */
  public record Slice(
      int copies,
      @Nullable NodeName coordinator,
      List<KeyedRow> rows,
      List<PackSwap> swaps,
      boolean isLast,
      boolean isSynced,
      boolean isRemoval) {
    /** One that is stored as its keyspaces ask. */
    public Slice(
        int copies,
        @Nullable NodeName coordinator,
        List<KeyedRow> rows,
        List<PackSwap> swaps,
        boolean isLast) {
      this(copies, coordinator, rows, swaps, isLast, false, false);
    }

    public Slice syncedIfLast() {
      return new Slice(copies, coordinator, rows, swaps, isLast, isLast && !isEmpty(), isRemoval);
    }

    /** The same rows, which end no lock. */
    public Slice keepingLocks() {
      return isEmpty()
          ? this
          : new Slice(copies, coordinator, rows, swaps, false, isSynced, isRemoval);
    }

    /** The slice that only ends the same locks. */
    public Slice withoutRows() {
      return new Slice(copies, coordinator, List.of(), List.of(), true);
    }

    /** Whether it only ends locks. */
    public boolean isEmpty() {
      return rows.isEmpty() && swaps.isEmpty();
    }

    public boolean hasPatches() {
      for (int i = 0; i < rows.size(); i++) {
        if (rows.get(i).patch() != null) {
          return true;
        }
      }
      return false;
    }

    /** As {@link KeyedRow#mergedBytes}. */
    public long mergedBytes() {
      long bytes = sizeBytes();
      for (int i = 0; i < rows.size(); i++) {
        bytes += rows.get(i).mergedBytes() - rows.get(i).sizeBytes();
      }
      return bytes;
    }

    /** The entries of its rows, and the keys of its swaps. */
    public Stream<EntryId> entries() {
      return Stream.concat(rows.stream().map(KeyedRow::entry), swaps.stream().map(PackSwap::key));
    }

    /** With the rows of its swaps, which takes decoding them. */
    public List<KeyedRow> allRows() {
      if (swaps.isEmpty()) {
        return rows;
      }
      List<KeyedRow> all = new ArrayList<>(rows);
      swaps.forEach(swap -> all.addAll(KeyedRow.of(swap)));
      return all;
    }

    public long sizeBytes() {
      long bytes = 0;
      for (int i = 0; i < swaps.size(); i++) {
        bytes += swaps.get(i).sizeBytes();
      }
      for (int i = 0; i < rows.size(); i++) {
        bytes += rows.get(i).sizeBytes();
      }
      return bytes;
    }
  }

  /**
   * Asks to merge a slice of a committed transaction, and gets a {@link Verdict} when that is
   * stored. Without rows it only ends locks, also those of an aborted attempt, and gets no answer.
   * {@link MergeMessages.PatchRefused} means that the slice is stored but for a patch whose base no
   * owner holds any more.
   *
   * @param sentTime hybrid time
   * @param hintFor as in {@link MergeMessages.Merge}
   */
  public record Apply(
      long id,
      int partition,
      long epoch,
      RequestId attemptId,
      Slice slice,
      long sentTime,
      @Nullable NodeName hintFor)
      implements TransactionRequest {
    @Override
    public long batchedBytes() {
      return HEADER_BYTES + slice.sizeBytes();
    }
  }

  /** Tells an executor that an older attempt waits for one of its locks. There is no answer. */
  public record Wound(long id, RequestId attemptId) implements AboutAttempt {}

  /**
   * Asks whether the receiver is at work on an attempt: running it, or delivering its record.
   *
   * @param fences whether it is asked as a witness, and is to refuse the record unless it has it
   */
  public record Inquire(long id, Attempt attempt, boolean fences) implements AboutAttempt {
    @Override
    public RequestId attemptId() {
      return attempt.id();
    }
  }

  /**
   * Asks a witness to store a chunk of a commit record. Its {@link Verdict} on the last one commits
   * the attempt.
   *
   * @param count of the chunks; 0 to ask for consent to an attempt that has changed nothing
   * @param sentTime hybrid time
   * @param toDisk whether to answer only once the chunk is on the disk
   * @param merge only for a record of one chunk
   */
  public record StoreRecord(
      long id,
      Attempt attempt,
      int index,
      int count,
      byte[] chunk,
      long sentTime,
      boolean toDisk,
      @Nullable MergeRequest merge)
      implements AboutAttempt {
    @Override
    public RequestId attemptId() {
      return attempt.id();
    }

    @Override
    public long batchedBytes() {
      return HEADER_BYTES
          + attempt.sizeBytes()
          + chunk.length
          + (merge == null ? 0 : (long) Long.BYTES * merge.shares.size());
    }
  }

  /**
   * Asks a witness to merge the shares that it owns, once it has stored their record. It has a
   * reply of its own, so that the commit does not wait for the merge: that to a {@link
   * BulkMessages.ApplyAll} of these shares, or a negative {@link Verdict} if the record is refused.
   * If it has the ID of its {@link StoreRecord}, that is the only reply.
   *
   * @param keepsLocks whether the locks of the merged rows last until the record is forgotten
   */
  public record MergeRequest(long id, List<OwnedShare> shares, boolean keepsLocks) {}

  /**
   * @param index of the share in its commit record
   * @param epoch of its partition's entry at the executor
   * @param offset where it begins in the record's chunk, so that other shares need not be decoded
   */
  public record OwnedShare(int index, long epoch, int offset) {}

  /** Tells a witness that a record has been delivered. There is no answer. */
  public record ForgetRecord(long id, RequestId attemptId) implements AboutAttempt {}

  /**
   * An executor in doubt asks a witness about a record. The {@link Verdict} is yes if the witness
   * has delivered it, and no if it has never had all of it, and never will. A witness that cannot
   * tell abstains, and one that is still delivering does not answer.
   */
  public record AskOutcome(long id, Attempt attempt) implements AboutAttempt {
    @Override
    public RequestId attemptId() {
      return attempt.id();
    }
  }

  /** Yes or no. */
  public record Verdict(long id, boolean yes) implements TransactionReply {
    @Override
    public long batchedBytes() {
      return HEADER_BYTES;
    }
  }
}
