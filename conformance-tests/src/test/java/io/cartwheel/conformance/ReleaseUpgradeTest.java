package io.cartwheel.conformance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.format.DataFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The rolling upgrade from the {@link PreviousRelease} to this build, under clients that accept no
 * error.
 */
@Tag("long")
@Tag("upgrade")
@Timeout(1_200)
class ReleaseUpgradeTest {
  private static final String SCANNED = "scanned:";
  private static final int SCANNED_KEYS = 200;

  private final TestCluster cluster = TestCluster.prepare(3, KillTest.PATIENT);
  private final Map<TestNode, FeatureClients> features = new HashMap<>();
  private final List<StrictLoad> loads = new ArrayList<>();

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void upgradeRollbackAndFinalize_failNoRequestAtTheOtherNodes() throws Exception {
    PreviousRelease release = PreviousRelease.build();
    release.start(cluster);
    prepareClients();
    underLoad(cluster.nodes(), load -> {});

    for (TestNode node : cluster.nodes()) {
      restart(node.withOwnClasses());
    }
    restart(cluster.node(1).withJars(release.jars()));
    restart(cluster.node(1).withOwnClasses());
    PreviousRelease.awaitStatus(cluster, "version=" + PreviousRelease.CLUSTER_VERSION + " state=");
    assertJsonWritesAnswer("-ERR JSON needs cluster version 2");
    underLoad(cluster.nodes(), load -> PreviousRelease.finalizeUpgrade(cluster));
    assertJsonWritesAnswer("+OK");

    for (StrictLoad load : loads) {
      load.verify(cluster.nodes());
    }
    for (TestNode node : cluster.nodes()) {
      assertFalse(node.log().contains("it sent a message of type"), node::log);
    }
    if (DataFormat.SUPPORTED.newest() > PreviousRelease.CLUSTER_VERSION) {
      TestNode node = cluster.node(0);
      node.stop();
      assertEquals(1, node.withJars(release.jars()).start().awaitEnd());
      assertTrue(node.log().contains("start a release that supports version"), node::log);
    }
  }

  private void assertJsonWritesAnswer(String expected) {
    String script = "return redis.pcall('JSON.SET', 'document', '$', '1')";
    for (TestNode node : cluster.nodes()) {
      for (String reply :
          List.of(
              node.ask("JSON.SET", "document", "$", "1"),
              node.ask("EVAL", script, "1", "document"),
              node.ask("EVAL", script, "0"))) {
        assertTrue(reply.startsWith(expected), reply);
      }
    }
  }

  private void prepareClients() {
    assertEquals("$8 counting", cluster.node(0).ask("FUNCTION", "LOAD", FeatureClients.LIBRARY));
    for (int i = 0; i < SCANNED_KEYS; i++) {
      assertEquals("+OK", cluster.node(0).ask("SET", SCANNED + i, "value"));
    }
    for (int i = 0; i < cluster.size(); i++) {
      features.put(cluster.node(i), new FeatureClients(cluster.node(i), i + 1));
    }
  }

  /** The steps of the manual. */
  private void restart(TestNode node) throws IOException {
    underLoad(
        cluster.nodes().stream().filter(other -> other != node).toList(),
        load -> {
          node.awaitSafeToStop();
          node.stop();
          load.awaitProgress();
          node.start();
          FaultyCluster.awaitWhole(cluster);
        });
  }

  /** Messages and SCAN cursors go from each of the nodes to the next, and so between the builds. */
  private void underLoad(List<TestNode> nodes, Consumer<StrictLoad> action) throws IOException {
    ScanningClient scans = new ScanningClient(SCANNED, SCANNED_KEYS, nodes);
    try (scans;
        StrictLoad load = new StrictLoad("load" + loads.size() + ":", nodes)) {
      loads.add(load);
      for (int i = 0; i < nodes.size(); i++) {
        features.get(nodes.get(i)).addTo(load, nodes.get((i + 1) % nodes.size()));
      }
      load.awaitProgress();
      action.accept(load);
      load.awaitProgress();
      load.stopAndVerify(cluster.nodes());
    }
  }
}
