package io.cartwheel.cluster.version;

/**
 * Applies a collection's {@link ElementContext} to the rows of its elements and to its head: what a
 * delete has seen is hidden. {@link Row} states the contracts.
 */
final class ElementSieve {
  private ElementSieve() {}

  static Row sift(Row row, ElementContext head) {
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

  static Row withoutEmptiedHeads(Row row) {
    return row.count() > 1
            && !row.elements().written().isEmpty()
            && row.elements().floor().covers(row.elements().written())
        ? row.without(Sibling::isCollection)
        : row;
  }
}
