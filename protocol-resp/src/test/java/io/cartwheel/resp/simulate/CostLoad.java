package io.cartwheel.resp.simulate;

import java.util.List;

/** One row of the table of budgets: clients at one node that check each reply. */
interface CostLoad {
  /** How many runs are measured together. */
  default int runs() {
    return 3;
  }

  /**
   * How many reads per operation may find no row without being counted. Which absent rows pass a
   * Bloom filter depends on the times in their names, so any change of timing would move the count.
   */
  default double falsePositives() {
    return 0;
  }

  /**
   * The clients share the loops of the gateways, or else of the first node, and are equally far
   * away.
   */
  static Connection connect(Simulation simulation, int client) {
    List<SimulatedNode> gateways = simulation.gateways.all;
    return new Connection(
        simulation,
        gateways.isEmpty() ? simulation.nodes.get(0) : gateways.get(client % gateways.size()),
        100_000,
        client % simulation.setup.loops());
  }

  /** Brings the data and the nodes' caches into their steady state. */
  void warmUp();

  /** Runs the measured operations to their end, and returns their number. */
  int run();

  /** How many operations can share a round without waiting for each other. */
  int independentOperations();
}
