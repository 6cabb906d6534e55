package io.cartwheel.conformance.soak;

import java.util.Collections;
import java.util.List;

/**
 * Whether a series of measurements of one process levels off. It compares the minima of the series'
 * thirds: buffers, logs and files that await compaction rise and fall, but only a leak raises their
 * low points.
 */
record Trend(long first, long middle, long last) {
  /** Two in each third. */
  static final int LEAST_SAMPLES = 6;

  /** Of samples at roughly equal intervals. */
  static Trend of(List<Long> samples) {
    int size = samples.size();
    if (size < LEAST_SAMPLES) {
      throw new IllegalArgumentException("only " + size + " samples");
    }
    return new Trend(
        Collections.min(samples.subList(0, size / 3)),
        Collections.min(samples.subList(size / 3, size - size / 3)),
        Collections.min(samples.subList(size - size / 3, size)));
  }

  /**
   * A series has not levelled off if it has grown by more than the tolerance, and a quarter of the
   * tolerance or more came in the last step. A steady leak makes half of its growth there, and a
   * cache that has filled up none.
   */
  boolean levelsOff(long tolerance) {
    return last - first <= tolerance || last - middle < tolerance / 4;
  }
}
