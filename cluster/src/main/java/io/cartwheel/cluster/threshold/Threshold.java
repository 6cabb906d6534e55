package io.cartwheel.cluster.threshold;

import org.jspecify.annotations.NullMarked;

/**
 * A size at which another code path begins. Immutable.
 *
 * @param onCrossed a coverage probe: runs whenever a comparison chooses that path, on any thread
 */
@NullMarked
public record Threshold(int value, Runnable onCrossed) {
  public Threshold {
    if (value < 1) {
      throw new IllegalArgumentException("threshold " + value + ": 1 or more");
    }
  }

  public boolean isReachedBy(long size) {
    return probe(size >= value);
  }

  public boolean isExceededBy(long size) {
    return probe(size > value);
  }

  private boolean probe(boolean isCrossed) {
    if (isCrossed) {
      onCrossed.run();
    }
    return isCrossed;
  }
}
