package io.cartwheel.conformance.migration;

import static io.cartwheel.conformance.migration.MigrationKit.ask;

import io.cartwheel.conformance.kit.Await;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** Counts, works a queue, and renews a short session, until it is closed. */
final class BusyWriter implements AutoCloseable {
  private final AtomicBoolean isClosed = new AtomicBoolean();
  private final AtomicLong rounds = new AtomicLong();
  private final CompletableFuture<Void> end;

  BusyWriter(int port) {
    end = CompletableFuture.runAsync(() -> write(port), task -> new Thread(task).start());
  }

  private void write(int port) {
    try {
      for (; !isClosed.get(); rounds.incrementAndGet()) {
        long n = rounds.get();
        ask(
            port,
            "INCR count",
            "RPUSH queue " + n + " " + n,
            "LPOP queue",
            "SET session " + n + " PX 500",
            "SET brief:" + n + " 1",
            "DEL brief:" + (n - 1),
            "SELECT 5",
            "HINCRBY tally f 1");
        Thread.sleep(2);
      }
      ask(port, "SET session last");
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  void awaitMoreRounds() {
    long goal = rounds.get() + 30;
    Await.quietly(
        "more writes", MigrationKit.WAIT_MILLIS, () -> rounds.get() > goal || end.isDone());
  }

  @Override
  public void close() {
    isClosed.set(true);
    end.join();
  }
}
