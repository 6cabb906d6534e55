package io.cartwheel.resp.simulate;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * What a seed has chosen for a run.
 *
 * @param loops the number of event loops in each node
 */
record Setup(long seed, int nodes, int loops, Set<Fault> faults) {
  /** The replication factor. R and W are 2. */
  static final int N = 3;

  /**
   * A quarter of the seeds has no faults, and a quarter only kills one of three nodes at a time,
   * because the guarantees are strongest there. The others combine up to four faults.
   */
  static Setup of(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    int nodes = random.nextInt(3) == 0 ? 5 : N;
    Set<Fault> faults = EnumSet.noneOf(Fault.class);
    if (seed % 4 == 1) {
      nodes = N;
      faults.add(Fault.KILL);
    } else if (seed % 4 != 0) {
      List<Fault> all = List.of(Fault.values());
      random.ints(random.nextInt(1, 5), 0, all.size()).mapToObj(all::get).forEach(faults::add);
    }
    return new Setup(seed, nodes, random.nextInt(1, 3), faults);
  }

  boolean hasAny(Fault... some) {
    return Stream.of(some).anyMatch(faults::contains);
  }

  /** Whether two running owners can fail to hear from each other in time. */
  boolean losesContact() {
    return hasAny(Fault.LOST, Fault.LATE, Fault.CUT, Fault.ONE_WAY, Fault.PAUSE, Fault.KILL_MANY);
  }

  /** Whether a node can be missing, from the point of view of another. */
  boolean losesNodes() {
    return losesContact() || hasAny(Fault.KILL);
  }
}
