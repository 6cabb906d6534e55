package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StoredRow;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** An element that a draft has read, whether it is there or not. */
@NullMarked
final class KnownElement {
  /** About what one takes on the heap besides its rows. */
  static final int OVERHEAD_BYTES = 192;

  private final ElementId id;
  private StoredRow stored;

  /** With the changes, and without what has been deleted. */
  private Row row;

  /** What the index has. */
  private Row indexed;

  /** It may be a copy, and be asked for any number of times. */
  private @Nullable Element shown;

  private boolean isChanged;

  KnownElement(ElementId id, StoredRow stored, Row row) {
    this.id = id;
    this.stored = stored;
    this.row = row;
    this.indexed = row;
  }

  ElementId id() {
    return id;
  }

  StoredRow stored() {
    return stored;
  }

  Row row() {
    return row;
  }

  boolean isChanged() {
    return isChanged;
  }

  /** What its row shows; null for nothing. */
  @Nullable Element element() {
    if (shown == null && !row.isEmpty()) {
      shown = Element.of(kind(), kind().nameIn(id.element()), row);
    }
    return shown;
  }

  ElementKind kind() {
    return ElementKind.ALL.get(id.element()[0]);
  }

  boolean hasExpired(long nowMillis) {
    Element element = element();
    return element != null
        && element.expiryMillis() != Sibling.NO_EXPIRY
        && element.expiryMillis() <= nowMillis;
  }

  void change(Row after) {
    row = after;
    shown = null;
    isChanged = true;
  }

  /** Replaces a stored row that was read without its values. */
  void complete(StoredRow whole) {
    stored = whole;
  }

  // Identity is meant: each change makes another row.
  @SuppressWarnings("ReferenceEquality")
  boolean isIndexed() {
    return indexed == row;
  }

  RowChange unindexedChange() {
    return new RowChange(id.element(), indexed, row);
  }

  void markIndexed() {
    indexed = row;
  }
}
