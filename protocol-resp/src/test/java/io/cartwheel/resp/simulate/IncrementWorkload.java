package io.cartwheel.resp.simulate;

import java.util.ArrayList;
import java.util.List;

/**
 * Transactions and scripts take one from a counter and add one to a hash field. Concurrent
 * increments add up, so no fault excuses a wrong total or a transfer that counts twice.
 */
final class IncrementWorkload implements Workload {

  private static final String SCRIPT =
      "redis.call('DECR', KEYS[1]) return redis.call('HINCRBY', KEYS[2], 'count', 1)";

  private final Simulation simulation;
  private final String counter;
  private final String hash;
  private final List<Call> transfers = new ArrayList<>();

  IncrementWorkload(Simulation simulation) {
    this.simulation = simulation;
    this.counter = simulation.setup.key("stock", "left");
    this.hash = simulation.setup.key("stock", "sold");
    simulation.writableSites().forEach(site -> site.clients.add(2, this::transfer));
  }

  private void transfer(Connection connection, Runnable done) {
    List<Call> calls =
        simulation.random.nextBoolean()
            ? List.of(new Call("EVAL", SCRIPT, 2, counter, hash))
            : Call.transaction(
                List.of(new Call("DECR", counter), new Call("HINCRBY", hash, "count", 1)));
    transfers.add(Call.last(calls));
    connection.send(calls, done);
  }

  @Override
  public void check() {
    long sold = Long.parseLong(simulation.query("HGET", hash, "count").texts().get(0));
    Call left = simulation.query("GET", counter);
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
