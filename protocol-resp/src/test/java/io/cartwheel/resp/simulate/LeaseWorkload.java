package io.cartwheel.resp.simulate;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * For linearizable keys. Clients take a lock with a time to live, and let it expire. No two may get
 * it within that time, less the skew of the clocks.
 */
final class LeaseWorkload implements Workload {
  private static final long HELD_MILLIS = 400;

  private final Simulation simulation;
  private final List<Call> attempts = new ArrayList<>();

  LeaseWorkload(Simulation simulation) {
    this.simulation = simulation;
    // Expiry is stored in whole milliseconds.
    long skewMillis =
        1 + (simulation.setup.hasAny(Fault.CLOCK) ? 2L * FaultInjector.MAX_CLOCK_ERROR_MILLIS : 0);
    simulation.clients.add(
        2,
        (connection, done) -> {
          Call take =
              new Call("SET", "lease", attempts.size(), "NX", "PX", HELD_MILLIS + skewMillis);
          attempts.add(take);
          connection.send(take, done);
        });
  }

  @Override
  public void check() {
    for (Operator.Period period : simulation.operator.periods) {
      List<Call> grants =
          attempts.stream()
              .filter(take -> period.contains(take) && take.texts().equals(List.of("OK")))
              .toList();
      for (int i = 0; i < grants.size(); i++) {
        simulation.count("leases");
        for (Call earlier : grants.subList(0, i)) {
          long spanNanos =
              Math.max(earlier.endedNanos, grants.get(i).endedNanos) - earlier.beganNanos;
          if (spanNanos < TimeUnit.MILLISECONDS.toNanos(HELD_MILLIS)) {
            throw new AssertionError(
                "two holders of a lease: " + earlier + " and " + grants.get(i));
          }
        }
      }
    }
  }
}
