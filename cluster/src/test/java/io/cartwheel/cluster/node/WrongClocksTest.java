package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.TestUpdate;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.version.VersionVector;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Expiry where one clock of three is wrong. */
class WrongClocksTest {
  private static final long TTL_MILLIS = 8_000;

  /** Far below what is tolerated: what messages need on their way. */
  private static final long NEAR_MILLIS = 100;

  @TempDir private Path directory;

  private SimulatedCluster cluster;

  private void start() {
    cluster = new SimulatedCluster(directory, 13, 3, 2);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private long nowMillis(int node) {
    return cluster.machine(node).node.coordinator().nowMillis();
  }

  private Long ahead(int node, int at) {
    return cluster.machine(at).node.ring().members().get(node).clockAheadMillis();
  }

  private void assertAllTellTheRightTime() {
    for (int node = 0; node < 3; node++) {
      long off = nowMillis(node) - cluster.time.wallMillis();
      assertTrue(Math.abs(off) <= NEAR_MILLIS, "n" + node + " is " + off + " ms off");
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {20_000, -20_000})
  void oneWrongClock_movesNoTimeToLive_andIsNamed(long aheadMillis) {
    start();
    cluster.machine(1).aheadMillis = aheadMillis;
    cluster.startAll();
    cluster.time.advanceMillis(1_000);
    assertAllTellTheRightTime();
    for (int at = 0; at < 3; at++) {
      assertTrue(Math.abs(ahead(1, at) - aheadMillis) <= NEAR_MILLIS, "" + ahead(1, at));
      assertTrue(Math.abs(ahead(0, at)) <= NEAR_MILLIS, "" + ahead(0, at));
    }
    for (int at = 0; at < 3; at++) {
      TestUpdate update = TestUpdates.setUntil(nowMillis(at) + TTL_MILLIS, "v");
      assertNull(cluster.write(at, "k" + at, Kind.PLAIN, update, VersionVector.EMPTY).failure());
    }
    cluster.time.advanceMillis(TTL_MILLIS - 1_000);
    assertValues(List.of("v"));
    cluster.time.advanceMillis(2_000);
    assertValues(List.of());
  }

  private void assertValues(List<String> expected) {
    for (int at = 0; at < 3; at++) {
      for (int key = 0; key < 3; key++) {
        assertEquals(expected, cluster.values(at, "k" + key));
      }
    }
  }

  @Test
  void clockThatIsSetWhileTheNodeRuns_andRestartsOfOthers_changeNothing() {
    start();
    cluster.startAll();
    cluster.time.advanceMillis(1_000);
    cluster.machine(0).aheadMillis = 25_000;
    assertAllTellTheRightTime();
    cluster.time.advanceMillis(1_000);
    assertAllTellTheRightTime();

    // Two are left, and still three clocks are known.
    cluster.machine(2).kill();
    cluster.time.advanceMillis(5_000);
    long off = nowMillis(0) - cluster.time.wallMillis();
    assertTrue(Math.abs(off) <= NEAR_MILLIS, off + " ms off");
    cluster.machine(2).start();
    cluster.await(cluster::allSeeEachOther, "return");
    cluster.time.advanceMillis(1_000);
    assertAllTellTheRightTime();

    cluster.machine(0).aheadMillis = 0;
    cluster.machine(2).aheadMillis = -25_000;
    cluster.time.advanceMillis(1_000);
    assertAllTellTheRightTime();
    assertTrue(Math.abs(ahead(0, 1)) <= NEAR_MILLIS, "" + ahead(0, 1));
  }

  @Test
  void aPause_isNotTakenForAWrongClock() {
    start();
    cluster.startAll();
    cluster.time.advanceMillis(1_000);
    cluster.machine(1).pause();
    cluster.time.advanceMillis(7_000);
    cluster.machine(1).resume();
    for (int i = 0; i < 20; i++) {
      cluster.time.advanceMillis(100);
      assertAllTellTheRightTime();
      assertTrue(Math.abs(ahead(1, 0)) < 1_000, "" + ahead(1, 0));
    }
  }
}
