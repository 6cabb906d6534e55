package io.cartwheel.cluster.replica;

import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.ScanMessages.Scan;
import io.cartwheel.cluster.replica.hashtree.HashTree;
import io.cartwheel.cluster.replica.hashtree.OccupiedLeaves;
import io.cartwheel.cluster.replica.rows.disk.KeyIterator;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The first keys of a range with their versions, as many as fit.
 *
 * @param until all keys before this place are here
 */
record RowPage(List<KeyedRow> rows, StorageKey until) {
  /** A greater limit is lowered to this. */
  static final int MAX_ROWS = 10_000;

  /** A page ends once it has this many bytes, so that it fits a message with room to spare. */
  static final int MAX_BYTES = 1 << 20;

  /** A page ends after it has read so much of values, so that it comes in time. */
  static final int MAX_READ_BYTES = 32 << 20;

  /** A page ends after it has skipped this many keys: those of other databases, and dead ones. */
  static final int MAX_SKIPPED = 8_192;

  /** To begin a walk anew costs about as much as to pass over so many rows. */
  private static final int ROWS_PER_SEEK = 32;

  /**
   * @param occupied where values may be, if the page is to leave out the rows that hold none
   */
  static RowPage read(KeyIterator keys, Scan asked, @Nullable OccupiedLeaves occupied) {
    int maxRows = Math.max(1, Math.min(asked.limit(), MAX_ROWS));
    List<KeyedRow> rows = new ArrayList<>();
    long bytes = 0;
    long readBytes = 0;
    int skipped = 0;
    int deadInARow = 0;
    while (keys.next()) {
      if (rows.size() >= maxRows
          || bytes >= MAX_BYTES
          || readBytes >= MAX_READ_BYTES
          || skipped >= MAX_SKIPPED) {
        return new RowPage(rows, StorageKey.of(keys.key()));
      }
      if (!Database.contains(asked.database(), keys.key())) {
        skipped++;
        continue;
      }
      StoredRow stored = keys.row();
      Row row = stored.row();
      if (occupied != null && !HashTree.includes(row)) {
        skipped++;
        if (++deadInARow % ROWS_PER_SEEK == 0) {
          keys.skipTo(occupied.from(StorageKey.of(keys.key())));
        }
        continue;
      }
      deadInARow = 0;
      KeyedRow versions = new KeyedRow(keys.key(), row.versionsOnly());
      rows.add(versions);
      bytes += versions.sizeBytes();
      readBytes += stored.isSplit() ? row.sibling(0).storedBytes() : row.sizeBytes();
    }
    return new RowPage(rows, asked.to());
  }
}
