package io.cartwheel.server.migration.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Samples of the masters' offsets, which turn an applied offset into a lag in time. For one thread.
 */
final class OffsetHistory {
  /** Beyond this, every other sample is dropped, so a long lag is only measured more coarsely. */
  static final int MAX_SAMPLES = 1_024;

  private record Sample(long nanos, List<StreamOffset> offsets) {
    boolean isReachedBy(List<@Nullable StreamOffset> applied) {
      for (int i = 0; i < offsets.size(); i++) {
        StreamOffset one = applied.get(i);
        if (one == null || !one.includes(offsets.get(i))) {
          return false;
        }
      }
      return true;
    }
  }

  private final List<Sample> samples = new ArrayList<>();

  /**
   * @param offsets one for each master
   */
  void add(long nanos, List<StreamOffset> offsets) {
    if (samples.size() == MAX_SAMPLES) {
      for (int i = MAX_SAMPLES - 1; i > 0; i -= 2) {
        samples.remove(i);
      }
    }
    samples.add(new Sample(nanos, offsets));
  }

  /**
   * The time of the newest sample that is applied. That sample and all older ones are dropped.
   *
   * @param applied null for a master whose snapshot is still being copied
   */
  OptionalLong takeReached(List<@Nullable StreamOffset> applied) {
    for (int i = samples.size() - 1; i >= 0; i--) {
      Sample sample = samples.get(i);
      if (sample.isReachedBy(applied)) {
        samples.subList(0, i + 1).clear();
        return OptionalLong.of(sample.nanos);
      }
    }
    return OptionalLong.empty();
  }
}
