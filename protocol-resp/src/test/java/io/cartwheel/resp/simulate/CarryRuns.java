package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.kit.Carrier;
import io.cartwheel.cluster.ring.Consistency;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Runs a seed of the command simulation, and has the tools copy the data that it leaves. */
@NullMarked
public final class CarryRuns {
  /** The families of seeds. */
  public enum Kind {
    /** Five nodes are partitioned, under only the workload that causes conflicts. */
    CONFLICTS,
    /** The seeds of {@code CommandSimulationTest#commands*}. */
    COMMANDS,
    /** The seeds of {@code CommandSimulationTest#linearizable*}. */
    LINEARIZABLE,
    /** The seeds of {@code CommandSimulationTest#combined*}. */
    COMBINED
  }

  private CarryRuns() {}

  /**
   * @param directory an empty one
   * @return the counts of the run; none if the seed has no partitions or changes of level
   * @throws AssertionError if clients can tell a copy from the original
   */
  public static Map<String, Long> run(Kind kind, long seed, List<Carrier> carriers, Path directory)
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
                : WorkloadRun.runStrict(
                        Setup.strict(seed), Consistency.LINEARIZABLE, tools, directory, false)
                    .counts();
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
