package io.cartwheel.cluster.coordinate.read;

import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;

/**
 * The instant of a read that takes no lock. What replicas answer was not overwritten before they
 * were asked, but may have been long before their answers are handled. So the time of the question
 * counts.
 */
final class ReadInstant {
  private ReadInstant() {}

  /** The time of the question, or that of the row's latest write if it came in between. */
  static long of(Row row, long askedMillis, long nowMillis) {
    return Math.min(nowMillis, Math.max(askedMillis, HybridClock.millisOf(row.latestTime())));
  }

  /**
   * Whether a value was live at the time of the question, and has since been dropped as expired.
   */
  static boolean lacksValue(Row row, long askedMillis, long nowMillis) {
    for (int i = 0; i < row.count(); i++) {
      Sibling sibling = row.sibling(i);
      if (sibling.form() != Sibling.Form.VALUE
          && askedMillis < sibling.expiryMillis()
          && sibling.expiryMillis() <= nowMillis) {
        return true;
      }
    }
    return false;
  }
}
