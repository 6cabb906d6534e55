package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.coordinate.operation.CoordinatorMetrics;
import io.cartwheel.cluster.environment.DiskSpace;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.replica.rows.disk.FreeSpace;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.VersionVector;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes whose disks are low on space, under virtual time. */
class LowDisksTest {
  private static final int KEYS = 40;
  private static final long LEAST_FREE_BYTES = 100;

  @TempDir private Path directory;

  private SimulatedCluster cluster;
  private long[] freeBytes;

  private void start(int nodes) {
    cluster = new SimulatedCluster(directory, 12, nodes, 2);
    freeBytes = new long[nodes];
    for (int i = 0; i < nodes; i++) {
      int node = i;
      freeBytes[node] = 1_000;
      cluster.machine(node).space = () -> new DiskSpace.Reading(freeBytes[node], LEAST_FREE_BYTES);
    }
    cluster.startAll();
    setAll("old");
    cluster.time.advanceMillis(2_000);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  /** Lets the node find out, and tell the others. */
  private void setFree(long bytes, int... nodes) {
    for (int node : nodes) {
      freeBytes[node] = bytes;
    }
    cluster.time.advanceMillis(FreeSpace.PERIOD_MILLIS + 500);
  }

  private void setAll(String value) {
    for (int i = 0; i < KEYS; i++) {
      assertNull(cluster.set(i % cluster.size(), "k" + i, value).failure(), "k" + i);
    }
  }

  private Result<byte[]> delete(int at, String key) {
    return cluster.write(at, key, Kind.PLAIN, TestUpdates.delete(), VersionVector.EMPTY);
  }

  private static boolean holds(Row row, String value) {
    return row.siblings().stream()
        .anyMatch(s -> s.value() != null && TestUpdates.text(s.value()).equals(value));
  }

  private void assertAllEqualInTheEnd() {
    List<Node> nodes =
        List.of(cluster.machine(0).node, cluster.machine(1).node, cluster.machine(2).node);
    cluster.await(() -> NodeProbe.treeDifference(nodes) == null, "equal replicas");
    cluster.await(
        () -> nodes.stream().allMatch(n -> NodeProbe.leftovers(n) == null), "end of hints");
  }

  @Test
  void oneOfThreeLow_isNotNoticedByClients_takesNoValuesAndGetsThemOnceThereIsRoom() {
    start(3);
    setFree(50, 1);
    for (int round = 0; round < 5; round++) {
      long begun = cluster.time.monotonicNanos();
      setAll("new" + round);
      long millis = (cluster.time.monotonicNanos() - begun) / 1_000_000;
      assertTrue(millis < KEYS * 20, millis + " ms");
      for (int i = 0; i < KEYS; i++) {
        assertEquals(List.of("new" + round), cluster.values(i % 3, "k" + i));
      }
      cluster.time.advanceMillis(700);
    }
    for (int i = 0; i < KEYS; i++) {
      assertTrue(holds(cluster.machine(1).row("k" + i), "old"), "k" + i);
    }
    for (int i = 0; i < KEYS / 2; i++) {
      assertNull(delete(i % 3, "k" + i).failure());
    }
    cluster.time.advanceMillis(1_000);
    for (int i = 0; i < KEYS / 2; i++) {
      assertEquals(0, cluster.machine(1).row("k" + i).liveCount(0), "deletes go on: k" + i);
    }

    // Not before a tenth more is free.
    setFree(LEAST_FREE_BYTES + 5, 1);
    assertNull(cluster.set(1, "k39", "late").failure());
    assertTrue(holds(cluster.machine(1).row("k39"), "old"));
    setFree(1_000, 1);
    assertAllEqualInTheEnd();
    assertTrue(holds(cluster.machine(1).row("k39"), "late"));
  }

  @Test
  void allLow_refuseValuesAtOnce_readAndDelete_andGoOnByThemselves() {
    start(3);
    setFree(50, 0, 1, 2);
    for (int i = 0; i < KEYS; i++) {
      long begun = cluster.time.monotonicNanos();
      assertEquals(new Failure.NoSpace(0, 2), cluster.set(i % 3, "k" + i, "new").failure());
      assertEquals(new Failure.NoSpace(0, 2), cluster.append(i % 3, "k" + i, "new").failure());
      assertEquals(List.of("old"), cluster.values(i % 3, "k" + i));
      long millis = (cluster.time.monotonicNanos() - begun) / 1_000_000;
      assertTrue(millis < 100, millis + " ms");
    }
    for (int i = 0; i < KEYS; i++) {
      assertNull(delete(i % 3, "k" + i).failure(), "k" + i);
      assertEquals(List.of(), cluster.values((i + 1) % 3, "k" + i));
    }
    setFree(1_000, 0, 1, 2);
    setAll("after");
    assertAllEqualInTheEnd();
  }

  @Test
  void twoOfThreeLow_refuseWhatNeedsTwo_andTakeWhatNeedsOne() {
    start(3);
    setFree(50, 0, 1);
    assertEquals(new Failure.NoSpace(1, 2), cluster.set(0, "k0", "new").failure());
    cluster.time.advanceMillis(1_000);
    for (int node = 0; node < 3; node++) {
      assertTrue(holds(cluster.machine(node).row("k0"), "old"), "nothing was written");
    }
    setFree(1_000, 0);
    assertNull(cluster.set(0, "k0", "new").failure());
  }

  /** The next owner may not know of the low disk, and would stamp beside the first. */
  @Test
  void refusalForTheDisksOfOthers_isNotPassedOn() {
    start(3);
    List<SimulatedCluster.Machine> owners = cluster.preferenceList("k0");
    setFree(50, owners.get(2).index);
    SimulatedCluster.Machine first = owners.get(0);
    long forwards = first.count(CoordinatorMetrics.FORWARDS);
    WriteRequest<byte[]> toAll =
        new WriteRequest<>(
            List.of(TestUpdates.key("k0")),
            Kind.READ_MODIFY_WRITE,
            TestUpdates.append("new"),
            VersionVector.EMPTY,
            3);

    Result<byte[]> result =
        cluster.call(done -> first.node.coordinator().write(toAll, done), "append");

    assertEquals(new Failure.NoSpace(2, 3), result.failure());
    assertEquals(forwards, first.count(CoordinatorMetrics.FORWARDS));
  }

  @Test
  void threeOfFiveLow_whatIsTakenIsSeen_andTheRestIsRefused() {
    start(5);
    setFree(50, 0, 1, 2);
    int taken = 0;
    for (int i = 0; i < KEYS; i++) {
      Failure failure = cluster.set(i % 5, "k" + i, "new").failure();
      taken += failure == null ? 1 : 0;
      String seen = failure == null ? "new" : "old";
      for (int node = 0; node < 5; node++) {
        assertEquals(List.of(seen), cluster.values(node, "k" + i), "k" + i);
      }
      assertTrue(failure == null || failure.equals(new Failure.NoSpace(0, 2)), "" + failure);
    }
    // One in ten keys has no owner that has room.
    assertTrue(taken > KEYS / 2 && taken < KEYS, taken + " of " + KEYS);
  }

  @Test
  void nodeThatReturns_isCurrentBesideALowOne_whichLearnsOfDeletes() {
    start(3);
    cluster.machine(0).kill();
    assertNull(delete(1, "k0").failure());
    assertNull(cluster.set(1, "k1", "new").failure());
    freeBytes[0] = 50;
    cluster.machine(0).start();
    cluster.await(cluster::allSeeEachOther, "return");
    cluster.await(() -> cluster.machine(0).row("k0").liveCount(0) == 0, "delete at the low node");
    cluster.machine(2).kill();
    cluster.machine(2).start();
    cluster.await(cluster::allSeeEachOther, "return");
    cluster.await(
        () -> cluster.machine(2).node.ring().repair().notCurrent() == 0, "current replicas");
    assertTrue(holds(cluster.machine(0).row("k1"), "old"));
    assertNotNull(cluster.machine(0).node.ring().ownership());
    assertTrue(cluster.machine(0).node.ring().repair().notCurrent() > 0);
    setFree(1_000, 0);
    assertAllEqualInTheEnd();
    assertTrue(holds(cluster.machine(0).row("k1"), "new"));
  }
}
