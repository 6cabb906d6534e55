package io.cartwheel.cluster.message;

import static io.cartwheel.cluster.message.Message.HEADER_BYTES;

import io.cartwheel.cluster.message.BulkMessages.Claim;
import io.cartwheel.cluster.message.BulkMessages.ClaimResult;
import io.cartwheel.cluster.message.BulkMessages.LockAll;
import io.cartwheel.cluster.message.BulkMessages.Role;
import io.cartwheel.cluster.message.Message.AboutAttempt;
import io.cartwheel.cluster.message.Message.TransactionReply;
import io.cartwheel.cluster.message.TransactionMessages.Granted;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Row;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Claims whose reply brings the keys that the receiver coordinates, and lends their actors. */
@NullMarked
public final class FetchMessages {
  /** The keys in one reply take at most so many bytes. The executor asks for the others singly. */
  public static final int MAX_CONTENT_BYTES = 256 << 10;

  /** What a result counts as, besides its rows. */
  private static final int RESULT_BYTES = 32;

  private FetchMessages() {}

  /**
   * A claim, which also asks for the key if its role is {@link Role#COORDINATOR}.
   *
   * @param maxValueBytes of a longer string, only the length is sent
   */
  public record FetchClaim(Claim claim, int maxValueBytes) {
    public boolean wantsKey() {
      return claim.role() == Role.COORDINATOR;
    }
  }

  /**
   * @param isTry whether the claims wait only as those of a {@link BulkMessages.TryLockAll}
   */
  public record LockAndFetch(long id, Attempt attempt, boolean isTry, List<FetchClaim> claims)
      implements AboutAttempt {
    /** The same claims, for their locks alone. */
    public LockAll locks() {
      return new LockAll(id, attempt, claims.stream().map(FetchClaim::claim).toList());
    }

    @Override
    public RequestId attemptId() {
      return attempt.id();
    }

    @Override
    public long batchedBytes() {
      long bytes = HEADER_BYTES + attempt.sizeBytes();
      for (FetchClaim one : claims) {
        bytes += one.claim.sizeBytes();
      }
      return bytes;
    }
  }

  /** A locked key, with the first dot that the attempt may use for it. */
  public sealed interface Content {
    Content NONE = new NoContent();

    long sizeBytes();
  }

  /** The key was not asked for, is not locked, or does not fit into the reply. */
  public record NoContent() implements Content {
    @Override
    public long sizeBytes() {
      return 0;
    }
  }

  /** A key that is absent, or has never had elements. Its value may be omitted. */
  public record PlainRow(Dot dot, Row row) implements Content {
    @Override
    public long sizeBytes() {
      return row.sizeBytes();
    }
  }

  /**
   * @param bytes as {@link io.cartwheel.cluster.collection.PackCodec} has written them
   */
  public record PackedRows(Dot dot, byte[] bytes) implements Content {
    @Override
    public long sizeBytes() {
      return bytes.length;
    }
  }

  /** Any other key. The coordinator keeps the snapshot, so more of it can be fetched. */
  public record Snapshot(Granted granted) implements Content {
    @Override
    public long sizeBytes() {
      return granted.batchedBytes();
    }
  }

  public record FetchResult(ClaimResult result, Content content) {}

  /**
   * @param results in the order of the claims
   */
  public record LockedAndFetched(long id, List<FetchResult> results) implements TransactionReply {
    @Override
    public long batchedBytes() {
      long bytes = HEADER_BYTES;
      for (FetchResult one : results) {
        bytes += RESULT_BYTES + one.content.sizeBytes();
      }
      return bytes;
    }
  }
}
