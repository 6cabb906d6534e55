package io.cartwheel.cluster.version;

/**
 * Finds values whose bytes a replica has stripped before their expiry, under a clock that was
 * ahead. Such a row has the same dots and digests as an intact copy, so its replica must not take
 * equal digests for a confirmation. A merge with an intact copy repairs it.
 */
public final class ErasedValues {
  private ErasedValues() {}

  /** Reads the clock only if the row has a stripped sibling. */
  public static boolean areIn(Row row, ExpiryClock clock) {
    for (int i = 0; i < row.count(); i++) {
      if (isStripped(row.sibling(i)) && row.sibling(i).expiryMillis() > clock.nowMillis()) {
        return true;
      }
    }
    return false;
  }

  /** The head that ends an expired collection is written without bytes. */
  private static boolean isStripped(Sibling sibling) {
    return sibling.form() == Sibling.Form.STRIPPED && sibling.type() != Sibling.EMPTIED;
  }
}
