package io.cartwheel.server.migration.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class OffsetHistoryTest {
  private final OffsetHistory history = new OffsetHistory();

  private static List<StreamOffset> offsets(long first, long second) {
    return List.of(new StreamOffset("a", first), new StreamOffset("b", second));
  }

  @Test
  void slowestMaster_decidesTheLag() {
    history.add(1, offsets(10, 10));
    history.add(2, offsets(20, 10));
    history.add(3, offsets(30, 30));

    assertEquals(OptionalLong.empty(), history.takeReached(offsets(30, 9)));
    assertEquals(OptionalLong.of(2), history.takeReached(offsets(30, 29)));
    assertEquals(OptionalLong.of(3), history.takeReached(offsets(30, 30)));
  }

  @Test
  void thinnedHistory_neverUnderstatesTheLag() {
    for (int time = 0; time < 2 * OffsetHistory.MAX_SAMPLES; time++) {
      history.add(time, offsets(time, time));
    }

    assertEquals(OptionalLong.of(100), history.takeReached(offsets(103, 103)));
  }
}
