package io.cartwheel.cluster.node;

import static io.cartwheel.cluster.node.SimulatedCluster.keyspace;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.ring.Keyspaces;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node says that it is available exactly when its requests find their quorums. */
class HealthTest {
  @TempDir Path directory;

  private static String reason(SimulatedCluster cluster) {
    return cluster.machine(0).node.ring().state().unreadyReason();
  }

  private static void kill(SimulatedCluster cluster, int... machines) {
    for (int machine : machines) {
      cluster.machine(machine).kill();
    }
    cluster.time.advanceMillis(100);
  }

  @Test
  void fallbacksCount_untilTooFewNodesAreLeft() {
    try (SimulatedCluster cluster = new SimulatedCluster(directory, 1, 5, 1)) {
      cluster.startAll();
      kill(cluster, 2, 3, 4);
      assertNull(reason(cluster));
      for (int i = 0; i < 20; i++) {
        assertNull(cluster.set(0, "key" + i, "v").failure());
        assertEquals(List.of("v"), cluster.values(0, "key" + i));
      }

      kill(cluster, 1);
      assertEquals(
          "no quorum: the default keyspace needs 2 nodes and this node reaches 1; unreachable: n1 n2 n3 n4",
          reason(cluster));
      assertInstanceOf(Failure.NoQuorum.class, cluster.set(0, "key", "v").failure());

      cluster.machine(4).start();
      cluster.await(() -> reason(cluster) == null, "health");
      assertNull(cluster.set(0, "key", "v").failure());
    }
  }

  @Test
  void everyKeyspaceMustHaveItsQuorums() {
    Keyspaces keyspaces = new Keyspaces(List.of(keyspace("", 3, 1, 1), keyspace("all:", 3, 1, 3)));
    try (SimulatedCluster cluster = new SimulatedCluster(directory, 1, 3, 1, keyspaces)) {
      cluster.startAll();
      kill(cluster, 2);
      assertEquals(
          "no quorum: keyspace 'all:' needs 3 nodes and this node reaches 2; unreachable: n2",
          reason(cluster));
      assertInstanceOf(Failure.NoQuorum.class, cluster.set(0, "all:key", "v").failure());
    }
  }

  @Test
  void clusterSmallerThanItsQuorums_isAvailable_onceItsVersionIsActive() {
    try (SimulatedCluster cluster = new SimulatedCluster(directory, 1, 1, 1)) {
      cluster.startAll();
      cluster.await(() -> reason(cluster) == null, "availability");
      assertEquals(
          DataFormat.SUPPORTED.newest(), cluster.machine(0).node.ring().admin().upgrade().active());
    }
  }
}
