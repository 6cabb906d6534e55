package io.cartwheel.conformance.upgrade;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;

/** An application that writes new keys through a gateway, and connects again when it must. */
@NullMarked
final class GatewayWriter implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 60_000;
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final TestNode gateway;
  private final Thread thread = new Thread(this::run, "writer");
  private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
  private final BlockingQueue<String> failures = new LinkedBlockingQueue<>();
  private volatile List<String> login;
  private volatile boolean isOver;
  private long sequence;

  GatewayWriter(TestNode gateway, String password) {
    this.gateway = gateway;
    this.login = List.of("default", password);
  }

  void start() {
    thread.start();
  }

  void logInAs(String user, String password) {
    login = List.of(user, password);
    awaitService();
  }

  /** Returns once several more writes have succeeded. */
  void awaitService() {
    int before = acknowledged.size();
    try {
      Await.quietly("the client is served", 180_000, () -> acknowledged.size() >= before + 5);
    } catch (AssertionError e) {
      throw new AssertionError(takeFailures() + "\n" + gateway.log(), e);
    }
  }

  List<String> acknowledgedKeys() {
    return List.copyOf(acknowledged);
  }

  /** A restore undoes the writes that came after its backup. */
  void expectOnly(List<String> keys) {
    acknowledged.retainAll(new HashSet<>(keys));
  }

  /** The error replies and lost connections since the last call. */
  Set<String> takeFailures() {
    Set<String> taken = new TreeSet<>();
    failures.drainTo(taken);
    return taken;
  }

  private void run() {
    while (!isOver) {
      try (RawClient client = gateway.connect(TIMEOUT_MILLIS)) {
        write(client);
      } catch (IOException e) {
        failures.add(e.toString());
      }
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }

  private void write(RawClient client) throws IOException {
    List<String> used = login;
    boolean isLoggedIn = isOk(client.ask("AUTH", used.get(0), used.get(1)));
    while (isLoggedIn && !isOver && used.equals(login)) {
      String key = "order:" + sequence++;
      if (isOk(client.ask("SET", key, "paid"))) {
        acknowledged.add(key);
      }
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }

  private boolean isOk(String reply) {
    if (!reply.equals("+OK")) {
      failures.add(reply);
      return false;
    }
    return true;
  }

  @Override
  public void close() {
    isOver = true;
    assertDoesNotThrow(() -> thread.join());
  }
}
