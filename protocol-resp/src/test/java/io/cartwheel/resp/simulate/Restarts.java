package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.node.NodeSettings;
import org.jspecify.annotations.NullMarked;

/** Restarts a whole site, for the phases that need other limits than the workloads. */
@NullMarked
final class Restarts {
  /** By then every node has synced its log, and knows how far the others' writes have arrived. */
  private static final int SETTLE_MILLIS = 2_500;

  private Restarts() {}

  static void withTransactionBytes(Simulation site, long bytes) {
    for (SimulatedNode node : site.allNodes()) {
      NodeSettings.Limits old = node.nodeLimits;
      node.nodeLimits =
          new NodeSettings.Limits(
              old.maxValueSizeBytes(),
              old.vectorEntries(),
              old.liveSiblings(),
              old.tombstoneGraceMillis(),
              old.clockToleranceMillis(),
              old.rowCacheBytes(),
              old.versionCacheBytes(),
              old.waitingBytes(),
              bytes,
              old.packing(),
              old.blocks());
    }
    killAll(site);
    site.allNodes().forEach(SimulatedNode::start);
    awaitSync(site);
    site.time.advanceMillis(SETTLE_MILLIS);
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
