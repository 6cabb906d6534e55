package io.cartwheel.cluster.transport.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LoopCountsTest {
  private static final int TIMES = 1_000_000;

  @Test
  void whatLoopsAndOtherThreadsAddAtOnce_isAllCounted() throws InterruptedException {
    LoopCounts counts = new LoopCounts(2);
    CountDownLatch left = new CountDownLatch(4);
    Runnable adding =
        () -> {
          for (int i = 0; i < TIMES; i++) {
            counts.add(1, 1);
          }
          left.countDown();
        };
    try (NettyLoops loops = new NettyLoops(2, Io.best(), broken -> {})) {
      loops.all().forEach(loop -> loop.execute(adding));
      loops.control().execute(adding);
      adding.run();
      assertTrue(left.await(30, TimeUnit.SECONDS));
    }

    assertEquals(0, counts.get(0));
    assertEquals(4L * TIMES, counts.get(1));
  }
}
