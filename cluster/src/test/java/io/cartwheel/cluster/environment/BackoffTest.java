package io.cartwheel.cluster.environment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigInteger;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class BackoffTest {
  @Test
  void delays_doubleUpToTheLimit_andJitterTakesUpToHalf() {
    Backoff backoff = new Backoff(50, 1_000);
    SplittableRandom random = new SplittableRandom(1);
    for (int round = 0; round < 2; round++) {
      for (long full : new long[] {50, 100, 200, 400, 800, 1_000, 1_000}) {
        assertEquals(full, backoff.millis());
        long wait = backoff.nextJitteredMillis(random);
        assertTrue(wait >= full / 2 && wait <= full, wait + " of " + full);
      }
      backoff.reset();
    }
  }

  @Test
  void doubled_neverOverflows() {
    long[] values = {0, 1, 3, 1_000, 1L << 62, Long.MAX_VALUE};
    for (long first : values) {
      for (long limit : values) {
        for (int times = 0; times < 130; times++) {
          BigInteger exact = BigInteger.valueOf(first).shiftLeft(times);
          assertEquals(
              exact.min(BigInteger.valueOf(limit)).longValueExact(),
              Backoff.doubled(first, times, limit));
        }
      }
    }
    assertThrows(IllegalArgumentException.class, () -> Backoff.doubled(1, -1, 10));
  }
}
