package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.cluster.ring.Consistency;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The {@link WakeWorkload} without faults, so that every round is judged. */
@Tag("long")
@Tag("simulation")
class WakeSimulationTest {
  private static final long LOAD_MILLIS = 10_000;

  @TempDir Path directory;

  @Test
  void blockedClients_missNothing_atMembersAndGateways() throws IOException {
    Seeds seeds = Seeds.chosenOr(Tier.size(6, 12, 300));
    Set<String> reached = new HashSet<>();
    seeds.run(
        "WakeSimulationTest",
        WakeSimulationTest::levelOf,
        seed -> {
          Simulation.Report report = run(seed, seeds.isSingle());
          reached.addAll(report.counts().keySet());
          return report;
        });
    assertTrue(
        reached.containsAll(List.of(WakeRound.JUDGED, WakeRound.WHOLE_TRANSACTIONS)),
        reached::toString);
  }

  private static Consistency levelOf(long seed) {
    return List.of(Consistency.values()).get((int) (seed % 3));
  }

  private Simulation.Report run(long seed, boolean verbose) throws IOException {
    Simulation simulation =
        new Simulation(
            Setup.of(seed).with(Set.of()), Files.createTempDirectory(directory, "seed"), verbose);
    try {
      simulation.startAt(levelOf(seed));
      if (seed % 2 == 1) {
        simulation.gateways.startTwo();
      }
      WorkloadRun.runPhases(simulation, List.of(new WakeWorkload(simulation)), LOAD_MILLIS);
      return simulation.report();
    } finally {
      simulation.allNodes().forEach(SimulatedNode::close);
    }
  }
}
