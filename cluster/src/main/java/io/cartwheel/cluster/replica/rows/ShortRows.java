package io.cartwheel.cluster.replica.rows;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.BitSet;

/**
 * Knows which partitions have only short rows. Of those, many may be read at once; how long a row
 * is shows only when it is in memory, and as many of the longest would not fit. It goes by
 * partitions because an engine reads a row's neighbours with it. One that has had a long row counts
 * as such until the next scan. On the shard's loop only.
 */
public final class ShortRows implements RowListener, Summarizer {
  /** No short row is longer. */
  static final int MAX_BYTES = 128 << 10;

  private final int partitions;
  private final BitSet surveyed = new BitSet();
  private final BitSet withLongRow = new BitSet();

  public ShortRows(int partitions) {
    this.partitions = partitions;
  }

  /** Whether the row certainly is short, or absent. */
  public boolean isShort(EntryId id) {
    int partition = id.partition(partitions);
    return surveyed.get(partition) && !withLongRow.get(partition);
  }

  @Override
  public void onStaged(EntryId id, StoredRow before, StoredRow after) {
    if (isLong(after.row())) {
      withLongRow.set(id.partition(partitions));
    }
  }

  @Override
  public RowSurvey.Summary begin(int partition) {
    return new RowSurvey.Summary() {
      private boolean hasLongRow;

      @Override
      public void add(EntryId id, Row row) {
        hasLongRow |= isLong(row);
      }

      @Override
      public void complete() {
        if (hasLongRow) {
          withLongRow.set(partition);
        }
        surveyed.set(partition);
      }
    };
  }

  private static boolean isLong(Row row) {
    return row.sizeBytes() > MAX_BYTES;
  }

  @Override
  public String name() {
    return "short-rows";
  }

  @Override
  public boolean knows(int partition) {
    return surveyed.get(partition);
  }

  @Override
  public boolean save(int piece, ByteWriter out) {
    out.writeBytes(surveyed.toByteArray()).writeBytes(withLongRow.toByteArray());
    return true;
  }

  @Override
  public void restore(int piece, ByteReader in) {
    surveyed.or(BitSet.valueOf(in.readBytes()));
    withLongRow.or(BitSet.valueOf(in.readBytes()));
  }
}
