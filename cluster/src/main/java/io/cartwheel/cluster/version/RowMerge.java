package io.cartwheel.cluster.version;

/**
 * Merges two rows, or tells what a merge would change. {@link Row} states the contracts. Both rows
 * keep their siblings in order of their dots, so one pass over them suffices.
 */
final class RowMerge {
  private RowMerge() {}

  /** The merge of siblings and contexts, without regard to what the rows know of elements. */
  static Row versions(Row row, Row other) {
    if (other.isEmpty()) {
      return row;
    }
    if (row.isEmpty() || isOvertakenBy(row, other)) {
      return other;
    }
    Sibling[] kept = new Sibling[row.count() + other.count()];
    int count = 0;
    boolean isMine = true;
    boolean isTheirs = true;
    int mine = 0;
    int theirs = 0;
    while (mine < row.count() || theirs < other.count()) {
      int order = order(row, mine, other, theirs);
      if (order == 0) {
        Sibling a = row.sibling(mine++);
        Sibling b = other.sibling(theirs++);
        int byForm = a.form().compareTo(b.form());
        kept[count++] = byForm >= 0 ? a : b;
        isMine &= byForm >= 0;
        isTheirs &= byForm <= 0;
      } else if (order < 0) {
        Sibling a = row.sibling(mine++);
        if (other.context().covers(a)) {
          isMine = false;
        } else {
          kept[count++] = a;
          isTheirs = false;
        }
      } else {
        Sibling b = other.sibling(theirs++);
        if (row.context().covers(b)) {
          isTheirs = false;
        } else {
          kept[count++] = b;
          isMine = false;
        }
      }
    }
    return merged(row, other, row.context().join(other.context()), isMine, isTheirs, kept, count);
  }

  /**
   * Whether the other row has one sibling that is news to the first, and knows everything that the
   * first knows: so it is with most merges.
   */
  // Identity is meant: join returns its own vector if the other brings nothing.
  @SuppressWarnings("ReferenceEquality")
  private static boolean isOvertakenBy(Row row, Row other) {
    return other.count() == 1
        && !row.context().covers(other.sibling(0))
        && other.context().join(row.context()) == other.context();
  }

  /** One of the two rows if it equals the result, else a new one. */
  // Identity is meant: join returns one of the two vectors if it equals the result.
  @SuppressWarnings("ReferenceEquality")
  private static Row merged(
      Row row,
      Row other,
      VersionVector joined,
      boolean isMine,
      boolean isTheirs,
      Sibling[] kept,
      int count) {
    if (isMine && joined == row.context()) {
      return row;
    }
    return isTheirs && joined == other.context() ? other : Row.of(joined, kept, count);
  }

  static boolean includes(Row row, Row other) {
    int mine = 0;
    int theirs = 0;
    while (mine < row.count() || theirs < other.count()) {
      int order = order(row, mine, other, theirs);
      boolean stays =
          order == 0
              || (order < 0
                  ? !other.context().covers(row.sibling(mine))
                  : row.context().covers(other.sibling(theirs)));
      if (!stays) {
        return false;
      }
      mine += order <= 0 ? 1 : 0;
      theirs += order >= 0 ? 1 : 0;
    }
    return row.elements().covers(other.elements());
  }

  static boolean supersedes(Row row, Row other) {
    for (int i = 0; i < row.count(); i++) {
      if (row.sibling(i).form() == Sibling.Form.STRIPPED
          && other.context().covers(row.sibling(i))) {
        return false;
      }
    }
    return row.context().covers(other.context()) && !other.context().covers(row.context());
  }

  static boolean lacksValueOf(Row row, Row other, long nowMillis) {
    for (int i = 0; i < row.count(); i++) {
      for (int k = 0; row.sibling(i).form() == Sibling.Form.STRIPPED && k < other.count(); k++) {
        if (other.sibling(k).compareDots(row.sibling(i)) == 0
            && other.sibling(k).isLive(nowMillis)) {
          return true;
        }
      }
    }
    return false;
  }

  /** Compares the dots at two indexes; the end of a row comes after every dot. */
  private static int order(Row row, int mine, Row other, int theirs) {
    if (mine == row.count()) {
      return 1;
    }
    return theirs == other.count() ? -1 : row.sibling(mine).compareDots(other.sibling(theirs));
  }
}
