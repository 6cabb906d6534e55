package io.cartwheel.cluster.message;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.version.Row;

/** What an entry holds: a whole row, or part of one. */
public record KeyedRow(EntryId entry, Row row) {
  /** About how many bytes it takes in a message, or slightly more. */
  public long sizeBytes() {
    return sizeOf(entry, row);
  }

  /**
   * The same for an entry and a row that are not yet together; sizes elsewhere are derived from
   * this.
   */
  public static long sizeOf(EntryId entry, Row row) {
    return entry.key().length + entry.element().length + row.sizeBytes();
  }
}
