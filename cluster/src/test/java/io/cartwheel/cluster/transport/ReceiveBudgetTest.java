package io.cartwheel.cluster.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.environment.ByteBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ReceiveBudgetTest {
  private static final long PIECE = ByteBudget.SMALL_BYTES + 1;
  private static final long ROOM = 24 * PIECE;

  private final ReceiveBudget budget = new ReceiveBudget(new ByteBudget(ROOM));
  private final ReceiveBudget.Share a = new ReceiveBudget.Share();
  private final ReceiveBudget.Share b = new ReceiveBudget.Share();
  private final List<String> served = new ArrayList<>();

  private int takeAll(ReceiveBudget.Share share) {
    int taken = 0;
    while (budget.take(share, PIECE)) {
      taken++;
    }
    return taken;
  }

  @Test
  void oneLinkAlone_hasHalfOfTheRoom() {
    assertEquals(12, takeAll(a));
    assertEquals(6, takeAll(b), "half of what is left");
    budget.giveBack(a, PIECE);
    assertTrue(budget.take(b, PIECE), "who has less comes before");
    assertFalse(budget.take(a, PIECE));
  }

  @Test
  void outsizedPlace_goesRound() {
    long outsized = ROOM;
    assertTrue(budget.take(a, outsized));
    assertFalse(budget.take(a, outsized));
    assertFalse(budget.take(b, outsized));
    budget.giveBack(a, outsized);
    assertFalse(budget.take(a, outsized), "b has been refused");
    assertTrue(budget.take(b, outsized));
    budget.giveBack(b, outsized);
    assertTrue(budget.take(b, outsized), "nobody else has asked");
    assertFalse(budget.take(a, outsized));
    budget.giveBack(b, outsized);
    assertFalse(budget.take(b, outsized));
    assertTrue(budget.take(b, outsized), "a has had its chance");
  }

  @Test
  void whatWaits_comesInItsOrderAndBeforeOthers() {
    assertEquals(12, takeAll(a));
    assertEquals(6, takeAll(b));
    budget.await(a, 4 * PIECE, () -> served.add("first"));
    budget.await(b, PIECE, () -> served.add("second"));
    assertEquals(List.of(), served);
    budget.giveBack(a, PIECE);
    assertEquals(List.of("first"), served);
    budget.giveBack(a, PIECE);
    assertEquals(List.of("first", "second"), served);
    budget.await(b, 10 * PIECE, () -> served.add("third"));
    for (int i = 0; i < 9; i++) {
      budget.giveBack(a, PIECE);
    }
    assertFalse(budget.take(b, PIECE), "it would keep the one that waits from its turn");
    assertTrue(budget.takeShort(1));
    budget.giveBackShort(1);
    assertEquals(2, served.size());
    budget.giveBack(a, PIECE);
    assertEquals(List.of("first", "second", "third"), served);
  }

  @Test
  void shortOnesThatGo_serveWhatWaits() {
    long small = ByteBudget.SMALL_BYTES;
    int count = 0;
    while (budget.takeShort(small)) {
      count++;
    }
    budget.await(a, PIECE, () -> served.add("first"));
    while (served.isEmpty()) {
      budget.giveBackShort(small);
      count--;
    }
    assertTrue(count > 0);
  }

  @Test
  void roomIsWhole_afterAllHasGone() {
    long seed = System.nanoTime();
    SplittableRandom random = new SplittableRandom(seed);
    List<ReceiveBudget.Share> shares = List.of(a, b, new ReceiveBudget.Share());
    List<Runnable> toGiveBack = new ArrayList<>();
    for (int i = 0; i < 2_000; i++) {
      ReceiveBudget.Share share = shares.get(random.nextInt(shares.size()));
      long bytes = PIECE + random.nextLong(ROOM * 3 / 4);
      int kind = random.nextInt(4);
      if (kind == 0) {
        budget.await(share, bytes, () -> toGiveBack.add(() -> budget.giveBack(share, bytes)));
      } else if (kind == 1 && budget.take(share, bytes)) {
        toGiveBack.add(() -> budget.giveBack(share, bytes));
      } else if (!toGiveBack.isEmpty()) {
        toGiveBack.remove(random.nextInt(toGiveBack.size())).run();
      }
    }
    while (!toGiveBack.isEmpty()) {
      toGiveBack.remove(toGiveBack.size() - 1).run();
    }
    assertEquals(0, budget.bytes(), "seed " + seed);
    assertEquals(12, takeAll(a), "seed " + seed);
  }
}
