package io.cartwheel.resp.simulate;

import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Restarts all nodes, for the phases that need other limits than the workloads. */
@NullMarked
final class Restarts {
  static final int AMPLE_BYTES = 64 << 20;

  private static final int SETTLE_MILLIS = 2_500;

  private Restarts() {}

  /** With the thresholds of production, and so much memory for a transaction. */
  static void withTransactionBytes(Simulation first, int bytes) {
    Sizes sizes =
        new Sizes(
            Map.of(Sizes.Limit.TRANSACTION_MEMORY, bytes, Sizes.Limit.CLIENT_MEMORY, AMPLE_BYTES));
    for (Simulation site : first.sites) {
      site.allNodes().forEach(node -> sizes.applyTo(node, crossed -> {}));
      killAll(site);
      site.allNodes().forEach(SimulatedNode::start);
    }
    awaitSync(first);
  }

  /** Lets every node sync its log, and learn how far the others' writes have arrived. */
  static void settle(Simulation first) {
    first.time.advanceMillis(SETTLE_MILLIS);
  }

  static void killAll(Simulation site) {
    site.timeline.open(Fault.KILL_MANY).hit(site.allNodes()).closeOnRecovery();
    site.allNodes().forEach(SimulatedNode::kill);
  }

  /** Waits until all replicas of all sites are equal, and know that. */
  static void awaitSync(Simulation first) {
    first.awaitAllSites();
    first.await(
        "replicas in sync",
        () ->
            first.sites.stream()
                .flatMap(Simulation::servers)
                .allMatch(node -> node.ring().repair().notCurrent() == 0));
  }
}
