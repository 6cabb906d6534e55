package io.cartwheel.cluster.message;

import io.cartwheel.cluster.collection.PackSwap;
import io.cartwheel.cluster.message.ForwardMessages.Forwarded;
import io.cartwheel.cluster.message.Message.Reply;
import io.cartwheel.cluster.message.Message.Request;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.Row;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The messages that store rows at a replica. */
public final class MergeMessages {
  private MergeMessages() {}

  /**
   * Asks to merge rows into the receiver's in one step, all or none. It is the one message that
   * changes a replica: replication, read repair, hints and anti-entropy all send it.
   *
   * @param rows of one write, or a single one
   * @param readTime hybrid time at which the sender read or made the row
   * @param passesOver whether the attempt that made the row has passed over owners that come before
   *     the sender; they may have missed it, and the receiver tells those that it can reach
   * @param hintFor the owner for which the receiver keeps the row until that owner has it; null for
   *     none
   * @param toDisk whether to answer only once the row is on the disk, whatever its keyspace asks;
   *     for a single row
   * @param replies to writes that the receiver has forwarded, and of which these are the rows. They
   *     hold once the receiver has stored the rows
   * @param swap the same rows as a whole record, if they are a write of one pack; else null
   */
  public record Merge(
      long id,
      int partition,
      long epoch,
      List<KeyedRow> rows,
      long readTime,
      boolean passesOver,
      @Nullable NodeName hintFor,
      boolean toDisk,
      List<Forwarded> replies,
      @Nullable PackSwap swap)
      implements Request {
    /** Without a swap. */
    public Merge(
        long id,
        int partition,
        long epoch,
        List<KeyedRow> rows,
        long readTime,
        boolean passesOver,
        @Nullable NodeName hintFor,
        boolean toDisk,
        List<Forwarded> replies) {
      this(id, partition, epoch, rows, readTime, passesOver, hintFor, toDisk, replies, null);
    }

    /** Of a single row, without replies. */
    public Merge(
        long id,
        int partition,
        long epoch,
        EntryId entry,
        Row row,
        long readTime,
        boolean passesOver,
        @Nullable NodeName hintFor,
        boolean toDisk) {
      this(
          id,
          partition,
          epoch,
          List.of(new KeyedRow(entry, row)),
          readTime,
          passesOver,
          hintFor,
          toDisk,
          List.of());
    }

    /** The same under another id. */
    public Merge as(long otherId) {
      return new Merge(
          otherId, partition, epoch, rows, readTime, passesOver, hintFor, toDisk, replies, swap);
    }

    /** The rows that are at hand without decoding a pack: all, or the head of a swap. */
    public List<KeyedRow> decodedRows() {
      return swap == null ? rows : List.of(rows.get(0));
    }

    public boolean hasPatches() {
      for (int i = 0; swap == null && i < rows.size(); i++) {
        if (rows.get(i).patch() != null) {
          return true;
        }
      }
      return false;
    }

    /** Of the first row. */
    public EntryId entry() {
      return swap != null ? swap.key() : rows.get(0).entry();
    }

    /** The first row. */
    public Row row() {
      return rows.get(0).row();
    }

    @Override
    public long batchedBytes() {
      return batchedBytes(rows, replies, swap);
    }

    /** The same for a message that is yet to be made. */
    public static long batchedBytes(
        List<KeyedRow> rows, List<Forwarded> replies, @Nullable PackSwap swap) {
      long bytes = HEADER_BYTES + (swap == null ? 0 : swap.sizeBytes());
      for (int i = 0; swap == null && i < rows.size(); i++) {
        bytes += rows.get(i).sizeBytes();
      }
      for (int i = 0; i < replies.size(); i++) {
        bytes += replies.get(i).batchedBytes();
      }
      return bytes;
    }
  }

  /**
   * The merge is stored.
   *
   * @param owner whether the sender owns the partition
   * @param keptFor owners for which the sender keeps the row besides; told only where the merge
   *     asked for the disk, because who asks for that may be about to let go of its copy
   * @param heldMore whether the sender held live siblings that the merge did not cover
   * @param held if so, and the merge had a single row: the sender's row, without its values if they
   *     are large. Otherwise empty
   */
  public record Merged(
      long id, boolean current, boolean owner, List<NodeName> keptFor, boolean heldMore, Row held)
      implements Reply {
    @Override
    public long batchedBytes() {
      return HEADER_BYTES + held.sizeBytes();
    }
  }

  /** A patch did not apply, and nothing of the merge is stored. The sender sends whole rows. */
  public record PatchRefused(long id) implements Reply {
    @Override
    public long batchedBytes() {
      return HEADER_BYTES;
    }
  }

  /**
   * Answers some parts of a {@link MergeAll}. Each bit stands for the part with that id.
   *
   * @param stored the parts that an owner has stored, and of which there is nothing else to tell
   * @param current those of them in whose partition the sender is in sync
   * @param others the replies to further parts, under their ids: refusals, and a {@link Merged}
   *     that tells more
   */
  public record MergedAll(long id, long stored, long current, List<Reply> others) implements Reply {
    /** All parts that it answers. */
    public long answered() {
      long parts = stored;
      for (int i = 0; i < others.size(); i++) {
        parts |= 1L << others.get(i).id();
      }
      return parts;
    }

    /** The reply to one of those, as if that had come alone. */
    public Reply replyTo(int part) {
      return (stored & 1L << part) != 0
          ? new Merged(part, (current & 1L << part) != 0, true, List.of(), false, Row.EMPTY)
          : others.stream().filter(other -> other.id() == part).findFirst().orElseThrow();
    }

    @Override
    public long batchedBytes() {
      return others.isEmpty() ? HEADER_BYTES : Long.MAX_VALUE;
    }
  }

  /** Asks to bring all that the receiver has stored to its disk. */
  public record Sync(long id, int partition, long epoch) implements Request {}

  /** It is on the disk. */
  public record Synced(long id) implements Reply {}

  /**
   * Tells an owner that a later owner, or a fallback, has coordinated a write: its replica may have
   * missed the write, whatever the state of its connection to that coordinator. There is no answer.
   */
  public record PassedOver(long id, int partition, long epoch) implements Request {}
}
