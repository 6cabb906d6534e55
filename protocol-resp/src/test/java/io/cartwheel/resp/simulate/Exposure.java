package io.cartwheel.resp.simulate;

import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The faults that have touched one key during an interval. A fault touches a key if it strikes one
 * of its owners, or a node that runs a command on it meanwhile.
 *
 * @param faults the run's setup, with only those faults
 * @param faultyOwners how many of the key's owners they have struck, or cut off from another node
 * @param faultyMachines the same among all machines: any node can be the witness of a transaction
 */
record Exposure(Setup faults, int faultyOwners, int faultyMachines) {
  /**
   * @param uses the commands on the key
   */
  static Exposure of(
      Setup setup, List<FaultTimeline.Window> windows, Set<SimulatedNode> owners, List<Call> uses) {
    Set<Fault> faults = EnumSet.noneOf(Fault.class);
    Set<SimulatedNode> faulty = new HashSet<>();
    boolean hasHitExecutor = false;
    for (FaultTimeline.Window window : windows) {
      Set<SimulatedNode> struck = new HashSet<>(window.nodes);
      struck.addAll(window.peers);
      faulty.addAll(struck);
      hasHitExecutor |=
          uses.stream()
              .anyMatch(use ->
                  struck.contains(use.node) && window.overlaps(use.beganNanos, use.endedNanos));
      if (!Collections.disjoint(struck, owners)) {
        faults.add(window.fault);
      }
    }
    if (hasHitExecutor) {
      // The fate of its transactions depends on their witnesses.
      windows.forEach(window -> faults.add(window.fault));
    }
    return new Exposure(
        setup.with(faults),
        (int) owners.stream().filter(faulty::contains).count(),
        SimulatedNode.machinesAmong(faulty));
  }

  /** Whether links have failed, or two machines at once; stalls are no failures. */
  boolean hasSeveralFaults() {
    return faults.hasSeveralFaults() && faultyMachines > 1;
  }
}
