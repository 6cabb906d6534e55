package io.cartwheel.cluster.message;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.PackSwap;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StringPatch;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What an entry holds: a whole row, or part of one.
 *
 * @param patch stands for the row's one value, which is omitted; only in a {@code Merge}
 */
public record KeyedRow(EntryId entry, Row row, @Nullable StringPatch patch) {
  public KeyedRow(EntryId entry, Row row) {
    this(entry, row, null);
  }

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
    return sizeOf(entry, row) + (patch == null ? 0 : patch.sizeBytes());
  }

  /**
   * The same for an entry and a row that are not yet together; sizes elsewhere are derived from
   * this.
   */
  public static long sizeOf(EntryId entry, Row row) {
    return entry.key().length + entry.element().length + row.sizeBytes();
  }
}
