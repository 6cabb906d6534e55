package io.cartwheel.cluster.reap;

import com.dynatrace.hash4j.hashing.HashStream64;
import com.dynatrace.hash4j.hashing.Hashing;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.replica.rows.RowWalk;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Dead rows that all owners have confirmed, while they wait to be forgotten. They wait for a whole
 * floor, so the memory that they take limits how fast rows can be reaped. Only their range and a
 * 64-bit fingerprint of each are kept, and they are read again at the end.
 */
final class ConfirmedRows {
  /** What the objects of one reaping take besides fingerprints and keys. */
  private static final int OVERHEAD_BYTES = 600;

  private static final RowWalk.Limits SLICE = new RowWalk.Limits(2_048, 512 << 10);

  private final long[] fingerprints;
  private final StorageKey to;
  private final long sizeBytes;
  private StorageKey from;

  /** Of scattered rows, those yet to be read; null if the range is walked. */
  private long @Nullable [] positions;

  /**
   * @param rows at least one, in storage order
   * @param areScattered whether their range has too many other rows to be walked
   */
  ConfirmedRows(List<KeyedRow> rows, boolean areScattered) {
    this.positions =
        areScattered ? rows.stream().mapToLong(row -> row.entry().position()).toArray() : null;
    this.fingerprints =
        rows.stream().mapToLong(row -> fingerprint(row.entry(), row.row())).sorted().toArray();
    this.from = StorageKey.of(rows.get(0).entry());
    byte[] last = StorageKey.bytesOf(rows.get(rows.size() - 1).entry());
    this.to = new StorageKey(Arrays.copyOf(last, last.length + 1));
    this.sizeBytes =
        OVERHEAD_BYTES
            + (areScattered ? 2L : 1L) * Long.BYTES * rows.size()
            + from.bytes().length
            + last.length;
  }

  /** Covers what {@link ReapableRows#isSame} compares. */
  private static long fingerprint(EntryId id, Row row) {
    HashStream64 hash = Hashing.xxh3_64().hashStream().putLong(id.hash()).putInt(row.count());
    for (int i = 0; i < row.count(); i++) {
      hash.putLong(row.sibling(i).actor()).putLong(row.sibling(i).counter());
    }
    for (int i = 0; i < row.context().size(); i++) {
      hash.putLong(row.context().actorAt(i)).putLong(row.context().counterAt(i));
    }
    return hash.getAsLong();
  }

  long sizeBytes() {
    return sizeBytes;
  }

  /** Whether {@link #readNext} has come to the end of the range. */
  boolean isExhausted() {
    return positions == null ? from.equals(to) : positions.length == 0;
  }

  /** Reads the next slice of the range, and hands over the confirmed rows that are unchanged. */
  void readNext(RowWalk walk, Consumer<ReapableRows> then) {
    Predicate<StoredRow> isBare = stored -> ReapableRows.isBare(stored.row());
    if (positions != null) {
      walk.seek(
          positions,
          isBare,
          sought -> {
            positions = sought.rest();
            then.accept(unchanged(sought.found()));
          });
    } else {
      walk.slice(
          from,
          to,
          SLICE,
          isBare,
          slice -> {
            from = Objects.requireNonNullElse(slice.next(), to);
            then.accept(unchanged(slice.found()));
          });
    }
  }

  private ReapableRows unchanged(List<RowWalk.Found> read) {
    ReapableRows unchanged = new ReapableRows();
    for (RowWalk.Found found : read) {
      Row row = found.row().row();
      if (Arrays.binarySearch(fingerprints, fingerprint(found.id(), row)) >= 0) {
        unchanged.put(found.id(), row);
      }
    }
    return unchanged;
  }
}
