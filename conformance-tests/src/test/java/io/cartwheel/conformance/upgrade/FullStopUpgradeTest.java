package io.cartwheel.conformance.upgrade;

import static io.cartwheel.conformance.upgrade.RollingUpgrade.SCANNED;
import static io.cartwheel.conformance.upgrade.RollingUpgrade.SCANNED_KEYS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.conformance.faults.KillTest;
import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.KeyspaceAdmin;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.conformance.workload.StrictLoad;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The upgrade from release 1.0.0 to this build, through a stop of all nodes. Clients go on with
 * what they have stored, and the cluster then uses each feature that 1.0.0 lacks.
 */
@Tag("long")
@Tag("upgrade")
@Timeout(1_200)
class FullStopUpgradeTest {
  private static final String CACHE_SIZE = "200kb";

  private final TestCluster cluster = TestCluster.prepare(3, KillTest.PATIENT);
  private final List<StrictLoad> loads = new ArrayList<>();

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void clusterOfTheFirstVersion_keepsItsData_andGetsAllFeatures() throws Exception {
    PreviousRelease.V1_0_0.start(cluster);
    assertEquals(":41", cluster.node(0).ask("INCRBY", "transactional:old", "41"));
    assertEquals(":41", cluster.node(0).ask("INCRBY", "linearizable:old", "41"));
    RollingUpgrade rolling = new RollingUpgrade(cluster, PreviousRelease.V1_0_0, List.of(""));
    rolling.underLoad(load -> {});

    cluster.nodes().forEach(TestNode::stop);
    cluster.nodes().forEach(node -> node.withOwnClasses().start());
    FaultyCluster.awaitWhole(cluster);
    PreviousRelease.awaitStatus(cluster, "version=" + DataFormat.OLDEST_SERVED + " ");
    rolling.underLoad(load -> PreviousRelease.finalizeUpgrade(cluster));
    useJson();
    useLevel("transactional");
    useLevel("linearizable");
    useCache();
    useSites();

    for (StrictLoad load : loads) {
      load.verify(cluster.nodes());
    }
    rolling.verify(cluster);
    rolling.assertRollbackIsRefused(cluster.node(0).without("site."));
  }

  private void useJson() {
    assertEquals("+OK", cluster.node(0).ask("JSON.SET", "document", "$", "[1]"));
    assertEquals(":2", cluster.node(1).ask("JSON.ARRAPPEND", "document", ".", "2"));
    assertEquals("$5 [1,2]", cluster.node(2).ask("JSON.GET", "document"));
  }

  /** Raises the level under load, also of a key that the previous release has written. */
  private void useLevel(String level) throws IOException {
    try (StrictLoad load = new StrictLoad(level + ":", cluster.nodes())) {
      loads.add(load);
      KeyspaceAdmin.set(cluster.nodes(), level + ":", "CONSISTENCY", level);
      load.awaitProgress();
      load.stopAndVerify(cluster.nodes());
    }
    assertEquals(":42", cluster.node(1).ask("INCR", level + ":old"));
  }

  /** Writes three times the limit. */
  private void useCache() {
    KeyspaceAdmin.set(cluster.nodes(), "lru:", "MAX-SIZE", CACHE_SIZE);
    List<String> exists = new ArrayList<>(List.of("EXISTS"));
    for (int i = 0; i < 150; i++) {
      exists.add("lru:" + i);
      assertEquals(
          "+OK", cluster.node(i % cluster.size()).ask("SET", "lru:" + i, "x".repeat(4_096)));
    }
    Await.until(
        "the cache is over half full, and within its limit",
        60_000,
        () -> {
          int left =
              Integer.parseInt(cluster.node(0).ask(exists.toArray(String[]::new)).substring(1));
          return left > 25 && left <= 50;
        });
  }

  /** A new site gets the previous release's data, and sends a write back. */
  private void useSites() {
    for (TestNode node : cluster.nodes()) {
      node.awaitSafeToStop();
      node.stop();
      NearSites.asSite("east", node).start();
      FaultyCluster.awaitWhole(cluster);
    }
    try (TestCluster other = TestCluster.prepare(1, KillTest.PATIENT)) {
      TestNode east = cluster.node(0);
      TestNode west = NearSites.asSite("west", other.node(0)).start().awaitServing();
      PreviousRelease.awaitStatus(other, "state=finalized");
      KeyspaceAdmin.set(other.nodes(), "lru:", "MAX-SIZE", CACHE_SIZE);
      NearSites.link(east, west);
      for (int i = 0; i < SCANNED_KEYS; i++) {
        assertEquals("$5 value", west.ask("GET", SCANNED + i));
      }
      assertEquals("+OK", west.ask("SET", SCANNED + 0, "west"));
      Await.until(
          "the write has crossed", 60_000, () -> east.ask("GET", SCANNED + 0).equals("$4 west"));
    }
  }
}
