package io.cartwheel.conformance.soak;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The soak test's criterion, on series of 36 samples with a tolerance of 100. */
class TrendTest {
  private static boolean levelsOff(LongUnaryOperator sample) {
    return Trend.of(LongStream.range(0, 36).map(sample).boxed().toList()).levelsOff(100);
  }

  private static long sawtooth(long i) {
    return i % 6 * 500;
  }

  @Test
  void steadyLeak_fails_evenUnderAMuchLargerSawtooth() {
    assertFalse(levelsOff(i -> 10_000 + 5 * i));
    assertFalse(levelsOff(i -> 10_000 + 5 * i + sawtooth(i)));
  }

  @Test
  void leakInSteps_orOneThatBeginsLate_fails() {
    assertFalse(levelsOff(i -> i / 10 * 60));
    assertFalse(levelsOff(i -> Math.max(0, i - 18) * 20));
  }

  @Test
  void sawtooth_lateSpike_andSmallDrift_pass() {
    assertTrue(levelsOff(TrendTest::sawtooth));
    assertTrue(levelsOff(i -> i >= 33 ? 50_000 : 1_000));
    assertTrue(levelsOff(i -> 1_000 + 2 * i));
  }

  @Test
  void cacheThatFillsUp_passes() {
    assertTrue(levelsOff(i -> Math.min(i, 12) * 1_000));
  }

  @Test
  void tooFewSamples_areNoProof() {
    assertThrows(IllegalArgumentException.class, () -> Trend.of(List.of(1L, 1L, 1L)));
  }
}
