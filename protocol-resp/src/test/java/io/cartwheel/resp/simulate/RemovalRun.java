package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.node.NodeSettings;
import io.cartwheel.cluster.ring.Consistency;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Runs {@link RemovalWorkload} on transactional keys, with two gateways. Transactions get so little
 * memory that some hundred elements exceed it, which rules out the other workloads.
 */
final class RemovalRun {
  private static final long TRANSACTION_BYTES = 256 << 10;
  private static final long FAULTY_MILLIS = 5_000;

  /** A removal then lasts for about a second, so that few of them suffice to meet each fault. */
  private static final long EXTRA_DELAY_NANOS = 5_000_000;

  private RemovalRun() {}

  /** Kills or pauses, because transactional keys stay isolated through one failure at a time. */
  static Setup setupOf(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Set<Fault> faults = EnumSet.of(seed % 3 == 2 ? Fault.PAUSE : Fault.KILL);
    for (Fault other : List.of(Fault.DOUBLED, Fault.DISCONNECT)) {
      if (random.nextInt(3) == 0) {
        faults.add(other);
      }
    }
    return new Setup(
        seed, random.nextInt(3) == 0 ? 5 : Setup.N, random.nextInt(1, 3), faults, true);
  }

  static NodeSettings.Limits limitsWith(long transactionBytes) {
    return TestSettings.limits(
        16 << 20, 10, 100, 86_400_000, 5_000, 64 << 20, 0, 256 << 20, transactionBytes);
  }

  static Simulation.Report run(long seed, Path directory, boolean verbose) {
    Simulation simulation = new Simulation(setupOf(seed), directory, verbose);
    try {
      simulation.nodes.forEach(node -> node.nodeLimits = limitsWith(TRANSACTION_BYTES));
      simulation.startAt(Consistency.TRANSACTIONAL);
      simulation.gateways.startTwo();
      simulation.extraDelayNanos = EXTRA_DELAY_NANOS;
      WorkloadRun.runPhases(simulation, List.of(new RemovalWorkload(simulation)), FAULTY_MILLIS);
      simulation.gateways.checkEmpty();
      return simulation.report();
    } finally {
      simulation.allNodes().forEach(SimulatedNode::close);
    }
  }
}
