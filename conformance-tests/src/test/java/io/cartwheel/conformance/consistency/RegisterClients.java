package io.cartwheel.conformance.consistency;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.conformance.history.Linearizability;
import io.cartwheel.conformance.history.Operation;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Clients of registers, locks and counters, whose history is checked for linearizability. */
final class RegisterClients {
  private static final int CLIENTS = 10;

  /** Keys are replaced so often, because each unknown outcome can double the checker's work. */
  private static final long KEY_LIFE_MICROS = 4_000_000;

  final HistoryLog log = new HistoryLog(false);

  private final String name;
  private final ConcurrentLinkedQueue<String> complaints = new ConcurrentLinkedQueue<>();
  private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
  private final List<Future<?>> clients = new ArrayList<>();
  private volatile boolean isOver;

  /**
   * @param name a part of each key, and of the history's file
   */
  RegisterClients(String name) {
    this.name = name;
  }

  void startAt(List<TestNode> nodes, SplittableRandom random) {
    for (int i = 0; i < CLIENTS; i++) {
      RecordingClient client =
          new RecordingClient(
              "c" + i, List.of(nodes.get(i % nodes.size())), log, complaints, random.split());
      SplittableRandom draws = random.split();
      clients.add(threads.submit(() -> work(client, draws)));
    }
  }

  void stop() {
    isOver = true;
    threads.shutdown();
  }

  /** After {@link #stop}. */
  List<String> violations() throws IOException, InterruptedException, ExecutionException {
    for (Future<?> client : clients) {
      client.get();
    }
    log.write(Path.of("target", "history-" + name + ".txt"));
    assertEquals(List.of(), List.copyOf(complaints));
    List<Operation> history = log.history().operations();
    List<String> violations = Linearizability.violations(history);
    System.out.printf(
        "%s: %d of %d operations answered, violations on %d keys%n",
        name, answered(), history.size(), violations.size());
    return violations;
  }

  /** Returns once many more operations have been answered. */
  void awaitReplies() {
    long before = answered();
    Await.quietly("more replies", 180_000, () -> answered() >= before + 200);
  }

  private long answered() {
    return log.history().operations().stream().filter(Operation::isOk).count();
  }

  private void work(RecordingClient client, SplittableRandom draws) {
    try (client) {
      for (int step = 0; !isOver; step++) {
        // Two generations are in use at a time, so that a key sees both ends of a fault.
        String suffix = name + ":" + (log.micros() / KEY_LIFE_MICROS + draws.nextInt(2));
        String value = client.name() + "." + step;
        try {
          switch (draws.nextInt(8)) {
            case 0 -> client.set("register:" + suffix, value);
            case 1, 2 -> client.get("register:" + suffix);
            case 3, 4 -> client.setIfAbsent("lock:" + suffix, value);
            case 5 -> client.delete("lock:" + suffix);
            case 6 -> client.increment("counter:" + suffix);
            default -> client.get("counter:" + suffix);
          }
        } catch (IOException nodeIsDown) {
          // Nothing was sent.
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(draws.nextInt(1, 60)));
      }
    }
  }
}
