package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.ring.Consistency;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A {@link WorkloadRun} with most clients at two gateways. The seeds take the three levels in turn.
 *
 * @param setup with kills or pauses, besides the faults that the seed has drawn for the members
 */
@NullMarked
record GatewayRun(Setup setup, Consistency level) {

  /** Long enough for a lease to end, and for the next one to begin. */
  private static final long FAULTY_MILLIS = 7_000;

  /** A few workloads in each run, because many runs try more timings than few large ones. */
  private static final int WORKLOADS = 4;

  static GatewayRun of(long seed) {
    Consistency level = List.of(Consistency.values()).get((int) (seed % 3));
    Setup drawn = isStrict(seed, level) ? Setup.strict(seed) : Setup.of(seed);
    Set<Fault> faults =
        EnumSet.of(new SplittableRandom(~seed).nextBoolean() ? Fault.KILL : Fault.PAUSE);
    faults.addAll(drawn.faults());
    // An outage admits no other fault.
    return new GatewayRun(drawn.hasAny(Fault.OUTAGE) ? drawn : drawn.with(faults), level);
  }

  /**
   * Half of the runs on transactional keys have the faults and the workloads of linearizable ones.
   */
  private static boolean isStrict(long seed, Consistency level) {
    return level == Consistency.LINEARIZABLE
        || (level == Consistency.TRANSACTIONAL && seed % 2 == 0);
  }

  Simulation.Report run(Path directory, boolean verbose) {
    Simulation simulation = new Simulation(setup, directory, verbose);

    try {
      if (isStrict(setup.seed(), level)) {
        simulation.startStrictAt(level);
      } else {
        simulation.nodes.forEach(SimulatedNode::useTinyBlocks);
        simulation.startAt(level);
      }
      simulation.gateways.startTwo();
      WorkloadRun.runPhases(simulation, workloadsOf(simulation), FAULTY_MILLIS);
      simulation.gateways.checkEmpty();
      return simulation.report();
    } finally {
      simulation.nodes.forEach(SimulatedNode::close);
      simulation.gateways.all.forEach(SimulatedNode::close);
    }
  }

  /** Without the import, which only members run. */
  private List<Workload> workloadsOf(Simulation simulation) {
    return isStrict(setup.seed(), level)
        ? Stream.concat(
                WorkloadRun.strictWorkloads(simulation).stream(),
                Stream.of(new MessageWorkload(simulation)))
            .toList()
        : simulation
            .some(
                WORKLOADS,
                WorkloadRun.WORKLOADS.keySet().stream()
                    .filter(name -> !name.equals("import"))
                    .toList())
            .stream()
            .map(name -> WorkloadRun.WORKLOADS.get(name).apply(simulation))
            .toList();
  }
}
