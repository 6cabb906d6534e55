package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An owner that has missed a write starts again, and its first link is to a node without the key.
 */
class FirstLinksTest {
  @TempDir Path directory;
  private SimulatedCluster cluster;
  private SimulatedCluster.Machine owner;

  @BeforeEach
  void startWithOneLink() {
    cluster = new SimulatedCluster(directory, 1, 5, 1);
    cluster.startAll();
    List<SimulatedCluster.Machine> nodes = cluster.preferenceList("k");
    owner = nodes.get(2);
    assertNull(cluster.set(nodes.get(0).index, "k", "old").failure());
    cluster.time.advanceMillis(2_000);
    owner.kill();
    cluster.time.advanceMillis(200);
    assertNull(cluster.set(nodes.get(0).index, "k", "new").failure());
    cluster.time.advanceMillis(200);
    for (int place : List.of(0, 1, 3)) {
      cluster.network.cut(owner.address(), nodes.get(place).address());
    }
    owner.start();
    cluster.await(
        () -> owner.node.ring().members().stream().filter(peer -> peer.reachable()).count() > 1,
        "a link");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void read_waitsAMomentForTheOtherOwners() {
    cluster.time.afterMillis(100, cluster.network::heal);
    assertEquals(List.of("new"), cluster.values(owner.index, "k"));
  }

  @Test
  void read_doesWithoutThem_ifTheyDoNotCome() {
    assertEquals(List.of("old"), cluster.values(owner.index, "k"));
  }
}
