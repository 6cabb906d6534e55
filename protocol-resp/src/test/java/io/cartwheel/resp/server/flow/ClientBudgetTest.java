package io.cartwheel.resp.server.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.environment.Footprint;
import io.cartwheel.cluster.memory.MemoryUse;
import io.cartwheel.cluster.memory.NodeMemory;
import io.cartwheel.resp.server.flow.ClientBudget.Taker;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ClientBudgetTest {
  private static final int MAX = 800_000;

  private final NodeMemory total = new NodeMemory(100L * MAX, 0, Footprint.NO_WASTE);
  private final ClientBudget budget = new ClientBudget(() -> MAX, total);
  private final List<String> told = new ArrayList<>();

  private Taker taker(String name) {
    return bytes -> told.add(name + " " + bytes);
  }

  @Test
  void whoHasTakenMost_isStoppedFirst_andWhoHasNextToNothingNever() {
    budget.count(500_000);
    assertTrue(budget.mayGrow(599_999));
    assertFalse(budget.mayGrow(600_000));
    budget.count(290_000);
    assertFalse(budget.mayGrow(20_000));
    assertTrue(budget.mayGrow(19_999));
    budget.count(10_000);
    assertFalse(budget.mayGrow(1025));
    assertTrue(budget.mayGrow(1024));
  }

  @Test
  void whatIsLong_getsRoomInItsOrder_andLeavesAnEighth() {
    assertTrue(budget.take(400_000, 0, taker("a")));
    assertTrue(budget.take(300_000, 0, taker("b")));
    assertFalse(budget.take(200_000, 0, taker("c")));
    assertFalse(budget.take(1, 0, taker("d")));
    assertFalse(budget.take(400_000, 0, taker("e")));
    assertEquals(600_001, budget.lackingBytes());
    budget.count(-100_000);
    assertEquals(List.of(), told);
    budget.count(-100_000);
    assertEquals(List.of("c 200000"), told);
    budget.count(-1);
    assertEquals(List.of("c 200000", "d 1"), told);
    budget.count(-700_000);
    assertEquals(List.of("c 200000", "d 1", "e 400000"), told);
    assertFalse(budget.anyWaits());
    assertEquals(400_000, budget.takenBytes());
  }

  @Test
  void whatIsLargerThanAll_getsRoomWhenTheOthersTakeNoMoreThanHalf() {
    budget.count(400_000);
    assertFalse(budget.take(5_000_000, 0, taker("huge")));
    assertTrue(budget.mayGrow(100_000), "small ones go on");
    budget.count(-50_000);
    assertEquals(List.of("huge 5000000"), told);
    assertFalse(budget.take(1_000_000, 0, taker("another")));
    budget.count(-5_000_000);
    assertEquals(List.of("huge 5000000", "another 1000000"), told);
    assertTrue(budget.take(1_000_000, 1_000_000, taker("another")), "its own is not the others'");
  }

  @Test
  void pinnedBytes_stopCountingOnlyWhileTheQueueStandsStill() {
    budget.count(MAX);
    assertFalse(budget.take(300_000, 1_000, taker("a")));
    assertFalse(budget.take(300_000, 1_000, taker("b")));
    assertFalse(budget.take(300_000, 1_000, taker("c")));
    budget.onSecond(400_000);
    assertEquals(List.of(), told, "half of the memory comes free without a grant");

    budget.onSecond(MAX);
    assertEquals(List.of("a 300000", "b 300000"), told);

    budget.onSecond(MAX);
    budget.count(-600_000);
    assertEquals(2, told.size(), "the queue has moved in the last second");
    budget.onSecond(MAX);
    assertEquals(List.of("a 300000", "b 300000", "c 300000"), told);
  }

  @Test
  void whatNobodyWaitsFor_takesNoMoreThanHalf_andNothingWhereSomebodyWaits() {
    assertTrue(budget.takeAhead(400_000));
    assertFalse(budget.takeAhead(1));
    assertTrue(budget.take(300_000, 0, taker("a")));
    Taker impatient = taker("b");
    assertFalse(budget.take(100_000, 0, impatient));
    budget.count(-300_000);
    assertEquals(List.of("b 100000"), told);
    assertFalse(budget.take(700_000, 0, impatient));
    assertFalse(budget.takeAhead(1));
    budget.forget(impatient);
    budget.count(-200_000);
    assertTrue(budget.takeAhead(1));
  }

  @Test
  void whateverIsAskedFor_isToldOnce_andAllIsFreeInTheEnd() {
    long seed = System.nanoTime();
    SplittableRandom random = new SplittableRandom(seed);
    List<Integer> kept = new ArrayList<>();
    int[] asked = {0};
    for (int i = 0; i < 10_000; i++) {
      if (random.nextInt(3) > 0) {
        int bytes = 1 + random.nextInt(1_000_000);
        asked[0]++;
        if (budget.take(bytes, 0, granted -> kept.add((int) granted))) {
          kept.add(bytes);
        }
      } else if (!kept.isEmpty()) {
        budget.count(-kept.remove(/* index */ random.nextInt(kept.size())));
      }
      assertTrue(budget.takenBytes() <= MAX / 2 + 1_000_000, "seed " + seed);
    }
    int ended = 0;
    while (!kept.isEmpty()) {
      budget.count(-kept.removeFirst());
      ended++;
    }
    assertEquals(0, budget.takenBytes(), "seed " + seed);
    assertTrue(ended > 0 && !budget.anyWaits(), "seed " + seed);
  }

  @Test
  void longWord_waitsForTheTotal_butOnlyBeyondAQuarterOfTheRoom() {
    AtomicLong others = new AtomicLong(total.totalBytes());
    total.register(MemoryUse.RECORDS, others::get);

    assertTrue(budget.take(400_000, 0, taker("a")));
    assertFalse(budget.take(100_000, 0, taker("b")));
    others.set(0);
    budget.retry();

    assertEquals(List.of("b 100000"), told);
  }

  @Test
  void requestsThatFillTheRoomTogether_completeOneAtATime() {
    budget.count(MAX);

    assertTrue(budget.takeMore("a", 100_000, MAX / 2, taker("a")));
    assertFalse(budget.takeMore("b", 100_000, MAX / 2, taker("b")));
    assertTrue(budget.takeMore("a", 100_000, MAX / 2 + 100_000, taker("a")));
    budget.count(-MAX / 2 - 200_000);
    assertEquals(List.of(), told);
    budget.repay("a");

    assertEquals(List.of("b 100000"), told);
  }
}
