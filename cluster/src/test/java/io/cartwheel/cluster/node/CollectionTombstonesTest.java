package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.TestSettings;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The sweeper skips a busy collection's tombstones, but only until one of them is due. */
@Tag("slow")
class CollectionTombstonesTest extends OneCollection {
  private static final int FIELDS = 4_000;
  private static final int GRACE_SECONDS = 60;
  private static final int PURGE_SECONDS = 20;

  @BeforeEach
  void startWithShortGrace() {
    SimulatedCluster unstarted = new SimulatedCluster(directory, 1, 3, 1);
    unstarted.limits =
        TestSettings.limits(1 << 20, 10, 100, GRACE_SECONDS * 1_000L, 1_000, 16 << 20);
    unstarted.repair = TestSettings.repair(1 << 20, 60_000, 60_000, 6_000);
    start(unstarted);
  }

  @Test
  void tombstones_areNotReadInEachPass_andGoAfterTheirGrace() {
    fill(0, FIELDS);
    remove(IntStream.range(2, FIELDS).toArray());
    keepWriting(5);

    long before = nodes.get(0).count("storage.walked.rows");
    keepWriting(6);
    long walked = nodes.get(0).count("storage.walked.rows") - before;
    assertTrue(walked > 0 && walked < FIELDS, walked + " rows in four passes");
    assertEquals(FIELDS - 2, tombstones());

    keepWriting(GRACE_SECONDS + PURGE_SECONDS);
    assertEquals(0, tombstones());
  }

  @Test
  void tombstoneOfAPack_goesOnTime_ifThePackGrowsBeforeTheNextPass() {
    fill(0, 2);
    fill(FIELDS, FIELDS + 2);
    remove(FIELDS);
    keepWriting(GRACE_SECONDS / 2);

    remove(FIELDS + 1);
    fill(2, FIELDS);
    assertEquals(FIELDS, size(0));
    keepWriting(GRACE_SECONDS / 2 + PURGE_SECONDS);
    assertEquals(1, tombstones());

    keepWriting(GRACE_SECONDS / 2);
    assertEquals(0, tombstones());
  }

  /** Field 0 stays as it is, and so holds the floor down. */
  private void keepWriting(int seconds) {
    for (int second = 0; second < seconds; second++) {
      fill(1, 2);
      cluster.time.advanceMillis(1_000);
    }
  }

  private long tombstones() {
    return nodes.get(0).count("tombstones");
  }
}
