package io.cartwheel.resp.command.sortedset;

/**
 * The ranks from one up to another, exclusive, in ascending order of scores.
 *
 * @param to raised to {@code from} if it is less
 */
record RankRange(long from, long to) {
  RankRange {
    to = Math.max(from, to);
  }

  long size() {
    return to - from;
  }

  /**
   * What LIMIT leaves of it.
   *
   * @param offset nothing is left if it is negative
   * @param count negative for all
   */
  RankRange limited(long offset, long count, boolean fromTheEnd) {
    long skipped = offset < 0 ? size() : Math.min(offset, size());
    long taken = count < 0 ? size() - skipped : Math.min(count, size() - skipped);
    long first = fromTheEnd ? to - skipped - taken : from + skipped;
    return new RankRange(first, first + taken);
  }
}
