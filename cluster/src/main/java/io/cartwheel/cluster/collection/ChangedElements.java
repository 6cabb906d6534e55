package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.version.ElementSieve;
import io.cartwheel.cluster.version.Row;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * The elements of a {@link RemoteKey} that a transaction has changed, and what its commit record
 * needs of them. The key keeps their present rows. For one thread at a time.
 */
@NullMarked
final class ChangedElements {
  /** Each with whether it had no row before the transaction. */
  private final Map<EntryId, Boolean> changed = new LinkedHashMap<>();

  private final DiskNeeds needs = new DiskNeeds();

  /** Returns whether that is the element's first change. */
  boolean add(Draft.Made change) {
    boolean isFirst = changed.putIfAbsent(change.id(), change.before().row().isEmpty()) == null;
    needs.onElement(change, isFirst);
    return isFirst;
  }

  boolean isEmpty() {
    return changed.isEmpty();
  }

  DiskNeeds needs() {
    return needs;
  }

  /** What the changed rows store, the head included. */
  DiskNeeds.Content content(Row originalHead, Row head, Map<EntryId, Row> rows) {
    DiskNeeds.Content most = DiskNeeds.ofHead(originalHead, head);
    for (EntryId id : changed.keySet()) {
      if (most == DiskNeeds.Content.NEW_VALUES) {
        break;
      }
      DiskNeeds.Content one =
          needs.ofElement(
              id, ElementSieve.sift(Objects.requireNonNull(rows.get(id)), head.elements()));
      most = one.compareTo(most) > 0 ? one : most;
    }
    return most;
  }

  /** Shows the rows that the replicas need. */
  void forEach(Row head, Map<EntryId, Row> rows, BiConsumer<EntryId, Row> action) {
    changed.forEach((id, isNew) -> {
      Row row = ElementSieve.sift(Objects.requireNonNull(rows.get(id)), head.elements());
      if (!row.isEmpty() && !(isNew && isPlainTombstone(row))) {
        action.accept(id, row);
      }
    });
  }

  /**
   * No replica has seen an element that was added and removed here, so none needs its tombstone. A
   * tombstone with a derivation is still sent: it also voids another site's renewal of the field.
   */
  private static boolean isPlainTombstone(Row row) {
    return !Element.isIn(row) && row.count() == 1 && row.sibling(0).derivation() == null;
  }
}
