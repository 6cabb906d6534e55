package io.cartwheel.cluster.reap;

import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Rows by their entries, in order. */
final class ReapableRows {
  private final Map<EntryId, Row> rows = new LinkedHashMap<>();

  /**
   * Whether two rows have the same siblings and hide the same writes, and both or neither are bare.
   */
  static boolean isSame(Row one, Row other) {
    return one.sameDots(other)
        && isBare(one) == isBare(other)
        && one.context().covers(other.context())
        && other.context().covers(one.context());
  }

  /** Whether nothing can ever live in the row. */
  static boolean isBare(Row row) {
    for (int i = 0; i < row.count(); i++) {
      if (row.sibling(i).hasValue()) {
        return false;
      }
    }
    return true;
  }

  /**
   * Leaves out the rows that have changed meanwhile.
   *
   * @param stored the current rows, in the order of {@link #entries}
   * @return {@code stored}
   */
  List<StoredRow> keepUnchanged(List<StoredRow> stored) {
    Iterator<StoredRow> current = stored.iterator();
    for (Iterator<Row> known = rows.values().iterator(); known.hasNext(); ) {
      if (!isSame(current.next().row(), known.next())) {
        known.remove();
      }
    }
    return stored;
  }

  void put(EntryId entry, Row row) {
    rows.put(entry, row);
  }

  void remove(EntryId entry) {
    rows.remove(entry);
  }

  void retain(Set<EntryId> keys) {
    rows.keySet().retainAll(keys);
  }

  List<EntryId> entries() {
    return List.copyOf(rows.keySet());
  }

  /** The row of an entry, or null. */
  @Nullable Row of(EntryId entry) {
    return rows.get(entry);
  }

  int size() {
    return rows.size();
  }

  boolean isEmpty() {
    return rows.isEmpty();
  }

  List<KeyedRow> keyed() {
    List<KeyedRow> keyed = new ArrayList<>(rows.size());
    rows.forEach((entry, row) -> keyed.add(new KeyedRow(entry, row)));
    return List.copyOf(keyed);
  }
}
