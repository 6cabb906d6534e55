package io.cartwheel.server.monitoring;

/** A histogram of the registry that can count its values in buckets of the caller's choice. */
public interface Distribution {
  /**
   * All values since the start.
   *
   * @param counts one for each bound, then one for the values above the last; not cumulative
   * @param sum of the values
   */
  record Buckets(long[] counts, double sum) {}

  /**
   * @param upperBounds inclusive, ascending
   */
  Buckets buckets(long[] upperBounds);
}
