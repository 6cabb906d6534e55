package io.cartwheel.cluster.version;

/**
 * Applies a collection's {@link ElementContext} to the rows of its elements and to its head, so
 * that what a delete has seen is hidden.
 */
public final class ElementSieve {
  private ElementSieve() {}

  /**
   * What is left of an element's row above a floor, without {@linkplain FieldRenewals void
   * renewals}; the row itself if that is all. A row without siblings stays while it hides a write
   * that the floor does not.
   */
  public static Row sift(Row row, ElementContext head) {
    Frontier floor = head.floor();
    Row standing = withoutVoid(row, floor);
    if (floor.isEmpty() || row.isEmpty()) {
      return standing;
    }
    return row.context().isCoveredBy(floor)
        ? Row.EMPTY
        : standing.without(one -> one.isCoveredBy(floor) && !one.voidsMoreThan(floor));
  }

  /** The row itself if no renewal is void. */
  private static Row withoutVoid(Row row, Frontier floor) {
    Frontier removed = floor;
    boolean hasRenewal = false;
    for (int i = 0; i < row.count(); i++) {
      Frontier source = row.sibling(i).source();
      if (source != null && row.sibling(i).hasValue()) {
        hasRenewal = true;
      } else if (source != null) {
        removed = removed.join(source);
      }
    }
    Frontier all = removed;
    return hasRenewal ? row.without(one -> one.isVoidedBy(all)) : row;
  }

  /**
   * The row as it is to be judged, not stored: without the heads of a collection whose elements a
   * concurrent write has all deleted. Such a head has only changed the expiry, or removed elements.
   */
  public static Row withoutEmptiedHeads(Row row) {
    return row.count() > 1
            && !row.elements().written().isEmpty()
            && row.elements().floor().covers(row.elements().written())
        ? row.without(Sibling::isCollection)
        : row;
  }

  /**
   * Whether a delete or a string has replaced a collection, of which elements may have survived.
   */
  public static boolean hasSparedElements(Row row) {
    return row.count() == 1
        && !row.sibling(0).isCollection()
        && row.sibling(0).type() != Sibling.EMPTIED
        && row.elements().hasWritesAfter(0);
  }
}
