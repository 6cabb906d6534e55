package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.environment.Footprint;
import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.memory.MemoryUse;
import io.cartwheel.cluster.memory.NodeMemory;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class HintLimitsTest {
  private static final String VALUE = "v".repeat(10_000);

  @TempDir private Path directory;

  private static void startWithOneNodeDown(SimulatedCluster cluster) {
    cluster.startAll();
    cluster.time.advanceMillis(1_000);
    cluster.machine(cluster.size() - 1).kill();
    cluster.time.advanceMillis(3_000);
  }

  private static long sum(SimulatedCluster cluster, String metric) {
    return IntStream.range(0, cluster.size() - 1)
        .mapToLong(i -> cluster.machine(i).count(metric))
        .sum();
  }

  @Test
  void ownersHint_countsByItsKey() {
    try (SimulatedCluster cluster = new SimulatedCluster(directory, 1, 3, 1)) {
      cluster.repair = TestSettings.repair(2L * VALUE.length(), 3_600_000, 60_000, 60_000);
      startWithOneNodeDown(cluster);

      IntStream.range(0, 100).forEach(i -> assertNull(cluster.set(0, "k" + i, VALUE).failure()));
      cluster.time.advanceMillis(1_000);

      assertEquals(100, sum(cluster, "hints.pending"));
      assertEquals(0, sum(cluster, "hints.dropped"));
    }
  }

  @Test
  void fallbacksHint_countsWithItsRow() {
    try (SimulatedCluster cluster = new SimulatedCluster(directory, 1, 4, 1)) {
      startWithOneNodeDown(cluster);
      String key =
          IntStream.range(0, 100)
              .mapToObj(i -> "k" + i)
              .filter(one -> cluster.preferenceList(one).get(3).index == 0)
              .findFirst()
              .orElseThrow();

      assertNull(cluster.set(1, key, VALUE).failure());
      cluster.time.advanceMillis(1_000);

      assertTrue(cluster.machine(0).count("hints.bytes") > VALUE.length());
    }
  }

  @Test
  void index_staysWithinAQuarterOfTheMemoryTotal_andIsReleased() {
    try (SimulatedCluster cluster = new SimulatedCluster(directory, 1, 3, 1)) {
      cluster.newMemory = () -> new NodeMemory(1_000_000, 0, Footprint.NO_WASTE);
      startWithOneNodeDown(cluster);
      NodeMemory memory = cluster.machine(0).memory;

      IntStream.range(0, 600)
          .forEach(i -> assertNull(cluster.set(0, "k".repeat(1_000) + i, "v").failure()));

      assertEquals(250_000, (double) memory.usedBytes(MemoryUse.HINTS), 2_000);
      assertTrue(sum(cluster, "hints.dropped") > 0);

      cluster.machine(2).start();
      cluster.awaitLasting(() -> memory.usedBytes(MemoryUse.HINTS) == 0, "delivery");
      cluster.awaitLasting(
          () ->
              cluster.machine(2).storedKeys().stream().filter(key -> key.startsWith("kk")).count()
                  == 600,
          "repair");
    }
  }
}
