package io.cartwheel.resp.server.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.server.flow.Eviction.Holder;
import java.util.List;
import org.junit.jupiter.api.Test;

class EvictionTest {
  private static final long MB = 1 << 20;
  private static final Holder MOVING = new Holder(1, 16 * MB, 0, false, false);
  private static final Holder STILL = new Holder(2, 4 * MB, 2, false, true);
  private static final Holder LARGER_STILL = new Holder(3, 8 * MB, 9, false, true);
  private static final Holder SMALL_STILL = new Holder(4, 1000, 9, false, true);

  private final Eviction eviction = new Eviction();

  @Test
  void nobodyIsClosed_whileRoomIsFoundForOneAfterTheOther() {
    for (int second = 0; second < 100; second++) {
      assertFalse(eviction.onSecond(MB, second));
    }
    assertFalse(eviction.onSecond(0, 99));
  }

  @Test
  void theLargestAtWhichNothingMoves_areClosed_asManyAsMakeRoom() {
    assertFalse(eviction.onSecond(MB, 0));
    assertTrue(eviction.onSecond(MB, 0));
    List<Holder> holders = List.of(MOVING, STILL, LARGER_STILL, SMALL_STILL);
    assertEquals(List.of(LARGER_STILL), eviction.choose(8 * MB, holders));
    assertEquals(List.of(LARGER_STILL, STILL), eviction.choose(9 * MB, holders));
    assertEquals(List.of(LARGER_STILL, STILL), eviction.choose(100 * MB, holders));
  }

  @Test
  void whoMoves_isClosedOnlyAfterLong_andThenTheLargest() {
    List<Holder> holders = List.of(new Holder(5, 15 * MB, 0, false, false), MOVING, SMALL_STILL);
    for (int second = 1; second < Eviction.SHORT_SECONDS; second++) {
      eviction.onSecond(MB, 0);
      assertEquals(List.of(), eviction.choose(MB, holders));
    }
    eviction.onSecond(MB, 0);
    assertEquals(List.of(MOVING), eviction.choose(MB, holders));
    assertEquals(List.of(), eviction.choose(MB, List.of(SMALL_STILL)));
  }
}
