package io.cartwheel.resp.simulate;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Groups of clients increment different transactional counters in the same turn of a node, so that
 * they share batches. Two groups often meet at a key, which splits a batch. Each increment must
 * count once, and in real-time order.
 */
@NullMarked
final class SharingWorkload implements Workload {
  private static final int GROUP_SIZE = 5;
  private static final List<String> KEYS =
      IntStream.range(0, 60).mapToObj(i -> "shared:" + i).toList();
  private static final String SCRIPT = "return redis.call('INCR', KEYS[1])";

  private final Simulation simulation;
  private final Map<String, List<Call>> increments = new TreeMap<>();

  SharingWorkload(Simulation simulation) {
    this.simulation = simulation;
    simulation.clients.add(3, this::incrementTogether);
  }

  private void incrementTogether(Connection leader, Runnable done) {
    AtomicInteger left = new AtomicInteger(GROUP_SIZE);
    for (String key : simulation.some(GROUP_SIZE, KEYS)) {
      Call call =
          simulation.random.nextBoolean()
              ? new Call("INCR", key)
              : new Call("EVAL", SCRIPT, 1, key);
      increments.computeIfAbsent(key, any -> new ArrayList<>()).add(call);
      Connection connection = leader.neighbour();
      connection.send(
          call,
          () -> {
            if (connection != leader) {
              connection.reset();
            }
            if (left.decrementAndGet() == 0) {
              done.run();
            }
          });
    }
  }

  @Override
  public void check() {
    increments.forEach(this::checkCounter);
    for (SimulatedNode node :
        Stream.concat(simulation.nodes.stream(), simulation.gateways.all.stream()).toList()) {
      simulation.count("shared batches", node.total("transaction.shared-batches"));
      simulation.count("split batches", node.total("transaction.split-batches"));
    }
  }

  private void checkCounter(String key, List<Call> calls) {
    List<Call> acknowledged = calls.stream().filter(Call::isAcknowledged).toList();
    long unknown = calls.stream().filter(Call::isUnknown).count();
    long total = numberOf(simulation.query("INCRBY", key, 0));
    if (total < acknowledged.size() || total > acknowledged.size() + unknown) {
      throw new AssertionError(key + " is " + total + " after " + calls);
    }
    for (int i = 0; i < acknowledged.size(); i++) {
      Call later = acknowledged.get(i);
      for (Call earlier : acknowledged.subList(0, i)) {
        boolean isWrong =
            numberOf(earlier) == numberOf(later)
                || (earlier.precedes(later) && numberOf(earlier) > numberOf(later));
        if (isWrong && !simulation.excusesAny(List.of(earlier, later), Excuse.SEVERAL_FAULTS)) {
          throw new AssertionError(later + " has missed " + earlier);
        }
      }
    }
  }

  private static long numberOf(Call call) {
    return Long.parseLong(call.texts().get(0));
  }
}
