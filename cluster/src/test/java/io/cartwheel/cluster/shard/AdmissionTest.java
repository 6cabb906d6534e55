package io.cartwheel.cluster.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class AdmissionTest {
  private static final long MILLI = 1_000_000;

  private long nowNanos;

  @Test
  void aLateLoop_stretchesThePauses_andAQuietOneLetsThemGo() {
    Admission admission = new Admission(() -> nowNanos);
    assertEquals(0, admission.pauseMillis());

    int before = 0;
    for (int i = 0; i < 4; i++) {
      admission.onTimer(20_000_000);
      assertTrue(admission.pauseMillis() > before);
      before = admission.pauseMillis();
    }
    for (int i = 0; i < 20; i++) {
      admission.onTimer(20_000_000);
    }
    assertEquals(Admission.MAX_PAUSE_MILLIS, admission.pauseMillis());

    for (int i = 0; i < 10; i++) {
      admission.onTimer(500_000);
    }
    assertEquals(0, admission.pauseMillis());
  }

  @Test
  void clientsThatWaitLongerThanBefore_stretchThePauses_butOnlyWhileThereIsWork() {
    Admission admission = new Admission(() -> nowNanos);
    ask(admission, 2 * MILLI, 0);
    assertEquals(0, admission.pauseMillis());

    ask(admission, 20 * MILLI, 10);
    assertEquals(Admission.MAX_PAUSE_MILLIS, admission.pauseMillis());

    // They are slow for another reason.
    nowNanos += 2_000 * MILLI;
    ask(admission, 20 * MILLI, 0);
    assertEquals(0, admission.pauseMillis());
  }

  @Test
  void waitsRightBeforeTheWork_doNotPassForUsual() {
    Admission admission = new Admission(() -> nowNanos);
    ask(admission, 2 * MILLI, 0);
    for (int i = 0; i < 200; i++) {
      admission.onRequest(20 * MILLI);
    }
    ask(admission, 20 * MILLI, 10);
    assertEquals(Admission.MAX_PAUSE_MILLIS, admission.pauseMillis());
  }

  @Test
  void clientsThatHaveGone_holdNoWorkBack() {
    Admission admission = new Admission(() -> nowNanos);
    ask(admission, 2 * MILLI, 0);
    ask(admission, 20 * MILLI, 10);

    for (int i = 0; i < 30; i++) {
      nowNanos += 50 * MILLI;
      admission.onWork();
      admission.onTimer(0);
    }

    assertEquals(0, admission.pauseMillis());
  }

  @Test
  void workBesideClients_beginsSlowly_andSpeedsUpIfTheyDoNotFeelIt() {
    Admission admission = new Admission(() -> nowNanos);
    ask(admission, 2 * MILLI, 0);

    admission.onWork();
    assertEquals(Admission.MAX_PAUSE_MILLIS, admission.pauseMillis());

    ask(admission, 2 * MILLI, 10);
    assertEquals(0, admission.pauseMillis());
  }

  private void ask(Admission admission, long tookNanos, int works) {
    for (int i = 0; i < 2_000; i++) {
      nowNanos += MILLI / 10;
      if (works > 0 && i % works == 0) {
        admission.onWork();
      }
      admission.onRequest(i % 20 == 0 ? tookNanos : tookNanos / 10);
      if (i % 100 == 0) {
        admission.onTimer(0);
      }
    }
  }
}
