package io.cartwheel.conformance.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.conformance.workload.ScanningClient;
import io.cartwheel.conformance.workload.StrictLoad;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The steps of the manual's rolling upgrade, for a cluster that runs a {@link PreviousRelease}.
 * Each step has clients that accept no error, at all nodes that it does not restart.
 */
final class RollingUpgrade {
  static final String SCANNED = "scanned:";
  static final int SCANNED_KEYS = 200;

  private final TestCluster cluster;
  private final PreviousRelease release;
  private final List<String> keyspaces;
  private final Map<TestNode, FeatureClients> features = new HashMap<>();
  private final List<BiConsumer<StrictLoad, TestNode>> furtherClients = new ArrayList<>();
  private final List<StrictLoad> loads = new ArrayList<>();

  /**
   * @param keyspaces the prefixes that the steps' {@link StrictLoad}s use in turn
   */
  RollingUpgrade(TestCluster cluster, PreviousRelease release, List<String> keyspaces) {
    this.cluster = cluster;
    this.release = release;
    this.keyspaces = keyspaces;
    assertEquals("$8 counting", cluster.node(0).ask("FUNCTION", "LOAD", FeatureClients.LIBRARY));
    for (int i = 0; i < SCANNED_KEYS; i++) {
      assertEquals("+OK", cluster.node(0).ask("SET", SCANNED + i, "value"));
    }
    for (int i = 0; i < cluster.size(); i++) {
      features.put(cluster.node(i), new FeatureClients(cluster.node(i), i + 1));
    }
  }

  /** In each later step, this is called for each node that has clients. */
  void addClients(BiConsumer<StrictLoad, TestNode> clients) {
    furtherClients.add(clients);
  }

  void upgrade(int node) throws IOException {
    restartUnderLoad(cluster.node(node).withOwnClasses());
  }

  void rollBack(int node) throws IOException {
    restartUnderLoad(cluster.node(node).withJars(release.jars()));
  }

  void finalizeUpgrade() throws IOException {
    String state = release.needsFinalization() ? "ready" : "finalized";
    PreviousRelease.awaitStatus(cluster, "version=" + release.clusterVersion + " state=" + state);
    underLoad(load -> PreviousRelease.finalizeUpgrade(cluster));
  }

  /** Checks that this cluster, or a linked one, has the writes of all steps. */
  void verify(TestCluster readers) throws IOException {
    for (StrictLoad load : loads) {
      load.verify(readers.nodes());
    }
    for (TestNode node : readers.nodes()) {
      assertFalse(node.log().contains("it sent a message of type"), node::log);
    }
  }

  /** Leaves the node stopped. */
  void assertRollbackIsRefused(TestNode node) {
    node.stop();
    assertEquals(1, node.withJars(release.jars()).start().awaitEnd());
    assertTrue(node.log().contains("start a release that supports version"), node::log);
  }

  private void restartUnderLoad(TestNode node) throws IOException {
    underLoad(
        cluster.nodes().stream().filter(other -> other != node).toList(),
        load -> restart(cluster, node, load));
  }

  /** Restarts a node of any cluster; the load must make progress while it is down. */
  static void restart(TestCluster cluster, TestNode node, StrictLoad load) {
    node.awaitSafeToStop();
    node.stop();
    load.awaitProgress();
    node.start();
    FaultyCluster.awaitWhole(cluster);
  }

  /** Runs a step with clients at all nodes. */
  void underLoad(Consumer<StrictLoad> action) throws IOException {
    underLoad(cluster.nodes(), action);
  }

  /** Messages and SCAN cursors go from each of the nodes to the next, and so between the builds. */
  private void underLoad(List<TestNode> nodes, Consumer<StrictLoad> action) throws IOException {
    String prefix = keyspaces.get(loads.size() % keyspaces.size()) + "load" + loads.size() + ":";
    ScanningClient scans = new ScanningClient(SCANNED, SCANNED_KEYS, nodes);
    try (scans;
        StrictLoad load = new StrictLoad(prefix, nodes)) {
      loads.add(load);
      for (int i = 0; i < nodes.size(); i++) {
        TestNode node = nodes.get(i);
        furtherClients.forEach(clients -> clients.accept(load, node));
        features.get(node).addTo(load, nodes.get((i + 1) % nodes.size()));
      }
      load.awaitProgress();
      action.accept(load);
      load.awaitProgress();
      load.stopAndVerify(cluster.nodes());
    }
  }
}
