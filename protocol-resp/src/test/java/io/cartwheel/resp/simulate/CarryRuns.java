package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.kit.Carrier;
import io.cartwheel.cluster.kit.CarrySimulation;
import io.cartwheel.cluster.ring.Consistency;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** The runs that the tools' tests can ask for, through a {@link java.util.ServiceLoader}. */
@NullMarked
public final class CarryRuns implements CarrySimulation {
  @Override
  public Map<String, Long> run(Kind kind, long seed, List<Carrier> carriers, Path directory)
      throws IOException {
    try (ToolCopies tools = new ToolCopies(carriers, directory)) {
      return switch (kind) {
        case CONFLICTS -> conflicts(seed, tools, directory).counts();
        case COMMANDS ->
            !CarryOracle.appliesTo(Setup.of(seed))
                ? Map.of()
                : WorkloadRun.run(
                        Setup.of(seed),
                        Consistency.EVENTUAL,
                        WorkloadRun.ALL,
                        tools,
                        directory,
                        false)
                    .counts();
        case LINEARIZABLE ->
            !CarryOracle.appliesTo(Setup.strict(seed))
                ? Map.of()
                : WorkloadRun.runStrict(Setup.strict(seed), tools, directory, false).counts();
        case COMBINED ->
            CombinedRun.run(Combination.of(seed), tools, directory, false).report().counts();
      };
    }
  }

  /** With five nodes, both sides of a partition take writes. The seeds take two levels in turn. */
  static Simulation.Report conflicts(long seed, Copies copies, Path directory) {
    Simulation simulation =
        Simulation.prepare(new Setup(seed, 5, 1, Set.of(Fault.CUT), true), directory);
    try {
      copies.prepare(simulation);
      simulation.startAt(seed % 2 == 0 ? Consistency.EVENTUAL : Consistency.TRANSACTIONAL);
      WorkloadRun.runPhases(
          simulation, List.of(new ConflictWorkload(simulation)), ConflictWorkload.MILLIS);
      CarryOracle.check(simulation, copies);
      return simulation.report();
    } finally {
      simulation.nodes.forEach(SimulatedNode::close);
    }
  }
}
