package io.cartwheel.resp.simulate;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Groups of clients increment different transactional counters in the same turn of a node, so that
 * they share batches. Some also increment a tally, in a script or a MULTI. Groups often meet at a
 * key, which is then left behind. Each increment must count once, and in real-time order.
 */
@NullMarked
final class SharingWorkload implements Workload {
  /** The nodes' counters of the rules of sharing; a report has their sums under these names. */
  static final List<String> COUNTERS =
      List.of(
          "shared-batches",
          "split-batches",
          "spanning-batches",
          "shared-on-several-keys",
          "locked-keys-left",
          "late-keys-left");

  private static final String SCRIPT = "return redis.call('INCR', KEYS[1])";
  private static final String WITH_TALLY =
      "return {redis.call('INCR', KEYS[1]), redis.call('INCR', KEYS[2])}";

  /**
   * @param place of the counter's new value in the reply
   */
  private record Increment(Call call, int place) {
    long number() {
      return Long.parseLong(call.texts().get(place));
    }
  }

  private final Simulation simulation;
  private final int groupSize;
  private final List<String> keys;
  private final Map<String, List<Increment>> increments = new TreeMap<>();

  SharingWorkload(Simulation simulation) {
    this.simulation = simulation;
    // Enough to meet several owner sets.
    this.groupSize = Math.max(5, simulation.nodes.size());
    // Each owner set needs its share of the load, and of the keys that are not contended.
    int scale = simulation.nodes.size() >= 5 ? 4 : 1;
    this.keys = IntStream.range(0, 60 * scale).mapToObj(i -> "shared:" + i).toList();
    simulation.clients.add(3, (leader, done) -> incrementTogether(leader, scale, done));
  }

  private void incrementTogether(Connection leader, int rounds, Runnable done) {
    AtomicInteger left = new AtomicInteger(groupSize);
    for (String key : simulation.some(groupSize, keys)) {
      Connection connection = leader.neighbour();
      connection.send(
          callsFor(key),
          () -> {
            if (connection != leader) {
              connection.reset();
            }
            if (left.decrementAndGet() > 0) {
              return;
            }
            if (rounds > 1 && leader.isOpen()) {
              incrementTogether(leader, rounds - 1, done);
            } else {
              done.run();
            }
          });
    }
  }

  private List<Call> callsFor(String key) {
    String tally = "tally:" + simulation.random.nextInt(keys.size() / 2);
    return switch (simulation.random.nextInt(6)) {
      case 0 -> note(List.of(new Call("EVAL", WITH_TALLY, 2, key, tally)), key, tally);
      case 1 ->
          note(
              Call.transaction(List.of(new Call("INCR", key), new Call("INCR", tally))),
              key,
              tally);
      case 2, 3 -> note(List.of(new Call("EVAL", SCRIPT, 1, key)), key);
      default -> note(List.of(new Call("INCR", key)), key);
    };
  }

  private List<Call> note(List<Call> calls, String... keys) {
    for (int place = 0; place < keys.length; place++) {
      increments
          .computeIfAbsent(keys[place], any -> new ArrayList<>())
          .add(new Increment(Call.last(calls), place));
    }
    return calls;
  }

  @Override
  public void check() {
    increments.forEach(this::checkCounter);
    for (SimulatedNode node : simulation.allNodes()) {
      COUNTERS.forEach(name -> simulation.count(name, node.total("transaction." + name)));
    }
  }

  private void checkCounter(String key, List<Increment> all) {
    List<Increment> acknowledged = all.stream().filter(one -> one.call.isAcknowledged()).toList();
    long unknown = all.stream().filter(one -> one.call.isUnknown()).count();
    long total = new Increment(simulation.query("INCRBY", key, 0), 0).number();
    if (total < acknowledged.size() || total > acknowledged.size() + unknown) {
      throw new AssertionError(key + " is " + total + " after " + all);
    }
    for (int i = 0; i < acknowledged.size(); i++) {
      Increment later = acknowledged.get(i);
      for (Increment earlier : acknowledged.subList(0, i)) {
        boolean isWrong =
            earlier.number() == later.number()
                || (earlier.call.precedes(later.call) && earlier.number() > later.number());
        if (isWrong
            && !simulation.excusesAny(List.of(earlier.call, later.call), Excuse.SEVERAL_FAULTS)) {
          throw new AssertionError(later + " has missed " + earlier);
        }
      }
    }
  }
}
