package io.cartwheel.resp.command.flush;

import java.util.concurrent.TimeUnit;

/**
 * How many keys a page has. Large pages share messages and commits, but clients' requests queue
 * behind them. So the size follows the time that pages take, and shrinks for large values, a slow
 * disk or a busy cluster. Pure.
 */
final class PageSize {
  static final int MIN_KEYS = 16;
  static final int MAX_KEYS = 512;
  static final long TARGET_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private int keys = 4 * MIN_KEYS;

  int keys() {
    return keys;
  }

  /** A page of so many keys has been read and deleted. */
  void onPage(int pageKeys, long tookNanos) {
    if (tookNanos > TARGET_NANOS) {
      keys = Math.max(MIN_KEYS, Math.min(keys, pageKeys / 2));
    } else if (pageKeys >= keys && tookNanos <= TARGET_NANOS / 2) {
      keys = Math.min(MAX_KEYS, 2 * keys);
    }
  }
}
