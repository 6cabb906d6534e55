package io.cartwheel.resp.simulate;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/** How long a message travels between the machines of one site. */
@NullMarked
final class Distances {
  static final Distances NONE = new Distances();

  private static final int MAX_MILLIS = 30;
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** A call, probes of several keys, and a transaction that may have to yield to its rivals. */
  private static final int ROUND_TRIPS_PER_TURN = 50;

  private record Link(String from, String to) {}

  private final Map<Link, Long> nanos = new HashMap<>();

  private Distances() {}

  /**
   * In half of the runs all machines are equally far apart. In the others each pair has a distance
   * of its own, so that some nodes hear of everything sooner than the rest.
   */
  static Distances draw(List<Simulation> sites, SplittableRandom random) {
    Distances distances = new Distances();
    long longest = random.nextInt(2, MAX_MILLIS + 1) * NANOS_PER_MILLI;
    boolean areEqual = random.nextBoolean();
    for (Simulation site : sites) {
      List<List<SimulatedNode>> machines =
          site.allNodes().stream().map(site::machineOf).distinct().toList();
      for (int i = 0; i < machines.size(); i++) {
        for (List<SimulatedNode> other : machines.subList(0, i)) {
          distances.put(machines.get(i), other, areEqual ? longest : random.nextLong(longest));
        }
      }
    }
    return distances;
  }

  private void put(List<SimulatedNode> machine, List<SimulatedNode> other, long between) {
    for (SimulatedNode here : machine) {
      for (SimulatedNode there : other) {
        nanos.put(new Link(here.address, there.address), between);
        nanos.put(new Link(there.address, here.address), between);
      }
    }
  }

  /**
   * How much longer a client may wait for its turn. Even over the longest links that is less than
   * the polling that makes up for a lost wake-up.
   */
  long allowanceMillis() {
    return ROUND_TRIPS_PER_TURN * roundTripMillis();
  }

  /** Between the two machines that are farthest apart. */
  long roundTripMillis() {
    return 2 * nanos.values().stream().max(Long::compare).orElse(0L) / NANOS_PER_MILLI;
  }

  long nanosBetween(String from, String to) {
    return nanos.isEmpty() ? 0 : nanos.getOrDefault(new Link(from, to), 0L);
  }
}
