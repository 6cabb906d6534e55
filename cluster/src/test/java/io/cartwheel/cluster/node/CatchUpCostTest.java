package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.ring.Position;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node returns that has missed 1 % of the rows, and nobody has hints for it. */
@Tag("slow")
@NullMarked
class CatchUpCostTest {
  /**
   * The default. Exchanges meet in the last few partitions, so with fewer they repeat a greater
   * share.
   */
  private static final int PARTITIONS = 256;

  private static final int ROWS_PER_LEAF = 100;
  private static final int AWAY = 2;

  @TempDir private Path directory;
  private SimulatedCluster cluster;
  private List<SimulatedCluster.Machine> machines;
  private int mostWalks;

  /**
   * Puts each partition's rows into one leaf, so that a comparison reads all, as at a large node.
   */
  private void missOnePercent(long seed, int partitions) {
    cluster = new SimulatedCluster(directory, seed, 3, 1);
    cluster.partitions = partitions;
    cluster.repair = TestSettings.repair(0, 3_600_000, 3_600_000, 3_600_000);
    cluster.startAll();
    cluster.time.advanceMillis(2_000);
    machines = IntStream.range(0, 3).mapToObj(cluster::machine).toList();
    Map<Integer, String> tags = new TreeMap<>();
    for (int i = 0; tags.size() < partitions; i++) {
      tags.putIfAbsent(TestUpdates.key("{" + i + "}").partition(partitions), "{" + i + "}");
    }
    for (String tag : tags.values()) {
      keysOfOneLeaf(tag).forEach(key -> cluster.beginSet(0, key, "old"));
      cluster.time.advanceMillis(50);
    }
    cluster.network.cut(machines.get(AWAY).address(), machines.get(0).address());
    cluster.network.cut(machines.get(AWAY).address(), machines.get(1).address());
    cluster.time.advanceMillis(3_000);
    tags.values()
        .forEach(tag -> assertNull(cluster.set(0, keysOfOneLeaf(tag).get(0), "new").failure()));
    cluster.time.advanceMillis(5_000);
  }

  /** A slot has up to 16 leaves, which the four bits after it tell apart. */
  private static List<String> keysOfOneLeaf(String tag) {
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> tag + i)
        .filter(key ->
            Long.numberOfLeadingZeros(TestUpdates.key(key).position() << Position.SLOT_BITS) >= 4)
        .limit(ROWS_PER_LEAF)
        .toList();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void catchUp(long limitMillis) {
    cluster.network.heal();
    cluster.await(cluster::allSeeEachOther, "connections");
    List<Node> nodes = machines.stream().map(one -> one.node).toList();
    for (long waited = 0;
        NodeProbe.treeDifference(nodes) != null
            || !nodes.stream().allMatch(node -> NodeProbe.freshness(node).areAllCurrent());
        waited += 500) {
      assertTrue(waited < limitMillis, "the node has not caught up");
      cluster.time.runUntil(this::noteWalks, 500);
    }
  }

  private boolean noteWalks() {
    machines.forEach(one -> mostWalks = Math.max(mostWalks, one.disk.openWalks.get()));
    return false;
  }

  private long walkedRows() {
    return machines.stream().mapToLong(one -> one.disk.rowSteps.get()).sum();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void catchUp_runsOneWalkPerShard_andReadsFewCopies(long seed) {
    missOnePercent(seed, PARTITIONS);
    machines.forEach(one -> one.walkMillis = 20);
    long before = walkedRows();

    catchUp(60_000);

    double copies = (walkedRows() - before) / (double) (PARTITIONS * ROWS_PER_LEAF);
    System.out.printf("copies read: %.2f; walks at once: %d%n", copies, mostWalks);
    assertEquals(1, mostWalks);
    assertTrue(copies >= 2 && copies <= 2.6, copies + " copies");
  }

  @Test
  void queueThatTakesLongerThanTheSilence_failsNoExchange() {
    missOnePercent(1, 32);
    machines.get(AWAY).walkMillis = 250;
    long before = failedExchanges();

    catchUp(60_000);

    assertEquals(before, failedExchanges());
  }

  private long failedExchanges() {
    return machines.stream()
        .mapToLong(one -> one.metrics.getCounters().get("antientropy.failed").getCount())
        .sum();
  }

  @ParameterizedTest
  @CsvSource({"1, 1000", "1, 2500", "2, 2500", "3, 2500"})
  void verySlowDisks_stillCatchUp(long seed, long walkMillis) {
    missOnePercent(seed, 32);
    machines.forEach(one -> one.walkMillis = walkMillis);
    long before = failedExchanges();

    catchUp(4 * 32 * walkMillis);

    assertEquals(before, failedExchanges());
  }
}
