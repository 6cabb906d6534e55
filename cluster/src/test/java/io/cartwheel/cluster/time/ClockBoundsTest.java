package io.cartwheel.cluster.time;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ClockBoundsTest {
  private static final long MILLI = 1_000_000;

  private long nowNanos = 5_000 * MILLI;
  private ClockBounds bounds;

  /** A heartbeat that left so long ago answers one that had needed so long. */
  private void hear(long aheadMillis, long onItsWayMillis, long answeredMillis) {
    nowNanos += 200 * MILLI;
    long wallMillis = nowNanos / MILLI - onItsWayMillis + aheadMillis;
    long roundTripNanos = (onItsWayMillis + answeredMillis) * MILLI;
    ClockBounds told = ClockBounds.of(wallMillis, roundTripNanos, nowNanos);
    bounds = bounds == null ? told : bounds.and(told);
  }

  @Test
  void whatIsTrue_staysWithinTheBounds_howeverLateMessagesAre() {
    SplittableRandom random = new SplittableRandom(7);
    for (int i = 0; i < 10_000; i++) {
      hear(123_456, random.nextInt(1_000), random.nextInt(1_000));
      assertTrue(
          bounds.leastMillis() <= 123_456 && 123_456 <= bounds.mostMillis(), i + ": " + bounds);
      assertTrue(Math.abs(bounds.middleMillis() - 123_456) <= bounds.errorMillis(), "" + bounds);
    }
  }

  @Test
  void oneQuickMessage_makesUpForManySlowOnes() {
    hear(1_000, 800, 100);
    assertTrue(bounds.errorMillis() > 400, "" + bounds);
    hear(1_000, 1, 1);
    for (int i = 0; i < 50; i++) {
      hear(1_000, 300, 900);
    }
    assertTrue(bounds.errorMillis() < 60, "" + bounds);
  }

  @Test
  void clockThatHasBeenSet_isBelievedAtOnce() {
    hear(1_000, 1, 1);
    hear(21_000, 100, 100);
    assertTrue(Math.abs(bounds.middleMillis() - 21_000) <= 110, "" + bounds);
    hear(-5_000, 1, 1);
    assertTrue(Math.abs(bounds.middleMillis() + 5_000) <= 10, "" + bounds);
  }
}
