package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cartwheel.cluster.membership.stored.Restore;
import io.cartwheel.cluster.request.Failure;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A copy has rows and hints but no table while it waits for the other copies. */
class RestoredRowsTest {
  @TempDir Path directory;

  @Test
  void rowsAndHints_outlastTheWait_andReachTheNewCluster() {
    try (SimulatedCluster cluster = new SimulatedCluster(directory, 1, 3, 2)) {
      cluster.startAll();
      cluster.machine(2).kill();
      for (int i = 0; i < 10; i++) {
        assertNull(cluster.set(0, "key" + i, "v").failure());
      }
      cluster.time.advanceMillis(2_000);
      cluster.machine(0).kill();
      cluster.machine(1).kill();
      for (int i = 0; i < 3; i++) {
        cluster.machine(i).restore =
            new Restore.Settings(OptionalLong.of(cluster.time.wallMillis()), false);
      }

      cluster.machine(0).start();
      cluster.machine(1).start();
      cluster.time.advanceMillis(120_000);
      assertInstanceOf(Failure.NotReady.class, cluster.get(0, "key0", 0).failure());

      cluster.machine(2).start();
      cluster.awaitLasting(() -> cluster.machine(2).storedKeys().size() == 10, "handoff");
      cluster.awaitLasting(
          () -> SimulatedSites.machines(cluster).allMatch(node -> node.storedHints().isEmpty()),
          "end of the hints");
      for (int i = 0; i < 10; i++) {
        assertEquals(List.of("v"), cluster.values(2, "key" + i));
      }
    }
  }
}
