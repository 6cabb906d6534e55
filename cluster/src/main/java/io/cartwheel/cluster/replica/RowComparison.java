package io.cartwheel.cluster.replica;

import io.cartwheel.cluster.message.ExchangeMessages.CompareRows;
import io.cartwheel.cluster.message.ExchangeMessages.LargeRow;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.replica.rows.disk.RecordDecoder;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.RowNews;
import io.cartwheel.storage.StorageIterator;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What this node's entries in a range and a peer's list of versions have to tell each other. Both
 * are in the order of the entries.
 *
 * @param rows ours, with their values, that bring something to the peer
 * @param large further ones, each of more than {@link #LARGE_BYTES}
 * @param wanted the peer's entries that bring something to us
 * @param until everything before this place was compared
 */
public record RowComparison(
    List<KeyedRow> rows, List<LargeRow> large, List<EntryId> wanted, StorageKey until) {
  /** A comparison ends once it has found this much. */
  static final int MAX_BYTES = 256 << 10;

  static final int MAX_ROWS = 512;

  /** A larger entry is only named, and is sent by itself. */
  public static final int LARGE_BYTES = MAX_BYTES;

  /**
   * @param own all entries of the range in question, or the first of them
   * @param counts which keys both should have
   * @param nowMillis an entry in which nothing lives by then is not given to a peer that has none,
   *     unless the peer asks for all: one side may have dropped it already
   */
  static RowComparison of(
      StorageIterator own, CompareRows asked, Predicate<EntryId> counts, long nowMillis) {
    return new Walk(asked, nowMillis).over(own, counts);
  }

  private static final class Walk {
    private final CompareRows asked;
    private final long nowMillis;
    private final List<KeyedRow> rows = new ArrayList<>();
    private final List<LargeRow> large = new ArrayList<>();
    private final List<EntryId> wanted = new ArrayList<>();

    /** The first of the peer's entries that has not been looked at. */
    private int next;

    private long bytes;

    Walk(CompareRows asked, long nowMillis) {
      this.asked = asked;
      this.nowMillis = nowMillis;
    }

    RowComparison over(StorageIterator own, Predicate<EntryId> counts) {
      while (own.next()) {
        EntryId id = RecordDecoder.entryAt(own.key());
        if (bytes >= MAX_BYTES || rows.size() + large.size() >= MAX_ROWS) {
          takeTheirsBefore(id);
          return new RowComparison(rows, large, wanted, StorageKey.of(id));
        }
        if (counts.test(id)) {
          takeTheirsBefore(id);
          compare(id, RecordDecoder.decode(own.value()).row());
        }
      }
      takeTheirsBefore(null);
      return new RowComparison(rows, large, wanted, asked.to());
    }

    /**
     * Takes the entries that only the peer has. It also lists dead ones, which are of no use to a
     * node that has none.
     *
     * @param bound null for all that are left
     */
    private void takeTheirsBefore(@Nullable EntryId bound) {
      while (next < asked.rows().size()) {
        KeyedRow theirs = asked.rows().get(next);
        if (bound != null && theirs.entry().compareTo(bound) >= 0) {
          return;
        }
        if (isOfUse(theirs.row())) {
          wanted.add(theirs.entry());
        }
        next++;
      }
    }

    private void compare(EntryId id, Row ours) {
      if (next == asked.rows().size() || !asked.rows().get(next).entry().equals(id)) {
        if (asked.full() || isOfUse(ours)) {
          give(id, ours);
        }
        return;
      }
      Row theirs = asked.rows().get(next).row();
      if (!RowNews.includes(theirs, ours, nowMillis)) {
        give(id, ours);
      }
      if (!RowNews.includes(ours, theirs, nowMillis)) {
        wanted.add(id);
      }
      next++;
    }

    /** To a node without the entry; it may have the elements of a head that it lacks. */
    private boolean isOfUse(Row row) {
      return row.liveCount(nowMillis) > 0 || !row.elements().isEmpty();
    }

    private void give(EntryId id, Row ours) {
      long size = KeyedRow.sizeOf(id, ours);
      if (size > LARGE_BYTES) {
        large.add(new LargeRow(id, size));
        bytes += id.key().length + id.element().length;
      } else {
        rows.add(new KeyedRow(id, ours));
        bytes += size;
      }
    }
  }
}
