package io.cartwheel.cluster.node.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.node.admin.RecoveryPoint;
import io.cartwheel.storage.Pin;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeptPointsTest {
  private static final long MINUTE = 60_000;

  private final SimulatedTime time = new SimulatedTime(1);
  private final KeptPoints kept = new KeptPoints(time);
  private int openPins;

  private final class CountedPin implements Pin {
    CountedPin() {
      openPins++;
    }

    @Override
    public StorageIterator scan(Table table, byte[] from, byte[] to) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {
      openPins--;
    }
  }

  private void take(int count, long apartMillis) {
    for (int i = 0; i < count; i++) {
      time.advanceMillis(apartMillis);
      kept.add(
          new RecoveryPoint(time.wallMillis(), time.wallMillis(), 1, List.of(), List.of(), null),
          new CountedPin());
    }
  }

  private void assertCoversTheDay() {
    List<Long> ages =
        kept.list().stream().map(point -> time.wallMillis() - point.timeMillis()).toList();
    assertTrue(
        ages.getFirst() >= 23 * 60 * MINUTE && ages.getFirst() <= 24 * 60 * MINUTE, ages::toString);
    for (int i = 1; i < ages.size(); i++) {
      long allowedMillis = ages.get(i) <= 55 * MINUTE ? 5 * MINUTE : 60 * MINUTE;
      assertTrue(ages.get(i - 1) - ages.get(i) <= allowedMillis, ages::toString);
    }
    assertEquals(ages.size(), openPins);
  }

  @Test
  void points_areFiveMinutesApartForAnHour_andAnHourForADay() {
    take(600, 5 * MINUTE);

    assertCoversTheDay();
    assertTrue(openPins <= 37, openPins + " pins");
  }

  @Test
  void mistakeOfAlmostAnHourAgo_hasAPointWithinFiveMinutesBeforeIt() {
    take(30, 5 * MINUTE);
    for (int round = 0; round < 12; round++) {
      time.advanceMillis(4 * MINUTE);
      kept.thin();

      long mistake = time.wallMillis() - 59 * MINUTE - 30_000;
      assertTrue(
          kept.list().stream()
              .map(point -> mistake - point.timeMillis())
              .anyMatch(lost -> lost >= 0 && lost <= 5 * MINUTE));
      take(1, MINUTE);
    }
  }

  @Test
  void burstOfPoints_isBounded_andDisplacesNoOlderOne() {
    take(600, 5 * MINUTE);

    take(1_000, 100);

    assertCoversTheDay();
    assertTrue(openPins <= 39 + KeptPoints.UNTHINNED, openPins + " pins");
  }

  @Test
  void lastPoint_endsAfterADay_alsoIfNoneFollows() {
    take(3, 5 * MINUTE);

    time.advanceMillis(KeptPoints.DAY_MILLIS + 1);
    kept.thin();

    assertEquals(0, openPins);
    assertEquals(-1, kept.ageMillis());
  }
}
