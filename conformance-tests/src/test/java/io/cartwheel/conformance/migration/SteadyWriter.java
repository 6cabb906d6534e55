package io.cartwheel.conformance.migration;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Writes at a fixed rate until it is closed. A command that is lost or applied twice leaves a
 * lasting difference, and so does a session that expires between two renewals: it counts its hits.
 */
final class SteadyWriter implements AutoCloseable {
  static final long SESSION_MILLIS = 2_000;

  private static final int SESSIONS = 4;
  private static final int WRITES_PER_ROUND = 10;

  private final String prefix;
  private final AtomicLong rounds = new AtomicLong();
  private final long startNanos = System.nanoTime();
  private final CompletableFuture<Void> end;
  private volatile boolean isClosed;

  /**
   * @param prefix of all its keys
   */
  SteadyWriter(int port, String prefix, int writesPerSecond) {
    this.prefix = prefix;
    long roundNanos = TimeUnit.SECONDS.toNanos(WRITES_PER_ROUND) / writesPerSecond;
    end =
        CompletableFuture.runAsync(() -> write(port, roundNanos), task -> new Thread(task).start());
  }

  private void write(int port, long roundNanos) {
    try (RawClient client = new RawClient(port, 60_000)) {
      for (; !isClosed; rounds.incrementAndGet()) {
        long n = rounds.get();
        String session = prefix + "session:" + n % SESSIONS;
        send(
            client,
            "INCR " + prefix + "count",
            "HINCRBY " + prefix + "tally f" + n % 50 + " 1",
            "RPUSH " + prefix + "queue " + n + " " + n,
            "MULTI",
            "RPOPLPUSH " + prefix + "queue " + prefix + "taken",
            "ZINCRBY " + prefix + "scores 0.5 m" + n % 50,
            "EXEC",
            "HINCRBY " + session + " hits 1",
            "PEXPIRE " + session + " " + SESSION_MILLIS,
            "XADD " + prefix + "events MAXLEN 100 * n " + n,
            "SET " + prefix + "token:" + n % 1_000 + " " + n + " EX 86400",
            "DEL " + prefix + "token:" + (n + 500) % 1_000);
        LockSupport.parkNanos(startNanos + (n + 1) * roundNanos - System.nanoTime());
      }
      for (int i = 0; i < SESSIONS; i++) {
        send(client, "PERSIST " + prefix + "session:" + i);
      }
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static void send(RawClient client, String... lines) throws IOException {
    for (String line : lines) {
      client.send(line.split(" "));
    }
    for (String line : lines) {
      String reply = client.read();
      assertFalse(reply.startsWith("-"), line + ": " + reply);
    }
  }

  /** The rate that it has reached so far. */
  long writesPerSecond() {
    return TimeUnit.SECONDS.toNanos(WRITES_PER_ROUND * rounds.get())
        / (System.nanoTime() - startNanos);
  }

  /** Waits until it has gone on for longer than a session lives. */
  void outlastSessions() {
    long before = rounds.get();
    long dueNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(SESSION_MILLIS + 500);
    Await.quietly(
        "more writes",
        MigrationKit.WAIT_MILLIS,
        () ->
            end.isDone() || (rounds.get() > before + SESSIONS && System.nanoTime() - dueNanos > 0));
  }

  @Override
  public void close() {
    isClosed = true;
    end.join();
  }
}
