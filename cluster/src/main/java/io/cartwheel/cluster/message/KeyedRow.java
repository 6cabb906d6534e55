package io.cartwheel.cluster.message;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.PackSwap;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.version.Row;
import java.util.ArrayList;
import java.util.List;

/** What an entry holds: a whole row, or part of one. */
public record KeyedRow(EntryId entry, Row row) {
  /**
   * The rows whose merge has the effect of a swap. The head's floor stands for dropped elements.
   */
  public static List<KeyedRow> of(PackSwap swap) {
    List<KeyedRow> rows = new ArrayList<>(swap.changes().size());
    for (Draft.Made change : swap.changes()) {
      if (!change.after().isAbsent()) {
        rows.add(new KeyedRow(change.id(), change.after().row()));
      }
    }
    return rows;
  }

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
