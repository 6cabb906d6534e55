package io.cartwheel.cluster.message;

import io.cartwheel.cluster.message.Message.Reply;
import io.cartwheel.cluster.message.Message.Request;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.ByteRange;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.SlicedRow;
import java.util.List;

/** A coordinator's reads of one key at a replica. */
public final class ReadMessages {
  private ReadMessages() {}

  /**
   * Asks for an entry's row, without the values' bytes if {@code versionsOnly}.
   *
   * @param ignoresLocks for repair, whose findings no client sees directly, and for the lock's
   *     holder
   */
  public record ReadRow(
      long id, int partition, long epoch, EntryId entry, boolean versionsOnly, boolean ignoresLocks)
      implements Request {
    /** For a read, which waits while the key is locked. */
    public ReadRow(long id, int partition, long epoch, EntryId entry, boolean versionsOnly) {
      this(id, partition, epoch, entry, versionsOnly, false);
    }

    @Override
    public long batchedBytes() {
      return HEADER_BYTES + KeyedRow.sizeOf(entry, Row.EMPTY);
    }
  }

  /** The row as the sender holds it, empty if it has none. */
  public record RowRead(long id, boolean current, Row row) implements Reply {
    @Override
    public long batchedBytes() {
      return HEADER_BYTES + row.sizeBytes();
    }
  }

  /**
   * Asks for an entry's row with only these ranges of its large values. It waits while the key is
   * locked. The reply is a {@link RowRead} if no value is large.
   */
  public record ReadSlices(
      long id, int partition, long epoch, EntryId entry, List<ByteRange> ranges)
      implements Request {
    private static final int RANGE_BYTES = 17;

    @Override
    public long batchedBytes() {
      return HEADER_BYTES + KeyedRow.sizeOf(entry, Row.EMPTY) + (long) RANGE_BYTES * ranges.size();
    }
  }

  /** The row as the sender holds it, with slices in place of its large values. */
  public record SlicesRead(long id, boolean current, SlicedRow row) implements Reply {
    @Override
    public long batchedBytes() {
      return HEADER_BYTES + row.sizeBytes();
    }
  }

  /**
   * Asks whether the receiver holds one sibling of an entry, this one, and no other.
   *
   * @param actor of the sibling's dot
   * @param counter of that dot; 0 to ask whether the receiver holds no sibling at all
   */
  public record CheckRow(
      long id, int partition, long epoch, EntryId entry, long actor, long counter)
      implements Request {
    @Override
    public long batchedBytes() {
      return HEADER_BYTES + KeyedRow.sizeOf(entry, Row.EMPTY);
    }
  }

  /** Whether it is as the asker says. */
  public record RowChecked(long id, boolean current, boolean same) implements Reply {
    @Override
    public long batchedBytes() {
      return HEADER_BYTES;
    }
  }

  /**
   * Asks what the receiver holds of a key and its elements.
   *
   * @param ignoresLocks as for {@link ReadRow}
   */
  public record CheckElements(long id, int partition, long epoch, Key key, boolean ignoresLocks)
      implements Request {
    /** For a read, which waits while the key is locked. */
    public CheckElements(long id, int partition, long epoch, Key key) {
      this(id, partition, epoch, key, false);
    }

    @Override
    public long batchedBytes() {
      return HEADER_BYTES + (long) key.bytes().length;
    }
  }

  /**
   * Asks whether the receiver's record of a key has this fingerprint. The reply is a {@link
   * RowChecked} if it has, and else an {@link ElementsChecked}.
   */
  public record CheckPack(long id, int partition, long epoch, Key key, long fingerprint)
      implements Request {
    @Override
    public long batchedBytes() {
      return HEADER_BYTES + (long) key.bytes().length;
    }
  }

  /** The versions of the key's own row, and what stands for its elements. */
  public record ElementsChecked(long id, boolean current, Row head, ElementState state)
      implements Reply {
    @Override
    public long batchedBytes() {
      return HEADER_BYTES + head.sizeBytes();
    }
  }

  /**
   * Asks for the elements from one stored name up to another, exclusive.
   *
   * @param removed whether it asks for the names of dead ones instead of the digests of live ones
   */
  public record CompareElements(
      long id, int partition, long epoch, Key key, byte[] from, byte[] to, boolean removed)
      implements Request {}

  /**
   * The range, or its beginning, in parts.
   *
   * @param areSingle whether each part is one element; else it goes up to the next, and the first
   *     begins where the range does
   * @param until where the last one ends
   */
  public record ElementsCompared(long id, List<ElementPart> parts, boolean areSingle, byte[] until)
      implements Reply {}
}
