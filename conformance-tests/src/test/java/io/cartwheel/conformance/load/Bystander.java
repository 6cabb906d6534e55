package io.cartwheel.conformance.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.RawClient;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** A client that keeps writing and reading a key of its own, and must be served all the time. */
final class Bystander {
  private static final Duration PATIENCE = Duration.ofSeconds(10);
  private static final Duration PAUSE = Duration.ofMillis(20);

  private final RawClient client;
  private final FutureTask<Integer> rounds = new FutureTask<>(this::run);
  private volatile boolean isStopped;

  private Bystander(RawClient client) {
    this.client = client;
  }

  static Bystander at(int port) throws IOException {
    Bystander bystander = new Bystander(new RawClient(port, (int) PATIENCE.toMillis()));
    assertEquals("+PONG", bystander.client.ask("PING"));
    Thread.ofPlatform().daemon().start(bystander.rounds);
    return bystander;
  }

  private int run() throws IOException, InterruptedException {
    try (client) {
      int count = 0;
      do {
        assertEquals("+OK", client.ask("SET", "bystander", "v" + ++count));
        assertEquals("v" + count, RawClient.text(client.call("GET", "bystander")));
        Thread.sleep(PAUSE);
      } while (!isStopped);
      return count;
    }
  }

  /** Stops, and fails if any of its commands has failed or timed out. */
  void assertServed() throws ExecutionException, InterruptedException {
    isStopped = true;
    assertTrue(rounds.get() > 0);
  }
}
