package io.cartwheel.resp.command.walk;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class AsyncLoopTest {
  private static final int MANY = 200_000;

  @Test
  void stepsThatEndAtOnce_doNotGrowTheStack() {
    AtomicInteger times = new AtomicInteger();
    AsyncLoop.run(again -> {
      if (times.incrementAndGet() < MANY) {
        again.run();
      }
    });
    assertEquals(MANY, times.get());
  }
}
