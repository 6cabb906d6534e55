package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.replica.RowProbe;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.cluster.state.Condition;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The scrub of one node, under virtual time. */
class ScrubTest extends ClusterWithRows {
  private static final int KEYS = 200;
  private static final long INTERVAL_MILLIS = 20_000;

  private void start(long intervalMillis) {
    cluster = new SimulatedCluster(directory, 1, 1, 2);
    first = cluster.machine(0);
    cluster.repair = new NodeSettings.Repair(1 << 20, 60_000, 60_000, 60_000, intervalMillis);
    start();
    for (int i = 0; i < KEYS; i++) {
      assertNull(cluster.set(0, "k" + i, "v").failure());
    }
  }

  @Test
  void round_isSpreadOverTheInterval_andContinuesAfterACrash() {
    start(INTERVAL_MILLIS);
    cluster.time.advanceMillis(INTERVAL_MILLIS / 2);
    long percent = gauge(first, "scrub.percent");
    assertTrue(percent > 45 && percent < 75, percent + " %");

    first.kill();
    first.start();

    assertTrue(Math.abs(percent - gauge(first, "scrub.percent")) <= 4);
    cluster.awaitLasting(
        () -> first.count("scrub.rounds") > 0 || gauge(first, "scrub.overdue") > 0, "end");
    assertEquals(0, gauge(first, "scrub.overdue"));
    assertEquals(0, gauge(first, "scrub.findings"));
    assertTrue(gauge(first, "scrub.age.ms") < 100);
    long rows = first.count("scrub.rows");
    assertTrue(rows > KEYS / 5 && rows < KEYS * 3 / 4, rows + " rows");
  }

  @Test
  void withoutAnInterval_itRunsOnlyWhenAsked() {
    start(0);
    cluster.time.advanceMillis(70_000);
    assertEquals(0, first.count("scrub.rows"));

    assertEquals(0, scrub());

    assertTrue(first.count("scrub.rows") > KEYS);
    assertEquals(List.of(), first.node.ring().state().conditions());
  }

  @Test
  void rowThatHasVanished_isFound_andItsSummariesAreRebuilt() {
    start(0);
    tamper(batch -> batch.delete(NodeStore.ROWS, RowProbe.rowKey(TestUpdates.key("k7"))));

    // The tree, the count of keys, and the count of rows.
    assertEquals(3, scrub());

    Result<Long> keys =
        cluster.call(done -> first.node.coordinator().count(0, PartitionSet.ALL, done), "count");
    assertEquals(KEYS - 1, keys.value());
    first.kill();
    first.start();
    assertTrue(first.node.ring().state().has(Condition.SCRUB_FINDINGS));
    assertEquals(0, scrub());
  }

  @Test
  void afterALongDowntime_itIsOverdueUntilItHasCaughtUp() {
    start(INTERVAL_MILLIS);
    first.kill();
    cluster.time.advanceMillis(2 * INTERVAL_MILLIS);

    first.start();

    assertTrue(first.node.ring().state().has(Condition.SCRUB_OVERDUE));
    cluster.time.advanceMillis(5_000);
    assertFalse(first.node.ring().state().has(Condition.SCRUB_OVERDUE));
  }
}
