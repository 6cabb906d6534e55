package io.cartwheel.cluster.message;

import io.cartwheel.cluster.message.Message.AboutAttempt;
import io.cartwheel.cluster.message.Message.TransactionReply;
import io.cartwheel.cluster.message.TransactionMessages.Slice;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.RequestId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one attempt of a transaction asks of a node for many keys at once. The receiver hands the
 * parts to their shards, and replies when all have answered.
 */
public final class BulkMessages {
  /** With so many bytes, a message is full. */
  public static final int FULL_BYTES = 24 << 10;

  /** What a part counts as, besides its keys and rows. */
  private static final int PART_BYTES = 32;

  private BulkMessages() {}

  /** As what the receiver locks a key. */
  public enum Role {
    REPLICA,
    /** Before the key is read. The lock is set after the writes that are queued. */
    COORDINATOR,
    /**
     * After it was read. A queued write is a conflict: its read-check may be waiting for this
     * attempt.
     */
    VALIDATING_COORDINATOR
  }

  /**
   * Asks one replica for a key's lock and digest.
   *
   * @param copies as in {@link TransactionMessages.Lock}
   * @param dot the first that the attempt uses, if the receiver is to continue its actor; else null
   */
  public record Claim(
      int partition, long epoch, Key key, int copies, Role role, @Nullable Dot dot) {
    public long sizeBytes() {
      return (long) PART_BYTES + key.bytes().length;
    }
  }

  public enum Status {
    /** The lock is set, and the replica is in sync. */
    HELD,
    /** The same, and clients are blocked on the key at this node. */
    AWAITED,
    /** Another attempt has held the lock for a while. The executor may ask again at once. */
    WAITING,
    /** The key is being written, or the dot has been used. */
    CONFLICT,
    /** Anything else; a {@link TransactionMessages.Lock} gets the reason. The lock may be set. */
    REFUSED
  }

  /**
   * @param digest the {@link io.cartwheel.cluster.collection.KeyDigest} if the lock is held; else 0
   * @param awaitedSinceMicros with {@link Status#AWAITED}, when the oldest of those clients arrived
   */
  public record ClaimResult(Status status, long digest, long awaitedSinceMicros) {
    public ClaimResult {
      awaitedSinceMicros = status == Status.AWAITED ? awaitedSinceMicros : 0;
    }

    public ClaimResult(Status status, long digest) {
      this(status, digest, 0);
    }

    public boolean isHeld() {
      return status == Status.HELD || status == Status.AWAITED;
    }
  }

  /** A {@link LockAll} whose claims wait for other attempts' locks only for a moment. */
  public record TryLockAll(LockAll all) implements AboutAttempt {
    @Override
    public RequestId attemptId() {
      return all.attemptId();
    }

    @Override
    public long batchedBytes() {
      return all.batchedBytes();
    }
  }

  public record LockAll(long id, Attempt attempt, List<Claim> claims) implements AboutAttempt {
    @Override
    public RequestId attemptId() {
      return attempt.id();
    }

    @Override
    public long batchedBytes() {
      long bytes = HEADER_BYTES + attempt.sizeBytes();
      for (Claim claim : claims) {
        bytes += claim.sizeBytes();
      }
      return bytes;
    }
  }

  /**
   * @param results in the order of the claims
   */
  public record LockedAll(long id, List<ClaimResult> results) implements TransactionReply {
    @Override
    public long batchedBytes() {
      return HEADER_BYTES + (1L + Long.BYTES) * results.size();
    }
  }

  /** A slice for an owner of its partition. */
  public record Part(int partition, long epoch, Slice slice) {
    public long sizeBytes() {
      return PART_BYTES + slice.sizeBytes();
    }

    public Part with(Slice other) {
      return new Part(partition, epoch, other);
    }
  }

  /** As a {@link TransactionMessages.Apply} for each part. There is no reply if none has rows. */
  public record ApplyAll(long id, RequestId attemptId, long sentTime, List<Part> parts)
      implements AboutAttempt {
    public ApplyAll with(List<Part> others) {
      return new ApplyAll(id, attemptId, sentTime, others);
    }

    /** One part as a message of its own. */
    public TransactionMessages.Apply alone(Part part) {
      return new TransactionMessages.Apply(
          id, part.partition, part.epoch, attemptId, part.slice, sentTime, null);
    }

    public boolean hasRows() {
      return parts.stream().anyMatch(part -> !part.slice.isEmpty());
    }

    @Override
    public long batchedBytes() {
      long bytes = HEADER_BYTES;
      for (Part part : parts) {
        bytes += part.sizeBytes();
      }
      return bytes;
    }
  }

  /**
   * @param refused the indices of the parts that are not stored; sent alone, they get the reason
   */
  public record AppliedAll(long id, List<Integer> refused) implements TransactionReply {
    @Override
    public long batchedBytes() {
      return HEADER_BYTES + (long) Integer.BYTES * refused.size();
    }
  }
}
