package io.cartwheel.cluster.version;

/** Values that a key's row holds, or has held, although it shows none. Pure. */
public final class HiddenValues {
  private HiddenValues() {}

  /**
   * Whether deleting a key that shows nothing must still overwrite its row. A value that has lost
   * to a concurrent write takes space, and another site may have renewed what has expired here.
   */
  public static boolean needTombstone(Row row, boolean isLinked, long nowMillis) {
    for (int i = 0; i < row.count(); i++) {
      Sibling one = row.sibling(i);
      boolean isDelete = one.form() == Sibling.Form.TOMBSTONE && one.type() != Sibling.EMPTIED;
      if (isLinked ? !isDelete : one.isLive(nowMillis) && !one.isCollection()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether all its values have lost to concurrent writes. The same for a row without its values.
   */
  public static boolean haveAllLost(Row row, boolean newest) {
    return row.liveCount(0) > 0 && !Reading.of(row.versionsOnly(), newest, 0).exists();
  }
}
