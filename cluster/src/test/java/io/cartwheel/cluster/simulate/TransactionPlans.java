package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Draws the plans of runs with transactions. Isolation is promised only while at most one node is
 * faulty, so most of these runs direct all their faults at one node.
 */
final class TransactionPlans {
  /** For {@link Plan#victim}: any node may fail. */
  static final int ANY_NODE = -1;

  private static final int ONE_IN = 5;
  private static final int STEPS = 70;

  private static final List<Fault> OF_PROCESS =
      List.of(Fault.KILL, Fault.KILL, Fault.PAUSE, Fault.PAUSE, Fault.CRASH, Fault.CLEAN_STOP);

  /**
   * Among three nodes these make only one faulty; among more, it would form quorums with fallbacks.
   */
  private static final List<Fault> OF_LINKS =
      List.of(Fault.SILENCED, Fault.ONE_WAY, Fault.SLOW_LINK);

  private TransactionPlans() {}

  /** Whether a seed runs transactions. Collections, counters and pipelines take other seeds. */
  static boolean covers(long seed, Plan.Given given) {
    return given.transactions() || (!given.collections() && Math.floorMod(seed, ONE_IN) == 4);
  }

  /**
   * @param drawn the seed's plan for plain commands, of which the cluster and its settings stay
   */
  static Plan of(Plan drawn, Plan.Given given) {
    SplittableRandom random = new SplittableRandom(drawn.seed() ^ 0x428a_2f98_d728_ae22L);
    if (StallPlans.promisesIsolation(drawn)) {
      return with(drawn, given, drawn.faults(), 0, random.nextInt(drawn.nodes()));
    }
    int kind = random.nextInt(10);
    if (kind < 3 || !given.faults().isEmpty()) {
      return with(drawn, given, drawn.faults(), drawn.spares(), ANY_NODE);
    }
    Set<Fault> faults = EnumSet.of(Fault.COLD_READ);
    boolean moves = given.moves() || random.nextInt(kind == 3 ? 2 : 5) == 0;
    int spares = moves ? random.nextInt(3) : 0;
    if (moves) {
      faults.add(Fault.MOVED);
    }
    for (int left = kind == 3 ? 0 : 1 + random.nextInt(3); left > 0; left--) {
      List<Fault> from =
          drawn.nodes() + spares == 3 && random.nextBoolean() ? OF_LINKS : OF_PROCESS;
      faults.add(from.get(random.nextInt(from.size())));
    }
    return with(drawn, given, faults, spares, random.nextInt(drawn.nodes()));
  }

  private static Plan with(
      Plan drawn, Plan.Given given, Set<Fault> faults, int spares, int victim) {
    boolean isUsual = victim != ANY_NODE;
    int copies = Math.min(3, drawn.nodes());
    int quorum = Math.min(2, copies);
    Keyspace.Fsync fsync = drawn.keyspaces().all().get(0).fsync();
    Keyspace usual =
        new Keyspace("", copies, quorum, quorum, Keyspace.Conflicts.SIBLINGS, 0, fsync);
    if (faults.contains(Fault.LONG_STALLS) && quorum < copies) {
      usual = usual.atLevel(Consistency.TRANSACTIONAL);
    }
    return new Plan(
        drawn.seed(),
        drawn.nodes(),
        spares,
        0,
        drawn.shards(),
        drawn.partitions(),
        given.steps() == 0 ? STEPS : given.steps(),
        isUsual ? new Keyspaces(List.of(usual)) : drawn.keyspaces(),
        drawn.limits(),
        faults,
        drawn.intensity(),
        false,
        drawn.reapFloorMillis(),
        drawn.antiEntropyIntervalMillis(),
        drawn.bounds(),
        isUsual ? TestSettings.TIMEOUTS : drawn.timeouts(),
        drawn.layout(),
        true,
        true,
        victim);
  }
}
