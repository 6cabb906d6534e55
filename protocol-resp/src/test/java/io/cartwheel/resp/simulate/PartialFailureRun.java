package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.ring.Consistency;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A {@link WorkloadRun} at two gateways, under one {@link PartialFailure}. Eighteen consecutive
 * seeds have each kind of failure at each level.
 */
@NullMarked
record PartialFailureRun(Setup setup, Consistency level, PartialFailure.Kind kind) {
  /** Long enough for silent links to be closed, and for orphaned locks to be broken. */
  private static final long FAULTY_MILLIS = 8_000;

  private static final int ZONES = 3;

  static PartialFailureRun of(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    return new PartialFailureRun(
        new Setup(
            seed,
            random.nextBoolean() ? 3 : 5,
            random.nextInt(1, 3),
            Set.of(Fault.PARTIAL),
            random.nextBoolean()),
        List.of(Consistency.values()).get((int) (seed / PartialFailure.Kind.values().length % 3)),
        PartialFailure.Kind.of(seed));
  }

  Simulation.Report run(Path directory, boolean verbose) {
    Simulation simulation = new Simulation(setup, directory, verbose);
    try {
      for (int i = 0; i < setup.nodes() && kind == PartialFailure.Kind.LOST_ZONE; i++) {
        simulation.nodes.get(i).rack = "zone-" + i % ZONES;
      }
      simulation.nodes.forEach(SimulatedNode::useTinyBlocks);
      simulation.startAt(level);
      simulation.gateways.startTwo();
      List<Workload> workloads = new ArrayList<>(workloadsOf(simulation));
      if (level == Consistency.TRANSACTIONAL) {
        workloads.add(new SharingWorkload(simulation));
      }
      WorkloadRun.runPhases(simulation, workloads, FAULTY_MILLIS);
      simulation.gateways.checkEmpty();
      return simulation.report();
    } finally {
      simulation.nodes.forEach(SimulatedNode::close);
      simulation.gateways.all.forEach(SimulatedNode::close);
    }
  }

  /**
   * Messages, a queue whose workers retry after errors, and any other workload that gateways run.
   */
  private static List<Workload> workloadsOf(Simulation simulation) {
    List<String> others =
        WorkloadRun.WORKLOADS.keySet().stream().filter(name -> !name.equals("import")).toList();
    return Stream.of("messages", simulation.any(List.of("blpop", "blmove")), simulation.any(others))
        .distinct()
        .map(name -> WorkloadRun.WORKLOADS.get(name).apply(simulation))
        .toList();
  }
}
