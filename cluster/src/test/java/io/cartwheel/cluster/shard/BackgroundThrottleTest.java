package io.cartwheel.cluster.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class BackgroundThrottleTest {
  private static final long MILLI = 1_000_000;

  private long nowNanos;

  @Test
  void aLateLoop_stretchesThePauses_andAQuietOneLetsThemGo() {
    BackgroundThrottle throttle = new BackgroundThrottle(() -> nowNanos);
    assertEquals(0, throttle.pauseMillis());

    int before = 0;
    for (int i = 0; i < 4; i++) {
      throttle.onTimer(20_000_000);
      assertTrue(throttle.pauseMillis() > before);
      before = throttle.pauseMillis();
    }
    for (int i = 0; i < 20; i++) {
      throttle.onTimer(20_000_000);
    }
    assertEquals(BackgroundThrottle.MAX_PAUSE_MILLIS, throttle.pauseMillis());

    for (int i = 0; i < 10; i++) {
      throttle.onTimer(500_000);
    }
    assertEquals(0, throttle.pauseMillis());
  }

  @Test
  void clientsThatWaitLongerThanBefore_stretchThePauses_butOnlyWhileThereIsWork() {
    BackgroundThrottle throttle = new BackgroundThrottle(() -> nowNanos);
    ask(throttle, 2 * MILLI, 0);
    assertEquals(0, throttle.pauseMillis());

    ask(throttle, 20 * MILLI, 10);
    assertEquals(BackgroundThrottle.MAX_PAUSE_MILLIS, throttle.pauseMillis());

    // They are slow for another reason.
    nowNanos += 2_000 * MILLI;
    ask(throttle, 20 * MILLI, 0);
    assertEquals(0, throttle.pauseMillis());
  }

  @Test
  void waitsRightBeforeTheWork_doNotPassForUsual() {
    BackgroundThrottle throttle = new BackgroundThrottle(() -> nowNanos);
    ask(throttle, 2 * MILLI, 0);
    for (int i = 0; i < 200; i++) {
      throttle.onRequest(20 * MILLI);
    }
    ask(throttle, 20 * MILLI, 10);
    assertEquals(BackgroundThrottle.MAX_PAUSE_MILLIS, throttle.pauseMillis());
  }

  @Test
  void clientsThatHaveGone_holdNoWorkBack() {
    BackgroundThrottle throttle = new BackgroundThrottle(() -> nowNanos);
    ask(throttle, 2 * MILLI, 0);
    ask(throttle, 20 * MILLI, 10);

    for (int i = 0; i < 30; i++) {
      nowNanos += 50 * MILLI;
      throttle.onWork();
      throttle.onTimer(0);
    }

    assertEquals(0, throttle.pauseMillis());
  }

  @Test
  void workBesideClients_beginsSlowly_andSpeedsUpIfTheyDoNotFeelIt() {
    BackgroundThrottle throttle = new BackgroundThrottle(() -> nowNanos);
    ask(throttle, 2 * MILLI, 0);

    throttle.onWork();
    assertEquals(BackgroundThrottle.MAX_PAUSE_MILLIS, throttle.pauseMillis());

    ask(throttle, 2 * MILLI, 10);
    assertEquals(0, throttle.pauseMillis());
  }

  @Test
  void stepsOfStreams_countOnceWhereTheyOverlap_andShortRestsAddUp() {
    BackgroundThrottle throttle = new BackgroundThrottle(() -> nowNanos);
    nowNanos += 8 * MILLI;
    assertEquals(0, throttle.restMillisAfterStep(0));
    while (throttle.pauseMillis() < BackgroundThrottle.MAX_PAUSE_MILLIS) {
      throttle.onTimer(20 * MILLI);
    }

    long begunNanos = nowNanos;
    nowNanos += 6 * MILLI;
    assertEquals(6, throttle.restMillisAfterStep(begunNanos));
    nowNanos += 4 * MILLI;
    assertEquals(10, throttle.restMillisAfterStep(begunNanos));

    nowNanos += 11 * MILLI;
    assertEquals(0, throttle.restMillisAfterStep(nowNanos - MILLI / 2));
    nowNanos += MILLI / 2;
    assertEquals(1, throttle.restMillisAfterStep(nowNanos - MILLI / 2));
  }

  private void ask(BackgroundThrottle throttle, long tookNanos, int works) {
    for (int i = 0; i < 2_000; i++) {
      nowNanos += MILLI / 10;
      if (works > 0 && i % works == 0) {
        throttle.onWork();
      }
      throttle.onRequest(i % 20 == 0 ? tookNanos : tookNanos / 10);
      if (i % 100 == 0) {
        throttle.onTimer(0);
      }
    }
  }
}
