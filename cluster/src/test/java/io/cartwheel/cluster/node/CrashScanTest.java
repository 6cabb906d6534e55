package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.CacheWrite;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.node.admin.DrainAdmin;
import io.cartwheel.cluster.node.admin.NodeMetrics;
import io.cartwheel.cluster.node.member.WarmUp;
import io.cartwheel.cluster.replica.RowProbe;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.state.Condition;
import io.cartwheel.storage.StorageIterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A node scans its rows after a crash. Its engine holds the scan up for as long as a test needs.
 */
@Tag("slow")
class CrashScanTest extends ClusterWithRows {
  private void startInSync() {
    start();
    fill();
    cluster.awaitLasting(this::areOthersInSync, "sync");
    awaitSync();
  }

  private boolean areOthersInSync() {
    return Stream.of(1, 2)
        .allMatch(at -> NodeProbe.freshness(cluster.machine(at).node).areAllCurrent());
  }

  private void restartIntoALongScan() {
    first.disk.refusesWalks = true;
    first.start();
    cluster.await(cluster::allSeeEachOther, "connections");
    cluster.time.advanceMillis(4_000);
  }

  private void crashIntoALongScan() {
    first.kill();
    cluster.time.advanceMillis(100);
    restartIntoALongScan();
  }

  @Test
  void oneScan_servesTheCacheToo() {
    startInSync();
    cluster.await(() -> !first.row("expiring" + (EACH - 1)).isEmpty(), "the last write");
    long[] rows = {0};
    try (StorageIterator all = first.disk.iterate(NodeStore.ROWS, null, null)) {
      while (all.next()) {
        rows[0] += RowProbe.unpack(all.key(), all.value()).size();
      }
    }

    first.kill();
    startAndAwaitSync();

    // The one more is the index of the large hash.
    assertEquals(rows[0] + 1, walked());
    assertTrue(gauge(first, "eviction.c:.size") > (long) EACH * PAGE.bytes());
  }

  @Test
  void healthyOwners_stayInSync_andAskTheScanningNodeNothing() {
    startInSync();
    crashIntoALongScan();
    assertTrue(areOthersInSync());
    cluster.values(1, "string1");

    first.holdShards(1_000);
    long begunNanos = cluster.time.monotonicNanos();
    assertEquals(List.of("v"), cluster.values(1, "string1"));
    assertTrue(cluster.time.monotonicNanos() - begunNanos < 20_000_000);

    cluster.time.advanceMillis(3_000);
    first.disk.refusesWalks = false;
    while (!NodeProbe.freshness(first.node).areAllCurrent()) {
      assertTrue(areOthersInSync());
      cluster.time.advanceMillis(10);
    }
  }

  @Test
  void partitionsThatAreScannedWithinASecond_shareAnExchange() {
    startInSync();
    crashIntoALongScan();
    long before = first.count("antientropy.exchanges");
    long begunNanos = cluster.time.monotonicNanos();

    while (unscanned() > SimulatedCluster.PARTITIONS / 2) {
      long left = unscanned();
      first.disk.refusesWalks = false;
      while (unscanned() == left) {
        cluster.time.advanceMillis(1);
      }
      first.disk.refusesWalks = true;
      cluster.time.advanceMillis(200);
    }

    long seconds = 1 + (cluster.time.monotonicNanos() - begunNanos) / 1_000_000_000;
    long exchanges = first.count("antientropy.exchanges") - before;
    long peers = 2;
    assertTrue(
        exchanges > 0 && exchanges <= peers * first.loopCount * seconds,
        exchanges + " exchanges in " + seconds + " s");
  }

  private long unscanned() {
    return gauge(first, "ring.partitions.unscanned");
  }

  @Test
  void afterASecondAbsence_theScanningNodeMayHoldTheOnlyCopy() {
    startInSync();
    Machine second = cluster.machine(1);
    first.kill();
    second.kill();
    cluster.time.advanceMillis(100);
    second.start();

    restartIntoALongScan();

    for (int partition = 0; partition < SimulatedCluster.PARTITIONS; partition++) {
      assertFalse(NodeProbe.isCurrent(second.node, partition));
      assertFalse(NodeProbe.isCurrent(cluster.machine(2).node, partition));
    }
  }

  @Test
  void progressIsShown_andNoOtherNodeMayStop() {
    startInSync();
    crashIntoALongScan();
    Machine second = cluster.machine(1);
    DrainAdmin admin = second.node.ring().admin().drain();

    assertEquals(
        "has scanned 0 of 32 partitions", first.node.ring().state().reason(Condition.SCANNING));
    assertEquals(
        List.of("n0 is still catching up, with 32 partitions to scan"),
        admin.obstaclesToStopping(second.name()));

    first.disk.refusesWalks = false;
    cluster.awaitLasting(() -> admin.obstaclesToStopping(second.name()).isEmpty(), "safety");
    assertFalse(first.node.ring().state().has(Condition.SCANNING));
  }

  @Test
  void slowScanOfANewDirectory_isNoCondition() {
    startInSync();
    first.kill();
    first.loseDisk();

    restartIntoALongScan();

    assertEquals(SimulatedCluster.PARTITIONS, gauge(first, NodeMetrics.UNSCANNED));
    assertFalse(first.node.ring().state().has(Condition.SCANNING));
  }

  @Test
  void nodeWithMuchData_coordinatesNothingUntilItHasScanned_howeverLongThatTakes() {
    startInSync();
    for (int i = 0; i <= WarmUp.LEAST_BYTES >> 20; i++) {
      write("much" + i, new CacheWrite(0, 1 << 20));
    }
    cluster.time.advanceMillis(100);
    crashIntoALongScan();

    cluster.time.advanceMillis(WarmUp.MAX_MILLIS);
    assertTrue(first.node.ring().state().has(Condition.WARMING_UP));

    first.disk.refusesWalks = false;
    cluster.awaitLasting(() -> first.node.ring().state().isReady(), "readiness");
  }
}
