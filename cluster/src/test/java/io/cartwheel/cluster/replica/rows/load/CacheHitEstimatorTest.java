package io.cartwheel.cluster.replica.rows.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class CacheHitEstimatorTest {
  private final CacheHitEstimator odds = new CacheHitEstimator();

  /** How many of a thousand reads look, if each look finds a row or none does. */
  private int looks(boolean found) {
    int looks = 0;
    for (int i = 0; i < 1_000; i++) {
      if (odds.isWorthALook()) {
        looks++;
        odds.onLooked(found);
      }
    }
    return looks;
  }

  @Test
  void whereRowsAreCold_oneReadInSixteenLooks_untilThereAreWarmOnesAgain() {
    assertEquals(1_000, looks(true));
    looks(false);
    assertEquals(1_000 / 16.0, looks(false), 1);
    looks(true);
    assertEquals(1_000, looks(true));
  }
}
