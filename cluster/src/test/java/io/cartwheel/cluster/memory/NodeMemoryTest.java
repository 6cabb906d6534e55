package io.cartwheel.cluster.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.environment.Footprint;
import io.cartwheel.storage.HeapArrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NodeMemoryTest {
  private static final int MB = 1_000_000;

  private final NodeMemory memory = new NodeMemory(100 * MB, 0, Footprint.NO_WASTE);
  private final ByteBudget writes = memory.newBudget(MemoryUse.WRITES, 80 * MB);
  private final ByteBudget merges = memory.newBudget(MemoryUse.MERGES, 80 * MB);

  private static int fill(ByteBudget budget, int pieceBytes) {
    int pieces = 0;
    while (budget.take(pieceBytes)) {
      pieces++;
    }
    return pieces;
  }

  @Test
  void budgetAlone_reachesItsCeiling_andOthersGetTheRestOfTheTotal() {
    assertEquals(70, fill(writes, MB));
    assertEquals(30, fill(merges, MB));

    writes.giveBack(MB);

    assertEquals(1, fill(merges, MB));
    assertEquals(100 * MB, memory.usedBytes());
  }

  @Test
  void largePieces_countInTheTotalAsTheCollectorStoresThem() {
    HeapArrays g1 = HeapArrays.g1(1 << 20);
    NodeMemory regions =
        new NodeMemory(100 << 20, 0, new Footprint(g1::footprint, g1::maxFootprint));
    ByteBudget budget = regions.newBudget(MemoryUse.WRITES, 200 << 20);

    assertEquals(50, fill(budget, 1 << 20));
    assertEquals(50 << 20, regions.usedBytes(MemoryUse.WRITES));

    IntStream.range(0, 50).forEach(i -> budget.giveBack(1 << 20));
    regions.register(MemoryUse.CLIENTS, () -> 10 << 20);
    assertEquals(20 << 20, regions.usedBytes());
  }

  @Test
  void exhaustedTotal_leavesEachBudgetOneLargePiece_andSomeSmallOnes() {
    memory.register(MemoryUse.CLIENTS, () -> 100 * MB);

    assertEquals(1, fill(writes, MB));
    assertFalse(writes.take(50 * MB));
    assertEquals(20_000, fill(writes, 1_000), 300);
    writes.giveBack(MB);
    assertEquals(1, fill(writes, 50 * MB));
  }

  @Test
  void exhaustedTotal_stillLetsACommandReadAllItsElements() {
    memory.register(MemoryUse.CLIENTS, () -> 100 * MB);

    assertEquals(7, fill(memory.newBudget(MemoryUse.ELEMENTS, 8 * MB), MB));
  }

  @Test
  void smallPieces_seldomAddUpTheTotal() {
    AtomicInteger sums = new AtomicInteger();
    memory.register(
        MemoryUse.CLIENTS,
        () -> {
          sums.incrementAndGet();
          return 0;
        });

    IntStream.range(0, 1_000).forEach(i -> assertTrue(writes.take(200)));

    assertEquals(0, sums.get());
  }

  @Test
  void overdraft_goesToOneHolder_untilAllItsAccountsAreEmpty() {
    memory.register(MemoryUse.CLIENTS, () -> 100 * MB);
    OverdraftBudget<String> locks =
        new OverdraftBudget<>(memory, MemoryUse.LOCKS, 10 * MB, (a, b) -> a.compareTo(b) < 0);
    OverdraftBudget<String>.Account first = locks.open("a");
    OverdraftBudget<String>.Account atOtherShard = locks.open("a");
    OverdraftBudget<String>.Account second = locks.open("b");

    assertTrue(first.take(9 * MB) && atOtherShard.take(9 * MB));
    assertFalse(first.take(9 * MB), "the overdraft has a limit");
    assertTrue(second.take(1_000), "small holders pass");
    first.releaseAll();
    assertFalse(second.take(MB));
    atOtherShard.releaseAll();
    locks.startWaiting("a");
    assertFalse(second.take(MB), "an older holder waits");
    locks.stopWaiting("a");
    assertTrue(second.take(MB));

    assertEquals("b", locks.debtor());
    assertEquals(MB + 1_000, locks.bytes());
  }
}
