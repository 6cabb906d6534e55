package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One node stays reachable, but its disk is full or stalled. The others must do its work. */
@NullMarked
class ImpairedNodeTest {
  private static final int KEYS = 60;

  @TempDir Path directory;

  private SimulatedCluster start(int size) {
    SimulatedCluster cluster = new SimulatedCluster(directory, 1, size, 1);
    cluster.startAll();
    cluster.time.advanceMillis(3_000);
    return cluster;
  }

  private static void write(SimulatedCluster cluster, String prefix) {
    for (int i = 0; i < KEYS; i++) {
      assertNull(cluster.set(0, prefix + i, "v").failure());
    }
  }

  @Test
  void stalledOwner_keepsNoOtherReplicaOutOfSync() {
    try (SimulatedCluster cluster = start(3)) {
      Machine healthy = cluster.machine(0);
      cluster.machine(2).stallEngine(true);
      cluster.beginSet(0, "first", "v");
      cluster.time.advanceMillis(5_000);
      write(cluster, "key");

      healthy.holdShards(500);
      cluster.await(() -> healthy.node.ring().repair().notCurrent() > 0, "notice of the pause");

      cluster.awaitLasting(() -> healthy.node.ring().repair().notCurrent() == 0, "sync");
      assertEquals(
          List.of("n2 has a storage engine that accepts no writes"),
          healthy.node.ring().admin().drain().obstaclesToStopping(cluster.machine(1).name()));
    }
  }
}
