package io.cartwheel.resp.simulate;

import org.jspecify.annotations.Nullable;

/** One row of the table of budgets: clients at one node that check each reply. */
interface CostLoad {
  /** So often a load is run. The lowest count is taken, which leaves out periodic work. */
  default int runs() {
    return 3;
  }

  /** The same load, to be tried if every run has read from the engine; null for none. */
  default @Nullable CostLoad onOtherKeys() {
    return null;
  }

  /** The clients share the first node's loops, and are equally far away. */
  static Connection connect(Simulation simulation, int client) {
    return new Connection(
        simulation, simulation.nodes.get(0), 100_000, client % simulation.setup.loops());
  }

  /** Brings the data and the nodes' caches into their steady state. */
  void warmUp();

  /** Runs the measured operations to their end, and returns their number. */
  int run();

  /** How many operations can share a round without waiting for each other. */
  int independentOperations();
}
