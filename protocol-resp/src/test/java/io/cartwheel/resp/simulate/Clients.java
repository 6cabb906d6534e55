package io.cartwheel.resp.simulate;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Clients that each repeat an operation, and reconnect to any serving node between operations.
 *
 * <p>Their operations come in bursts that begin together, and faults begin within those bursts. So
 * few commands suffice for contention, and for faults that hit commands in flight.
 */
final class Clients {
  private static final long BURST_PERIOD_NANOS = 150_000_000;
  private static final long BURST_SPREAD_NANOS = 2_000_000;

  private final Simulation simulation;
  private final SplittableRandom random;
  private final List<Client> all = new ArrayList<>();
  private boolean loadIsOn;

  /** Each client takes part in one of so many bursts, on average. */
  int burstsPerTurn = 1;

  /** One or more round trips on one connection. */
  @FunctionalInterface
  interface Operation {
    void run(Connection connection, Runnable done);
  }

  Clients(Simulation simulation) {
    this.simulation = simulation;
    this.random = simulation.random;
  }

  /** Adds clients that run while the load is on. Each of their operations must end. */
  void add(int count, Operation operation) {
    add(count, operation, false);
  }

  /** Adds clients that run until the end, and whose operations may block for ever. */
  void addWorkers(int count, Operation operation) {
    add(count, operation, true);
  }

  private void add(int count, Operation operation, boolean isWorker) {
    for (int i = 0; i < count; i++) {
      Client client = new Client(operation, isWorker);
      all.add(client);
      client.awaitBurst();
    }
  }

  void setLoad(boolean on) {
    loadIsOn = on;
  }

  /** Whether no client but the workers waits for a reply. */
  boolean areIdle() {
    return all.stream().noneMatch(client -> client.isBusy && !client.isWorker);
  }

  /** Resets about a third of the connections. */
  void resetSome() {
    for (Client client : all) {
      if (client.connection != null && client.connection.isOpen() && random.nextInt(3) == 0) {
        client.connection.reset();
      }
    }
  }

  /** The time until a random moment early in the next burst. */
  long nanosToBurst() {
    return BURST_PERIOD_NANOS
        - simulation.time.monotonicNanos() % BURST_PERIOD_NANOS
        + random.nextLong(BURST_SPREAD_NANOS);
  }

  private final class Client {
    private final Operation operation;
    private final boolean isWorker;
    private final int database = simulation.database;
    private @Nullable Connection connection;
    private boolean isBusy;

    Client(Operation operation, boolean isWorker) {
      this.operation = operation;
      this.isWorker = isWorker;
    }

    void awaitBurst() {
      long skipped = burstsPerTurn == 1 || isWorker ? 0 : random.nextInt(2 * burstsPerTurn - 1);
      simulation.time.after(nanosToBurst() + skipped * BURST_PERIOD_NANOS, this::begin);
    }

    private void begin() {
      if (connection == null || !connection.isOpen()) {
        connection = simulation.connect(database);
      }
      if (connection != null && (loadIsOn || isWorker)) {
        isBusy = true;
        operation.run(connection, this::onDone);
      } else {
        awaitBurst();
      }
    }

    private void onDone() {
      isBusy = false;
      if (isWorker || random.nextInt(3) == 0) {
        simulation.time.after(random.nextLong(BURST_SPREAD_NANOS), this::begin);
      } else {
        awaitBurst();
      }
    }
  }
}
