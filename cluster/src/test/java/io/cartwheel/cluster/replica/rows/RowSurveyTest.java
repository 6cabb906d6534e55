package io.cartwheel.cluster.replica.rows;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.FakeEngine;
import io.cartwheel.cluster.kit.OneShard;
import io.cartwheel.cluster.kit.SimulatedTime;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class RowSurveyTest {
  private static final int SLICE_MILLIS = 50;

  private final SimulatedTime time = new SimulatedTime(1);
  private final OneShard shard =
      new OneShard(
          time, new FakeEngine(), row -> row, task -> time.afterMillis(SLICE_MILLIS, task));

  @Test
  void survey_slowsToAQuarter_onlyWhileTheLoopIsLate() {
    storeRow();

    assertEquals(SLICE_MILLIS, surveyMillis(20_000), 5);
    assertEquals(4 * SLICE_MILLIS, surveyMillis(20_000_000), 5);
    assertEquals(SLICE_MILLIS, surveyMillis(20_000), 5);
  }

  @Test
  void surveyOfAnEmptyPartition_doesNotRest() {
    assertEquals(SLICE_MILLIS, surveyMillis(20_000_000), 5);
  }

  private void storeRow() {
    AtomicBoolean isStored = new AtomicBoolean();
    shard.loop.execute(() ->
        shard.tryUpdate(
            OneShard.key("k"), row -> shard.overwritten(row, "v"), () -> isStored.set(true)));
    assertTrue(time.runUntil(isStored::get, 10_000));
  }

  private double surveyMillis(long timersLateNanos) {
    for (int i = 0; i < 10; i++) {
      shard.surveyThrottle.onTimer(timersLateNanos);
    }
    long begun = time.monotonicNanos();
    ShortRows surveyor = new ShortRows(1);
    shard.loop.execute(() -> shard.survey(1).start(List.of(surveyor)));
    assertTrue(time.runUntil(() -> surveyor.isShort(OneShard.key("k")), 10_000));
    return (time.monotonicNanos() - begun) / 1e6;
  }
}
