package io.cartwheel.resp.command.script;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PermitsTest {
  /** A node that is not ready fails each transaction before the call returns. */
  @Test
  void waitersThatReleaseAtOnce_areServedInOrder_withoutRecursion() {
    Permits permits = new Permits(1);
    List<Integer> served = new ArrayList<>();
    List<Integer> waiters = IntStream.range(0, 50_000).boxed().toList();
    assertTrue(permits.tryAcquire());
    for (Integer waiter : waiters) {
      permits.acquire(() -> {
        served.add(waiter);
        permits.release();
      });
    }
    assertEquals(List.of(), served);

    permits.release();

    assertEquals(waiters, served);
    assertTrue(permits.tryAcquire());
    assertFalse(permits.tryAcquire());
  }
}
