package io.cartwheel.conformance.bench.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TrialTest {
  @Test
  void timeWithoutService_addsTheLongGapsAfterTheFault() {
    assertEquals(0, seconds(1_000, 1_400, 0, 1_100, 1_300));
    assertEquals(2.5, seconds(1_000, 3_700, 0, 990, 3_000, 3_100, 3_600));
  }

  @Test
  void serviceThatNeverReturns_countsToTheEnd() {
    assertEquals(4, seconds(1_000, 5_000, 990));
  }

  private static double seconds(long faultMillis, long endMillis, long... acknowledgedMillis) {
    return Trial.secondsWithoutService(
        TimeUnit.MILLISECONDS.toNanos(faultMillis),
        Arrays.stream(acknowledgedMillis).mapToObj(TimeUnit.MILLISECONDS::toNanos).toList(),
        TimeUnit.MILLISECONDS.toNanos(endMillis));
  }
}
