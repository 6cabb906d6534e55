package io.cartwheel.server.process;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class StopWatchdogTest {
  private static final int LIMIT_SECONDS = 30;

  private long progress;
  private boolean hasGivenUp;
  private final StopWatchdog watchdog =
      new StopWatchdog(() -> progress, LIMIT_SECONDS, () -> hasGivenUp = true);

  @Test
  void slowStop_isNotCutShort_untilItStalls() {
    for (int step = 0; step < 100; step++) {
      progress++;
      pass(LIMIT_SECONDS - 1);
    }
    assertFalse(hasGivenUp);

    pass(1);

    assertTrue(hasGivenUp);
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      watchdog.sample();
      watchdog.tick();
    }
  }
}
