package io.cartwheel.cluster.kit;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Runs a seed of the command simulation, and has the tools copy the data that it leaves. The
 * simulation is among the tests of {@code protocol-resp}, and the tools are in {@code deploy}. The
 * tests of both sides see this module's, so the two meet here.
 */
@NullMarked
public interface CarrySimulation {
  /** The families of seeds. */
  enum Kind {
    /** Five nodes are partitioned, under only the workload that causes conflicts. */
    CONFLICTS,
    /** The seeds of {@code CommandSimulationTest#commands*}. */
    COMMANDS,
    /** The seeds of {@code CommandSimulationTest#linearizable*}. */
    LINEARIZABLE,
    /** The seeds of {@code CommandSimulationTest#combined*}. */
    COMBINED
  }

  /**
   * @param directory an empty one
   * @return the counts of the run; none if the seed has no partitions or changes of level
   * @throws AssertionError if clients can tell a copy from the original
   */
  Map<String, Long> run(Kind kind, long seed, List<Carrier> carriers, Path directory)
      throws IOException;
}
