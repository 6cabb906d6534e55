package io.cartwheel.cluster.antientropy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.FakeEventLoop;
import io.cartwheel.cluster.kit.FakeRing;
import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.membership.health.FakeReports;
import io.cartwheel.cluster.membership.health.PeerReports;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.threshold.ClusterThreshold;
import io.cartwheel.cluster.version.HybridClock;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The second of two shards: its partitions are 1, which all nodes own, and 3, which is B's and C's.
 */
class ShardSyncStateTest {
  private static final NodeName SELF = new NodeName("a");
  private static final NodeName B = new NodeName("b");
  private static final NodeName C = new NodeName("c");
  private static final NodeName FALLBACK = new NodeName("d");
  private static final int SHARED = 1;
  private static final int FOREIGN = 3;
  private static final int REPLICA_TIMEOUT_MILLIS = 150;

  private final SimulatedTime time = new SimulatedTime(1);
  private final FakeEventLoop loop = time.newLoop();
  private final FakeRing ring = new FakeRing(SELF, table(1), keyspaces());
  private final PeerReports reports = new PeerReports();
  private final ShardSyncState freshness = shard(false);

  private static Keyspaces keyspaces() {
    return new Keyspaces(
        List.of(
            new Keyspace("", 3, 2, 2, Keyspace.Conflicts.SIBLINGS, 0, Keyspace.Fsync.EVERYSEC)));
  }

  private static PartitionTable table(long epoch) {
    List<NodeName> all = List.of(SELF, B, C);
    PartitionTable.Entry shared = new PartitionTable.Entry(epoch, SELF, all, all);
    PartitionTable.Entry foreign = new PartitionTable.Entry(epoch, B, List.of(B, C), List.of(B, C));
    return new PartitionTable(List.of(shared, shared, foreign, foreign));
  }

  private ShardSyncState shard(boolean isEmptied) {
    return new ShardSyncState(
        new Shard(
            new Share(1, 2),
            loop,
            new Shard.Node(
                time,
                new HybridClock(time),
                ring,
                (shard, to, message) -> false,
                ClusterThreshold.STANDARD),
            1),
        reports,
        new ShardSyncState.Settings(4, REPLICA_TIMEOUT_MILLIS, 800, isEmptied, null));
  }

  @BeforeEach
  void begin() {
    ring.reachable.addAll(List.of(B, C));
    freshness.onRing();
    freshness.onTick();
  }

  private void beginStepAfter(long millis) {
    time.advanceMillis(millis);
    loop.execute(() -> {});
    time.settle();
  }

  private void exchange(NodeName peer) {
    freshness.onExchanged(SHARED, peer, freshness.generation(SHARED));
  }

  @Test
  void replica_isCurrentOnceItHasExchangedWithAllOwnersThatCanBeReached() {
    assertFalse(freshness.isCurrent(SHARED));
    exchange(B);
    assertFalse(freshness.isCurrent(SHARED));
    assertTrue(freshness.lacks(SHARED, C));
    exchange(C);
    assertTrue(freshness.isCurrent(SHARED));
    assertFalse(freshness.lacks(SHARED, C));
  }

  @Test
  void withOneOwnerAway_theOtherIsEnough_andWithBothAwayNobodyIs() {
    ring.reachable.remove(C);
    exchange(B);
    assertTrue(freshness.isCurrent(SHARED));
    ring.reachable.remove(B);
    freshness.onMissedWith(B);
    assertFalse(freshness.isCurrent(SHARED));
  }

  @Test
  void stalledOwner_isNotAwaited_ifAFallbackLeftWhileTheReplicaWasCurrent() {
    exchange(B);
    exchange(C);
    freshness.onMissedWith(FALLBACK);
    freshness.onMissed(SHARED);

    FakeReports.stall(reports, C);
    freshness.onTick();
    exchange(B);

    assertTrue(freshness.isCurrent(SHARED));
  }

  @Test
  void stalledOwner_isAwaited_ifAFallbackLeftWhileTheReplicaLackedWrites() {
    exchange(B);
    exchange(C);
    freshness.onMissed(SHARED);
    freshness.onMissedWith(FALLBACK);

    FakeReports.stall(reports, C);
    freshness.onTick();
    exchange(B);

    assertFalse(freshness.isCurrent(SHARED), "the stalled owner may have the only copy");
  }

  @Test
  void exchangeThatBeganBeforeAMissedWrite_doesNotCount() {
    exchange(B);
    long before = freshness.generation(SHARED);
    freshness.onMissed(SHARED);
    freshness.onExchanged(SHARED, B, before);
    freshness.onExchanged(SHARED, C, before);
    assertFalse(freshness.isCurrent(SHARED));
    exchange(B);
    exchange(C);
    assertTrue(freshness.isCurrent(SHARED));
  }

  @Test
  void pauseOfItsOwn_isNoticedBeforeItSaysThatItIsCurrent() {
    exchange(B);
    exchange(C);
    for (int i = 0; i < 100; i++) {
      beginStepAfter(ShardSyncState.TICK_MILLIS);
      freshness.onTick();
      assertTrue(freshness.isCurrent(SHARED));
    }
    beginStepAfter(ShardSyncState.TICK_MILLIS + REPLICA_TIMEOUT_MILLIS + 1);
    assertFalse(freshness.isCurrent(SHARED));
    freshness.onTick();
    assertFalse(freshness.isCurrent(SHARED), "what it may have missed is to be fetched first");
  }

  @Test
  void nodeThatIsNoOwner_isNeverCurrentNorMissed() {
    freshness.onExchanged(FOREIGN, B, freshness.generation(FOREIGN));
    freshness.onExchanged(FOREIGN, C, freshness.generation(FOREIGN));
    assertFalse(freshness.isCurrent(FOREIGN));
    assertEquals(1, freshness.notCurrent(), "its own replica only");
  }

  @Test
  void partitionThatMoves_beginsAnew() {
    exchange(B);
    exchange(C);
    ring.table = table(2);
    freshness.onRing();
    assertFalse(freshness.isCurrent(SHARED));
  }

  @Test
  void whileItsDiskIsLow_noReplicaIsCurrent() {
    exchange(B);
    exchange(C);
    ring.isDiskLow = true;
    assertFalse(freshness.isCurrent(SHARED));
    freshness.onTick();
    ring.isDiskLow = false;
    assertFalse(freshness.isCurrent(SHARED), "it has refused values meanwhile");
  }

  @Test
  void emptiedNode_isFilledOnceItsOwnReplicasAreCurrent() {
    ShardSyncState emptied = shard(true);
    assertFalse(emptied.isFilled(), "nobody knows yet what it is to hold");
    emptied.onRing();
    assertTrue(emptied.copies().isEmpty(SHARED));
    assertFalse(emptied.isCurrent(SHARED));
    assertFalse(emptied.isFilled());
    emptied.onExchanged(SHARED, B, emptied.generation(SHARED));
    emptied.onExchanged(SHARED, C, emptied.generation(SHARED));
    assertTrue(emptied.isFilled());
    emptied.onMissed(SHARED);
    assertTrue(emptied.isFilled(), "it has held everything once");
  }

  @Test
  void emptiedNode_neverCountsZero_beforeItHasFetched() {
    ShardSyncState emptied = shard(true);
    assertEquals(2, emptied.notCurrent(), "before it knows what it owns");

    emptied.onRing();

    assertEquals(1, emptied.notCurrent());
  }
}
