package io.cartwheel.cluster.transport.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class LargeReadsTest {
  private final byte[] large = new byte[LargeReads.LARGE_BYTES];
  private final byte[] small = new byte[1];
  private final LargeReads reads = new LargeReads();
  private final Executor limited = reads.limiting(Runnable::run);
  private final AtomicInteger timesRead = new AtomicInteger();

  /** Returns when the other thread has ended, or waits. */
  private CompletableFuture<byte[]> readElsewhere(byte[] record) {
    CompletableFuture<byte[]> result = new CompletableFuture<>();
    Thread thread =
        new Thread(() -> limited.execute(() -> result.complete(reads.read(() -> counted(record)))));
    thread.start();
    while (thread.isAlive() && thread.getState() != Thread.State.WAITING) {
      Thread.onSpinWait();
    }
    return result;
  }

  private byte[] counted(byte[] record) {
    timesRead.incrementAndGet();
    return record;
  }

  @Test
  void secondLargeRecord_waitsUntilTheFirstReaderMovesOn_andIsReadAgain() {
    limited.execute(() -> {
      reads.read(() -> large);
      CompletableFuture<byte[]> waiting = readElsewhere(large);
      assertSame(small, readElsewhere(small).join());
      assertFalse(waiting.isDone());
      reads.read(() -> small);
      assertSame(large, waiting.join());
    });

    assertEquals(3, timesRead.get());
  }

  @Test
  void failedWork_andReadsOutsideOfWork_holdNobodyUp() {
    assertThrows(
        IllegalStateException.class,
        () ->
            limited.execute(() -> {
              reads.read(() -> large);
              throw new IllegalStateException();
            }));
    assertSame(large, readElsewhere(large).join());

    reads.read(() -> large);
    assertSame(large, readElsewhere(large).join());
  }
}
