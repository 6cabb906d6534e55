package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspace.Fsync;
import io.cartwheel.cluster.ring.Keyspaces;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Draws the runs of the recommended setup: transactional keys, and gateways on the members'
 * machines. Even seeds sync every second, and odd ones always. Pairs of seeds take the {@link
 * Scope}s in turn.
 */
final class GatewayPlans {
  /** How far the faults of a run reach. */
  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
  private enum Scope {
    /** One machine loses its power, and has all other faults too. */
    ONE_MACHINE(Fault.CRASH, OF_PROCESSES),
    /** Some machines lose their power at once. */
    SEVERAL_MACHINES(Fault.CRASH_MANY, OF_MACHINES),
    /** All machines lose their power at once. */
    ALL_MACHINES(Fault.CRASH_ALL, OF_MACHINES),
    /** The network splits, beside any other fault that spares the disks. */
    NETWORK(Fault.SPLIT, OF_ALL_KINDS);

    final Fault certain;
    final List<Fault> possible;

    Scope(Fault certain, List<Fault> possible) {
      this.certain = certain;
      this.possible = possible;
    }
  }

  /** With fewer, no keyspace has the quorums that the oracles assume. */
  static final int MIN_NODES = 3;

  private static final List<Fault> OF_PROCESSES =
      List.of(Fault.KILL, Fault.PAUSE, Fault.CLEAN_STOP);

  /** A slow disk and a held turn lengthen the time in which a write is not synced. */
  private static final List<Fault> OF_MACHINES =
      List.of(Fault.KILL, Fault.PAUSE, Fault.CRASH, Fault.SLOW_DISK, Fault.HELD_TURN);

  private static final List<Fault> OF_ALL_KINDS =
      List.of(
          Fault.CUT,
          Fault.ONE_WAY,
          Fault.SILENCED,
          Fault.LOST,
          Fault.LATE,
          Fault.KILL,
          Fault.PAUSE,
          Fault.CRASH,
          Fault.CRASH_MANY,
          Fault.CRASH_ALL);

  private static final int STEPS = 70;

  private GatewayPlans() {}

  static Plan draw(long seed, Plan.Given given) {
    SplittableRandom random = new SplittableRandom(seed ^ 0x59f1_11f1_b605_d019L);
    int drawnNodes = random.nextBoolean() ? 3 : 5;
    int nodes = given.nodes() == 0 ? drawnNodes : given.nodes();
    Plan drawn = Plan.draw(seed, new Plan.Given(nodes, 0, false));
    Scope scope = Scope.values()[Math.floorMod(seed >> 1, Scope.values().length)];
    Set<Fault> faults = EnumSet.of(Fault.COLD_READ);
    faults.addAll(given.faults().isEmpty() ? faultsOf(scope, random) : given.faults());
    if (given.moves()) {
      faults.add(Fault.MOVED);
    }
    Fsync fsync = seed % 2 == 0 ? Fsync.EVERYSEC : Fsync.ALWAYS;
    Keyspace keyspace =
        new Keyspace("", 3, 2, 2, Keyspace.Conflicts.SIBLINGS, 0, fsync)
            .atLevel(Consistency.TRANSACTIONAL);
    int gateways = random.nextBoolean() ? nodes : 2;
    boolean hasVictim = scope == Scope.ONE_MACHINE && given.faults().isEmpty();
    return new Plan(
        seed,
        nodes,
        given.moves() ? random.nextInt(3) : 0,
        gateways,
        drawn.shards(),
        drawn.partitions(),
        given.steps() == 0 ? STEPS : given.steps(),
        new Keyspaces(List.of(keyspace)),
        drawn.limits(),
        faults,
        drawn.intensity(),
        false,
        drawn.reapFloorMillis(),
        drawn.antiEntropyIntervalMillis(),
        drawn.bounds(),
        TestSettings.TIMEOUTS,
        drawn.layout(),
        true,
        true,
        hasVictim ? random.nextInt(gateways) : TransactionPlans.ANY_NODE);
  }

  private static Set<Fault> faultsOf(Scope scope, SplittableRandom random) {
    Set<Fault> faults = EnumSet.of(scope.certain);
    for (int left = random.nextInt(3); left > 0; left--) {
      faults.add(scope.possible.get(random.nextInt(scope.possible.size())));
    }
    return faults;
  }
}
