package io.cartwheel.resp.server.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.server.flow.CrowdEviction.Overdraft;
import io.cartwheel.resp.server.flow.Eviction.Holder;
import java.util.List;
import org.junit.jupiter.api.Test;

class CrowdEvictionTest {
  private static final long MEMORY = 100_000;
  private static final Overdraft UNUSED = new Overdraft(false, false, 0, 0);
  private static final Holder SILENT = new Holder(1, 20_000, 2, true, true);
  private static final Holder LARGER_SILENT = new Holder(2, 25_000, 2, true, true);
  private static final Holder DEAF = new Holder(3, 15_000, 2, false, true);
  private static final Holder NOT_READ = new Holder(4, 40_000, 0, true, true);
  private static final Holder EXECUTING = new Holder(5, 60_000, 0, false, false);
  private static final List<Holder> MOSTLY_NOT_READ = List.of(NOT_READ, SILENT, DEAF, EXECUTING);

  private final CrowdEviction crowds = new CrowdEviction();

  @Test
  void afterTwoSecondsOfShortage_idleConnectionsKeepHalf_andTheLargestGo() {
    assertFalse(crowds.onSecond(true, UNUSED, 0));
    assertFalse(crowds.onSecond(false, UNUSED, 0));
    assertFalse(crowds.onSecond(true, UNUSED, 0));
    assertTrue(crowds.onSecond(true, UNUSED, 0));

    assertEquals(List.of(), crowds.choose(MEMORY, MOSTLY_NOT_READ));
    assertEquals(
        List.of(LARGER_SILENT), crowds.choose(MEMORY, List.of(SILENT, DEAF, LARGER_SILENT)));
  }

  @Test
  void connectionsThatAreNotRead_countAsIdle_onlyAfterTwoSilentDebtorsInARow() {
    crowds.onSecond(true, new Overdraft(true, true, 0, 1), 0);
    crowds.onSecond(true, new Overdraft(true, true, 1, 1), 0);
    crowds.onSecond(true, new Overdraft(true, true, 1, 2), 0);
    assertEquals(List.of(), crowds.choose(MEMORY, MOSTLY_NOT_READ));

    crowds.onSecond(true, new Overdraft(true, true, 1, 3), 0);

    assertEquals(List.of(SILENT, DEAF), crowds.choose(MEMORY, MOSTLY_NOT_READ));
  }

  @Test
  void silentDebtors_countAlsoIfTheyHaveJustEmptiedTheQueue() {
    crowds.onSecond(true, new Overdraft(true, true, 0, 0), 0);
    crowds.onSecond(true, new Overdraft(false, false, 0, 100), 0);

    assertEquals(List.of(SILENT, DEAF), crowds.choose(MEMORY, MOSTLY_NOT_READ));
  }

  @Test
  void clientThatIsSending_goesLast_howeverLarge() {
    Holder sending = new Holder(6, 45_000, 0, true, false);
    for (int second = 0; second < Eviction.SHORT_SECONDS; second++) {
      crowds.onSecond(true, new Overdraft(true, true, 0, 0), 0);
    }

    assertEquals(List.of(NOT_READ), crowds.choose(MEMORY, List.of(sending, NOT_READ)));
  }

  @Test
  void debtorThatNeverFinishes_hasTheSameEffectLater_unlessTheClusterIsExecuting() {
    Overdraft lent = new Overdraft(true, true, 0, 0);
    for (int second = 0; second < 2 * Eviction.SHORT_SECONDS; second++) {
      assertEquals(List.of(), crowds.choose(MEMORY, MOSTLY_NOT_READ));
      crowds.onSecond(true, lent, second < Eviction.SHORT_SECONDS ? Eviction.LEAST_BYTES : 0);
    }

    assertEquals(List.of(SILENT, DEAF), crowds.choose(MEMORY, MOSTLY_NOT_READ));
  }
}
