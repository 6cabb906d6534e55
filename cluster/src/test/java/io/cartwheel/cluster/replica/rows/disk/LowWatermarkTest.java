package io.cartwheel.cluster.replica.rows.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.environment.DiskSpace.Reading;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LowWatermarkTest {
  private final LowWatermark water = new LowWatermark();

  @Test
  void diskIsLowBelowTheMark_andUntilATenthMoreIsFree() {
    List<String> news = new ArrayList<>();
    for (long free : new long[] {1000, 100, 99, 100, 109, 50, 110, 100, 99}) {
      if (water.onRead(new Reading(free, 100))) {
        news.add(free + (water.isLow() ? " low" : " enough"));
      }
    }
    assertEquals(List.of("99 low", "110 enough", "99 low"), news);
  }

  @Test
  void withoutAMark_aFullDiskIsNotLow() {
    assertEquals(false, water.onRead(new Reading(0, 0)));
  }
}
