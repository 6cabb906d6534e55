package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Consistency;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/** Runs the {@link BloomWorkload} at two linked sites, with partitions within and between them. */
final class BloomRun {
  private static final long FAULTY_MILLIS = 5_000;

  private BloomRun() {}

  static List<Setup> sitesOf(long seed) {
    return List.of(setup(seed, 0), setup(seed, 1));
  }

  /** With five nodes, both sides of a partition can take writes. */
  private static Setup setup(long seed, int site) {
    SplittableRandom random = new SplittableRandom(2 * seed + site);
    Set<Fault> faults = site == 0 ? EnumSet.of(Fault.CUT, Fault.SITE_CUT) : EnumSet.of(Fault.CUT);
    List<Fault> others = List.of(Fault.ONE_WAY, Fault.KILL, Fault.PAUSE, Fault.DISCONNECT);
    random.ints(random.nextInt(3), 0, others.size()).mapToObj(others::get).forEach(faults::add);
    int nodes = site == 0 && random.nextInt(3) > 0 ? 5 : Setup.N;
    return new Setup(seed, nodes, random.nextInt(1, 3), faults, seed % 2 == 0, site);
  }

  /**
   * @param directory an empty one, for the nodes
   * @throws AssertionError if a guarantee is violated
   */
  static Simulation.Report run(long seed, Path directory, boolean verbose) {
    Simulation first = new Simulation(setup(seed, 0), directory, verbose, null);
    Simulation second = new Simulation(setup(seed, 1), directory, verbose, first);
    try {
      for (Simulation site : first.sites) {
        site.nodes.forEach(node -> node.hasSitePort = true);
        site.startAt(Consistency.EVENTUAL);
      }
      LinkedSites link = new LinkedSites(first, second);
      link.link();
      WorkloadRun.runPhases(first, List.of(new BloomWorkload(first)), FAULTY_MILLIS);
      link.awaitEqualRows();
      link.checkEqualReplies();
      CarryOracle.check(first, new CommandCopies());
      assertTrue(first.report().counts().get("Bloom items found") > 0);
      return first.report();
    } finally {
      first.sites.forEach(site -> site.nodes.forEach(SimulatedNode::close));
    }
  }
}
