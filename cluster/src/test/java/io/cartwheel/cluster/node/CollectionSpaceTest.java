package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import org.junit.jupiter.api.Test;

/**
 * The elements of a small unpacked collection leave the disk without waiting for a pass over all
 * rows.
 */
class CollectionSpaceTest extends OneCollection {
  private static final int FIELDS = Pack.Limits.DEFAULTS.elements() + 1;
  private static final long TOLERANCE_MILLIS = TestSettings.LIMITS.clockToleranceMillis();

  @Test
  void delete_removesTheElementsAtOnce() {
    start(3);
    fill(0, FIELDS);

    write(Draft::delete);
    cluster.time.advanceMillis(200);

    assertRows(1);
  }

  @Test
  void expiry_removesTheElementsAfterTheTolerance_andCountsOnce() {
    start(3);
    fill(0, FIELDS);

    write(key -> key.expireAt(cluster.time.wallMillis() + 500));
    cluster.time.advanceMillis(500 + TOLERANCE_MILLIS + 500);

    assertRows(1);
    assertEquals(1, nodes.stream().mapToLong(node -> node.count("expired")).sum());
  }

  @Test
  void expiry_whileANodeIsAway_removesTheElementsWhenItIsBack() {
    start(3);
    fill(0, FIELDS);
    write(key -> key.expireAt(cluster.time.wallMillis() + 500));
    cluster.time.advanceMillis(100);
    nodes.get(2).kill();
    cluster.time.advanceMillis(500 + TOLERANCE_MILLIS + 500);
    assertRows(1 + FIELDS);

    nodes.get(2).start();
    cluster.time.advanceMillis(5_000);

    assertRows(1);
  }

  private void assertRows(int expected) {
    for (int node = 0; node < nodes.size(); node++) {
      assertEquals(expected, stored(node, NodeStore.ROWS), "node " + node);
    }
  }
}
