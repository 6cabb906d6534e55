package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.cluster.ring.Consistency;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Edits long transactional strings at members and gateways, so that commit records hold patches
 * while nodes fail and partitions move. {@code -Dcartwheel.seeds=A..B} chooses the seeds.
 */
@Tag("simulation")
@Tag("slow")
class PatchSimulationTest {
  private static final long FAULTY_MILLIS = 5_000;

  /** The seeds take these in turn. */
  private static final List<Set<Fault>> FAULTS =
      List.of(
          Set.of(Fault.KILL),
          Set.of(Fault.LOST, Fault.DOUBLED, Fault.LATE, Fault.CUT, Fault.KILL),
          Set.of(Fault.LEAVE, Fault.KILL),
          Set.of(Fault.PAUSE));

  @TempDir Path directory;
  private long missedBases;

  @Test
  void patchedCommits_keepTheGuarantees() throws IOException {
    Seeds seeds = Seeds.chosenOr(Tier.size(FAULTS.size(), 60, 400));

    seeds.run("PatchSimulationTest", PatchSimulationTest::setupOf, seed -> run(seed, seeds));

    assertTrue(seeds.isSingle() || missedBases > 0, "no owner has had to pull a base");
  }

  private static Setup setupOf(long seed) {
    Set<Fault> faults = EnumSet.copyOf(FAULTS.get((int) (seed % FAULTS.size())));
    int nodes = seed % 3 == 0 && !faults.contains(Fault.LEAVE) ? 3 : 5;
    return new Setup(seed, nodes, 1 + (int) (seed / 4 % 2), faults, true);
  }

  private Simulation.Report run(long seed, Seeds seeds) throws IOException {
    Setup setup = setupOf(seed);
    Simulation simulation =
        new Simulation(setup, Files.createTempDirectory(directory, "seed"), seeds.isSingle());
    try {
      simulation.nodes.forEach(SimulatedNode::useTinyBlocks);
      if (setup.hasAny(Fault.LEAVE)) {
        simulation.startFallible(Consistency.TRANSACTIONAL);
      } else {
        simulation.startAt(Consistency.TRANSACTIONAL);
      }
      simulation.gateways.startTwo();
      List<Workload> workloads = new ArrayList<>();
      if (!setup.hasAny(Fault.LEAVE)) {
        workloads.add(new EditWorkload(simulation));
      }
      if (!setup.hasAny(Fault.CUT)) {
        workloads.add(AppendWorkload.ofStrings(simulation));
      }

      WorkloadRun.runPhases(simulation, workloads, FAULTY_MILLIS);

      simulation.gateways.checkEmpty();
      // At this level, only commit records have patches.
      assertTrue(total(simulation, "storage.patches.applied") > 0, "no patch was committed");
      missedBases += total(simulation, "storage.patches.missed");
      simulation.count("missed bases", total(simulation, "storage.patches.missed"));
      return simulation.report();
    } finally {
      simulation.nodes.forEach(SimulatedNode::close);
      simulation.gateways.all.forEach(SimulatedNode::close);
    }
  }

  private static long total(Simulation simulation, String metric) {
    return simulation.nodes.stream().mapToLong(node -> node.total(metric)).sum();
  }
}
