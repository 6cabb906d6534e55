package io.cartwheel.conformance.migration;

import static io.cartwheel.conformance.migration.MigrationKit.ask;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.RealRedis;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Imports a snapshot and one of ten times the size. Time is the node's processor time, which other
 * work on the machine hardly changes; the same keys as pipelined SETs are printed for comparison.
 */
@Tag("long")
@Tag("migration")
class ImportGrowthTest {
  private static final int KEYS = Integer.getInteger("import.keys", Tier.size(200_000, 1_000_000));
  private static final int PIPELINE = 1_000;

  /** Less than 20 bytes for each further key, at the full size. */
  private static final long HEAP_TOLERANCE_BYTES = 16 << 20;

  private record Cost(long heapBytes, long cpuMillis, long wallMillis) {}

  @TempDir Path directory;

  @Test
  @Timeout(1_800)
  void tenTimesTheKeys_takeNoMoreMemory_andTenTimesTheTime() throws Exception {
    Cost small = importOf(KEYS / 10);
    Cost large = importOf(KEYS);
    Cost sets = setsOf(KEYS);

    System.out.printf(
        "import of %d keys: %s%nof %d: %s%nas SETs: %s%n", KEYS / 10, small, KEYS, large, sets);
    assertTrue(large.heapBytes < small.heapBytes + HEAP_TOLERANCE_BYTES);
    assertTrue(large.cpuMillis < 15 * small.cpuMillis);
  }

  /** With a cache and a write buffer that soon are full, so that further growth is a fault. */
  private static TestCluster startNode() {
    return TestCluster.start(
        1,
        "cartwheel.row-cache-size=4mb",
        "cartwheel.storage.rocksdb.log-buffer-size=4mb",
        "cartwheel.request-timeout=20s",
        "cartwheel.reap.floor=120s",
        "cartwheel.replica-timeout=4s",
        "cartwheel.attempt-timeout=8s");
  }

  private Cost importOf(int keys) throws Exception {
    try (TestCluster cluster = startNode();
        RealRedis source =
            MigrationKit.redis(MigrationKit.DEBIAN, directory, "--repl-diskless-sync-delay", "0")) {
      TestNode node = cluster.node(0);
      ImportControl control = new ImportControl(node, MigrationKit.WAIT_MILLIS + keys);
      ask(source.port(), "DEBUG POPULATE " + keys);
      Cost before = costOf(node, 0);

      control.start(MigrationKit.url(source));
      control.await("most keys", line -> line.number("written") > keys * 0.8);
      long heapBytes = liveHeapBytes(node);
      control.awaitFollowing();

      assertEquals(keys, control.status().summary().number("written"));
      return since(before, costOf(node, heapBytes));
    }
  }

  private static Cost setsOf(int keys) throws Exception {
    try (TestCluster cluster = startNode();
        RawClient client = new RawClient(cluster.node(0).port(), 60_000)) {
      Cost before = costOf(cluster.node(0), 0);
      for (int from = 0; from < keys; from += PIPELINE) {
        for (int i = from; i < from + PIPELINE; i++) {
          client.send("SET", "key:" + i, "value:" + i);
        }
        for (int i = 0; i < PIPELINE; i++) {
          assertEquals("+OK\r\n", client.read());
        }
      }
      return since(before, costOf(cluster.node(0), liveHeapBytes(cluster.node(0))));
    }
  }

  private static Cost costOf(TestNode node, long heapBytes) {
    Duration cpu = node.process().info().totalCpuDuration().orElseThrow();
    return new Cost(heapBytes, cpu.toMillis(), System.nanoTime() / 1_000_000);
  }

  private static Cost since(Cost before, Cost now) {
    return new Cost(
        now.heapBytes, now.cpuMillis - before.cpuMillis, now.wallMillis - before.wallMillis);
  }

  /** The histogram is taken after a full collection, and ends with its totals. */
  private static long liveHeapBytes(TestNode node) throws IOException {
    Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    Process process =
        new ProcessBuilder(jcmd.toString(), "" + node.process().pid(), "GC.class_histogram")
            .start();
    String total =
        process
            .inputReader()
            .lines()
            .filter(line -> line.startsWith("Total"))
            .findFirst()
            .orElseThrow();
    return Long.parseLong(total.split(" +", -1)[2]);
  }
}
