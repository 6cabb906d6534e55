package io.cartwheel.resp.simulate;

import java.util.ArrayList;
import java.util.List;

/**
 * Transactions and scripts take one from a counter and add one to a hash field. Concurrent
 * increments add up, so no fault excuses a wrong total or a transfer that counts twice.
 */
final class IncrementWorkload implements Workload {
  private static final String COUNTER = "{stock}:left";
  private static final String HASH = "{stock}:sold";
  private static final String SCRIPT =
      "redis.call('DECR', KEYS[1]) return redis.call('HINCRBY', KEYS[2], 'count', 1)";

  private final Simulation simulation;
  private final List<Call> transfers = new ArrayList<>();

  IncrementWorkload(Simulation simulation) {
    this.simulation = simulation;
    simulation.clients.add(2, this::transfer);
  }

  private void transfer(Connection connection, Runnable done) {
    List<Call> calls =
        simulation.random.nextBoolean()
            ? List.of(new Call("EVAL", SCRIPT, 2, COUNTER, HASH))
            : Call.transaction(
                List.of(new Call("DECR", COUNTER), new Call("HINCRBY", HASH, "count", 1)));
    transfers.add(Call.last(calls));
    connection.send(calls, done);
  }

  @Override
  public void check() {
    long sold = Long.parseLong(simulation.query("HGET", HASH, "count").texts().get(0));
    Call left = simulation.query("GET", COUNTER);
    if (!left.texts().equals(List.of(Long.toString(-sold)))) {
      throw new AssertionError(sold + " are sold, but " + left);
    }
    long acknowledged = transfers.stream().filter(Call::isAcknowledged).count();
    long unknown = transfers.stream().filter(Call::isUnknown).count();
    if (sold < acknowledged || sold > acknowledged + unknown) {
      throw new AssertionError(
          sold + " are sold, by " + acknowledged + " transfers and " + unknown + " in doubt");
    }
  }
}
