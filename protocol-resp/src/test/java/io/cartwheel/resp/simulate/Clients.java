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
  private boolean areAway;

  /** Each client takes part in one of so many bursts, on average. */
  int burstsPerTurn = 1;

  /** The same, but it applies from the next burst on, and spares the steady clients. */
  int thinning = 1;

  /** Each new client draws its {@link Connection#patienceMillis} from these. */
  List<Integer> patiencesMillis = List.of();

  private enum Role {
    /** The client runs while the load is on. */
    USUAL,
    /** The client runs while the load is on, however thin that is. */
    STEADY,
    /** The client runs until the end, and may block for ever. */
    WORKER
  }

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
    add(count, operation, Role.USUAL);
  }

  /** The same for clients that {@link #thinning} spares. */
  void addSteady(int count, Operation operation) {
    add(count, operation, Role.STEADY);
  }

  /** Adds clients that run until the end, and whose operations may block for ever. */
  void addWorkers(int count, Operation operation) {
    add(count, operation, Role.WORKER);
  }

  private void add(int count, Operation operation, Role role) {
    for (int i = 0; i < count; i++) {
      Client client = new Client(operation, role);
      all.add(client);
      client.awaitBurst();
    }
  }

  void setLoad(boolean on) {
    loadIsOn = on;
  }

  /** While they are away, no client connects or begins an operation, not even a worker. */
  void setAway(boolean away) {
    areAway = away;
  }

  /** Whether no client but the workers waits for a reply. */
  boolean areIdle() {
    return all.stream().noneMatch(client -> client.isBusy && client.role != Role.WORKER);
  }

  /** Resets about a third of the connections. */
  void resetSome() {
    for (Client client : all) {
      if (client.connection != null && client.connection.isOpen() && random.nextInt(3) == 0) {
        client.connection.reset();
      }
    }
  }

  /** Spreads the idle clients over all nodes again, except for those that await pushes. */
  void rebalance() {
    for (Client client : all) {
      Connection connection = client.connection;
      if (connection != null
          && connection.isOpen()
          && !client.isBusy
          && connection.onMessage == null
          && connection.onInvalidation == null) {
        connection.reset();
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
    private final Role role;
    private final int patienceMillis;
    private final int database = simulation.database;
    private @Nullable Connection connection;
    private boolean isBusy;

    Client(Operation operation, Role role) {
      this.operation = operation;
      this.role = role;
      this.patienceMillis = patiencesMillis.isEmpty() ? 0 : simulation.any(patiencesMillis);
    }

    void awaitBurst() {
      long skipped =
          burstsPerTurn == 1 || role != Role.USUAL ? 0 : random.nextInt(2 * burstsPerTurn - 1);
      simulation.time.after(nanosToBurst() + skipped * BURST_PERIOD_NANOS, this::begin);
    }

    private void begin() {
      if (areAway) {
        awaitBurst();
        return;
      }
      if (connection == null || !connection.isOpen()) {
        connection =
            connection != null && connection.givenUp != null
                ? simulation.connectAwayFrom(connection.givenUp, database)
                : simulation.connect(database);
      }
      if (connection != null && takesTurn()) {
        isBusy = true;
        connection.patienceMillis = patienceMillis;
        operation.run(connection, this::onDone);
      } else {
        awaitBurst();
      }
    }

    private boolean takesTurn() {
      return switch (role) {
        case USUAL -> loadIsOn && (thinning == 1 || random.nextInt(thinning) == 0);
        case STEADY -> loadIsOn;
        case WORKER -> true;
      };
    }

    private void onDone() {
      isBusy = false;
      if (role == Role.WORKER || random.nextInt(3) == 0) {
        simulation.time.after(random.nextLong(BURST_SPREAD_NANOS), this::begin);
      } else {
        awaitBurst();
      }
    }
  }
}
