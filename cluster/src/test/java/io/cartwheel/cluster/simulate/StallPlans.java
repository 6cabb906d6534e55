package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.kit.Stalls;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/** Draws the runs in which several nodes stall, alone or beside one node that really fails. */
final class StallPlans {
  static final List<Fault> FAILURES = List.of(Fault.KILL, Fault.CRASH);

  private static final int ONE_IN = 7;

  private StallPlans() {}

  /** Gives one seed in seven its stalls, unless the command has chosen faults or moves. */
  static Plan.Given adjust(long seed, Plan.Given given) {
    SplittableRandom random = new SplittableRandom(seed ^ 0x3956_c25b_f348_b538L);
    if (random.nextInt(ONE_IN) > 0 || !given.faults().isEmpty() || given.moves()) {
      return given;
    }
    Set<Fault> faults = EnumSet.of(random.nextBoolean() ? Fault.BRIEF_STALLS : Fault.LONG_STALLS);
    if (random.nextInt(3) > 0) {
      faults.add(FAILURES.get(random.nextInt(FAILURES.size())));
    }
    int size = Stalls.CLUSTER_SIZES.get(random.nextInt(Stalls.CLUSTER_SIZES.size()));
    return new Plan.Given(
        given.nodes() == 0 ? size : given.nodes(),
        given.steps(),
        false,
        given.collections(),
        given.transactions() || (!given.collections() && random.nextBoolean()),
        faults);
  }

  /** Whether a plan has stalls, and besides them only failures that can be kept to one node. */
  static boolean promisesIsolation(Plan plan) {
    Set<Fault> mild = EnumSet.of(Fault.BRIEF_STALLS, Fault.LONG_STALLS, Fault.COLD_READ);
    mild.addAll(FAILURES);
    return plan.stalls() && mild.containsAll(plan.faults());
  }
}
