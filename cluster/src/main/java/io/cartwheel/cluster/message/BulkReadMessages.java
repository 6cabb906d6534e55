package io.cartwheel.cluster.message;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Row;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Reads of many small keys at one owner. They set no lock, and leave no state there. */
@NullMarked
public final class BulkReadMessages {
  /** Many round trips, but so short that few keys of a busy cluster have changed within it. */
  public static final int UNCHANGED_MILLIS = 100;

  /** The most keys in one request. */
  public static final int MAX_KEYS = 128;

  /** No longer row or pack is sent. */
  public static final int MAX_CONTENT_BYTES = 16 << 10;

  /** What a key counts as, besides its name and content. */
  private static final int PART_BYTES = 24;

  private static final byte[] NO_PACK = {};

  private BulkReadMessages() {}

  /**
   * @param withElements whether all rows of the key count, or only its head
   * @param wantsContent false if the digest is enough
   */
  public record Wanted(
      int partition, long epoch, Key key, boolean withElements, boolean wantsContent) {
    public long sizeBytes() {
      return (long) PART_BYTES + key.bytes().length;
    }
  }

  /** Goes to the shard of its first key, which hands the others to theirs. */
  public record ReadAll(long id, List<Wanted> keys) implements Message {
    @Override
    public long batchedBytes() {
      long bytes = HEADER_BYTES;
      for (Wanted key : keys) {
        bytes += key.sizeBytes();
      }
      return bytes;
    }
  }

  public enum Status {
    /** The key is unlocked and committed, at an owner that counts in a quorum. */
    FOUND,
    /** The same, and no lock of the key has ended here for {@link #UNCHANGED_MILLIS}. */
    UNCHANGED,
    /** The key is an unpacked collection, or exceeds {@link #MAX_CONTENT_BYTES}. */
    TOO_LARGE,
    /** The owner is not in sync, or lacks the vote that the key needs. */
    OUT_OF_SYNC,
    /** Anything else, such as another epoch, a lasting lock, or too many reads of the disk. */
    REFUSED
  }

  /**
   * What an owner holds of one key.
   *
   * @param index of the key in the request
   * @param digest equal at owners that hold the same
   * @param removals if the key has no row, a number that changes whenever this owner restarts or
   *     drops a row of the key; else 0
   * @param row the wanted content, unless that is a pack; else empty
   * @param pack the wanted content as it is stored, if that is a pack; else empty
   */
  public record Answer(int index, Status status, long digest, long removals, Row row, byte[] pack) {
    public static Answer refusal(int index, Status why) {
      return new Answer(index, why, 0, 0, Row.EMPTY, NO_PACK);
    }

    public Answer unchanged() {
      return new Answer(index, Status.UNCHANGED, digest, removals, row, pack);
    }

    public static Answer ofDigest(int index, long digest, long removals) {
      return new Answer(index, Status.FOUND, digest, removals, Row.EMPTY, NO_PACK);
    }

    public static Answer ofRow(int index, long digest, long removals, Row row) {
      return new Answer(index, Status.FOUND, digest, removals, row, NO_PACK);
    }

    public static Answer ofPack(int index, long digest, byte[] pack) {
      return new Answer(index, Status.FOUND, digest, 0, Row.EMPTY, pack);
    }

    public long sizeBytes() {
      return PART_BYTES + pack.length + (row.isEmpty() ? 0 : row.sizeBytes());
    }
  }

  /**
   * Some of the answers to a {@link ReadAll}. A key that waits for the disk or for a lock is
   * answered in a later reply, so that it holds up no other.
   */
  public record Answers(long id, List<Answer> answers) implements Message.Reply {
    @Override
    public long batchedBytes() {
      long bytes = HEADER_BYTES;
      for (Answer answer : answers) {
        bytes += answer.sizeBytes();
      }
      return bytes;
    }
  }
}
