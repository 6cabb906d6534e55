package io.cartwheel.server.migration.live;

import io.cartwheel.server.migration.report.Report;
import org.jspecify.annotations.NullMarked;

/**
 * The {@link UnportableKeys} that a migration has left at the target instead of deleting them. Each
 * is named once, and the final check does not count it as a missed deletion. Thread-safe.
 */
@NullMarked
public final class SparedKeys {
  private final KeyHashes keys = new KeyHashes();
  private final Report report;

  public SparedKeys(Report report) {
    this.report = report;
  }

  /**
   * @param why what the source could not have held
   */
  public synchronized void add(KeyName key, String why) {
    if (!keys.contains(key)) {
      keys.tryAdd(key);
      report.warnOfSparedKey(
          "%s is not deleted, because the source cannot hold it: %s".formatted(key.shown(), why));
    }
  }

  synchronized boolean contains(KeyName key) {
    return keys.contains(key);
  }
}
