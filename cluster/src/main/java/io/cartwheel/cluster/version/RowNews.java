package io.cartwheel.cluster.version;

/** Tells which values one row would bring to another, without merging them. */
public final class RowNews {
  private RowNews() {}

  /**
   * Whether merging the row into the other changes that, and keeps none of its values. It must know
   * more, and must not have stripped a sibling that the other may hold with its value.
   */
  public static boolean supersedes(Row row, Row other) {
    for (int i = 0; i < row.count(); i++) {
      if (row.sibling(i).form() == Sibling.Form.STRIPPED
          && other.context().covers(row.sibling(i))) {
        return false;
      }
    }
    return row.context().covers(other.context()) && !other.context().covers(row.context());
  }

  /**
   * As {@link Row#includes}, if {@code other} also brings back no live value that is stripped in
   * the row.
   */
  public static boolean includes(Row row, Row other, long nowMillis) {
    return row.includes(other) && !lacksValueOf(row, other, nowMillis);
  }

  /** Whether {@code other} has a live value that is stripped in the row. */
  public static boolean lacksValueOf(Row row, Row other, long nowMillis) {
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

  /**
   * Whether the row holds the bytes of a value that {@code before} does not know of. The head of a
   * collection does not count: it is also written to remove an element.
   */
  public static boolean hasValueBeside(Row row, Row before) {
    for (int i = 0; i < row.count(); i++) {
      if (row.sibling(i).form() == Sibling.Form.VALUE
          && !row.sibling(i).isCollection()
          && !before.context().covers(row.sibling(i))) {
        return true;
      }
    }
    return false;
  }
}
