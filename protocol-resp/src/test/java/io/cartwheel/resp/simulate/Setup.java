package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.kit.ClockFaults;
import io.cartwheel.cluster.kit.Stalls;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * What a seed has chosen for a run.
 *
 * @param loops the number of event loops in each node
 * @param isAcrossSlots whether the keys of a workload's transactions lack a hash tag
 * @param site the cluster's number among the sites of the run
 */
record Setup(long seed, int nodes, int loops, Set<Fault> faults, boolean isAcrossSlots, int site) {
  /** The replication factor. R and W are 2. */
  static final int N = 3;

  Setup(long seed, int nodes, int loops, Set<Fault> faults, boolean isAcrossSlots) {
    this(seed, nodes, loops, faults, isAcrossSlots, 0);
  }

  /**
   * A quarter of the seeds has no faults, and a quarter only kills one of three nodes at a time,
   * because the guarantees are strongest there. An eighth only kills or only pauses, on either size
   * of cluster. The others combine up to four faults. Half of each kind have hash tags.
   */
  static Setup of(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    int nodes = random.nextInt(3) == 0 ? 5 : N;
    Set<Fault> faults = EnumSet.noneOf(Fault.class);
    if (seed % 4 == 1) {
      nodes = N;
      faults.add(Fault.KILL);
    } else if (seed % 8 == 2) {
      faults.add(random.nextInt(3) == 0 ? Fault.KILL : Fault.PAUSE);
    } else if (seed % 4 != 0) {
      List<Fault> all = List.copyOf(EnumSet.range(Fault.LOST, Fault.DISCONNECT));
      random.ints(random.nextInt(1, 5), 0, all.size()).mapToObj(all::get).forEach(faults::add);
    }
    return new Setup(seed, nodes, random.nextInt(1, 3), faults, Long.bitCount(seed) % 2 == 1);
  }

  /**
   * For both higher levels. An eighth of the seeds has one long outage; the others combine up to
   * six faults.
   */
  static Setup strict(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Set<Fault> faults = EnumSet.noneOf(Fault.class);
    if (seed % 8 == 0) {
      faults.add(Fault.OUTAGE);
    } else {
      List<Fault> all = List.copyOf(EnumSet.range(Fault.LOST, Fault.LEVEL));
      random.ints(random.nextInt(2, 7), 0, all.size()).mapToObj(all::get).forEach(faults::add);
    }
    int nodes = random.nextInt(faults.contains(Fault.MOVE) ? N + 1 : N, 6);
    return new Setup(seed, nodes, random.nextInt(1, 3), faults, true);
  }

  /** Several nodes stall, in two of three seeds beside one that is killed. */
  static Setup stalling(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Set<Fault> faults = EnumSet.of(seed % 2 == 0 ? Fault.LONG_STALLS : Fault.BRIEF_STALLS);
    if (random.nextInt(3) > 0) {
      faults.add(Fault.KILL);
    }
    int nodes = Stalls.CLUSTER_SIZES.get((int) ((seed + 1) % Stalls.CLUSTER_SIZES.size()));
    return new Setup(seed, nodes, random.nextInt(1, 3), faults, random.nextBoolean());
  }

  boolean stalls() {
    return hasAny(Fault.BRIEF_STALLS, Fault.LONG_STALLS);
  }

  /** Whether any node can count as failed, without which no command may fail. */
  boolean causesErrors() {
    return losesNodes() && !faults.equals(Set.of(Fault.BRIEF_STALLS));
  }

  /** The same cluster with other faults. */
  Setup with(Set<Fault> others) {
    return new Setup(seed, nodes, loops, others, isAcrossSlots, site);
  }

  /** One of the keys that a workload's transactions use together. */
  String key(String group, String name) {
    return (isAcrossSlots ? group : "{" + group + "}") + ":" + name;
  }

  /** Whether links between running nodes can fail, or two nodes at once. */
  boolean hasSeveralFaults() {
    return hasAny(
            Fault.LOST,
            Fault.LATE,
            Fault.CUT,
            Fault.ONE_WAY,
            Fault.LOST_CONFIRMATIONS,
            Fault.KILL_MANY)
        || (hasAny(Fault.KILL) && hasAny(Fault.PAUSE));
  }

  /** They are not among the faults, because they excuse nothing. */
  boolean hasWrongClocks() {
    return ClockFaults.areIn(seed) && !hasAny(Fault.CLOCK);
  }

  boolean hasAny(Fault... some) {
    return Stream.of(some).anyMatch(faults::contains);
  }

  /** Whether two running owners can fail to hear from each other in time. */
  boolean losesContact() {
    return hasAny(
            Fault.LOST,
            Fault.LATE,
            Fault.CUT,
            Fault.ONE_WAY,
            Fault.LOST_CONFIRMATIONS,
            Fault.PAUSE,
            Fault.KILL_MANY,
            Fault.PARTIAL,
            Fault.MACHINE)
        || stalls();
  }

  /** Whether a node can be missing, from the point of view of another. */
  boolean losesNodes() {
    return losesContact()
        || hasAny(
            Fault.KILL,
            Fault.LOST_STEP,
            Fault.POWER_LOSS,
            Fault.LOST_DISK,
            Fault.MOVE,
            Fault.OUTAGE,
            Fault.DAMAGE);
  }
}
