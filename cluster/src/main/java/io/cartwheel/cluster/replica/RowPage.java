package io.cartwheel.cluster.replica;

import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.replica.rows.disk.KeyIterator;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.StorageKey;
import java.util.ArrayList;
import java.util.List;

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

  /** A page ends after it has skipped this many keys of other databases. */
  static final int MAX_SKIPPED = 8_192;

  /**
   * @param database of the keys, or {@link Database#ALL}
   * @param to where the range ends
   */
  static RowPage read(KeyIterator keys, int database, StorageKey to, int limit) {
    int maxRows = Math.max(1, Math.min(limit, MAX_ROWS));
    List<KeyedRow> rows = new ArrayList<>();
    long bytes = 0;
    int skipped = 0;
    while (keys.next()) {
      if (rows.size() >= maxRows || bytes >= MAX_BYTES || skipped >= MAX_SKIPPED) {
        return new RowPage(rows, StorageKey.of(keys.key()));
      }
      if (!Database.contains(database, keys.key())) {
        skipped++;
        continue;
      }
      KeyedRow versions = new KeyedRow(keys.key(), keys.row().row().versionsOnly());
      rows.add(versions);
      bytes += versions.sizeBytes();
    }
    return new RowPage(rows, to);
  }
}
