package io.cartwheel.cluster.coordinate.write;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.coordinate.operation.CoordinatorMetrics;
import io.cartwheel.cluster.kit.CoordinatorCluster;
import io.cartwheel.cluster.kit.CoordinatorCluster.Later;
import io.cartwheel.cluster.kit.FakeRing;
import io.cartwheel.cluster.message.ForwardMessages.Forward;
import io.cartwheel.cluster.message.ForwardMessages.Forwarded;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.message.MergeMessages.Merge;
import io.cartwheel.cluster.message.MergeMessages.Merged;
import io.cartwheel.cluster.message.ReadMessages.ReadRow;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.version.VersionVector;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WritesTest {
  private final CoordinatorCluster cluster = new CoordinatorCluster(1, 3, 3, 2, 2);

  @Test
  void set_isStoredByAllOwnersWhileNothingFails() {
    assertEquals("OK", cluster.awaitReply(cluster.set(1, "k", "v")));
    cluster.settle();
    for (int node = 1; node <= 3; node++) {
      assertEquals(List.of("v"), cluster.held(node, "k"));
    }
    assertTrue(cluster.inFlight().isEmpty(), () -> "left: " + cluster.inFlight());
  }

  @Test
  void set_isForwardedToTheFirstReachableOwner() {
    cluster.awaitReply(cluster.set(3, "k", "v"));
    assertEquals(1, cluster.sentCount(s -> s.is(Forward.class, "n1")));
    assertEquals(1, cluster.node(3).counter(CoordinatorMetrics.FORWARDS));
    cluster.part(3, 1);
    cluster.settle();
    cluster.awaitReply(cluster.set(3, "k", "w"));
    assertEquals(1, cluster.sentCount(s -> s.is(Forward.class, "n2")));
  }

  @Test
  void relay_happensOnceAndNeverBack() {
    cluster.part(3, 1);
    cluster.settle();
    cluster.awaitReply(cluster.set(3, "k", "v"));
    // n3 cannot reach n1, but n2 can: it passes the write on, flagged.
    assertEquals(1, cluster.sentCount(s -> s.message() instanceof Forward f && f.relayed()));
    cluster.settle();
    assertEquals(List.of("v"), cluster.held(1, "k"));
    assertEquals(List.of("v"), cluster.held(2, "k"));
  }

  @Test
  void notCurrent_asksAllOthersBeforeItStamps() {
    cluster.awaitReply(cluster.set(1, "k", "v"));
    assertEquals(2, cluster.sentCount(s -> s.is(ReadRow.class)));
  }

  @Test
  void firstOwnerAndCurrent_stampsWithoutAsking() {
    cluster.node(1).freshness.current = true;
    cluster.awaitReply(cluster.set(2, "k", "v"));
    assertEquals(0, cluster.sentCount(s -> s.is(ReadRow.class)));
    assertEquals(List.of("v"), cluster.read(3, "k"));
  }

  @Test
  void ownerThatHasForwardedAWrite_answersOnceItHasTheRow_andIsToldNothingMore() {
    cluster.node(1).freshness.current = true;
    cluster.awaitReply(cluster.set(2, "k", "v"));
    assertEquals(List.of("v"), cluster.held(1, "k"));
    assertEquals(List.of("v"), cluster.held(2, "k"));
    cluster.settle();
    assertEquals(0, cluster.sentCount(s -> s.is(Forwarded.class)));
  }

  @Test
  void currentButNotFirst_asks() {
    cluster.node(2).freshness.current = true;
    cluster.kill(1, 0);
    cluster.settle();
    cluster.awaitReply(cluster.set(2, "k", "v"));
    assertEquals(1, cluster.sentCount(s -> s.is(ReadRow.class)));
  }

  @Test
  void writesOfOneKeyThatWait_shareOneAskRound() {
    List<Later<Result<byte[]>>> all = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      all.add(cluster.incr(1, "k"));
    }
    for (int i = 0; i < 50; i++) {
      assertEquals(Integer.toString(i + 1), cluster.awaitReply(all.get(i)));
    }
    assertTrue(cluster.sentCount(s -> s.is(ReadRow.class)) <= 6);
    assertTrue(cluster.sentCount(s -> s.is(Merge.class)) <= 6);
  }

  @Test
  void silentReplica_holdsAWriteUpNoLongerThanTheReplicaTimeout() {
    cluster.awaitReply(cluster.set(1, "k", "1"));
    cluster.settle();
    cluster.lost = s -> s.is(ReadRow.class);
    long before = cluster.time.monotonicNanos();
    assertEquals("OK", cluster.awaitReply(cluster.set(1, "k", "2")));
    long tookMillis = (cluster.time.monotonicNanos() - before) / 1_000_000;
    assertTrue(tookMillis >= 75 && tookMillis < 200, tookMillis + " ms");
  }

  @Test
  void staleCoordinator_learnsFromTheOthersBeforeItComputes() {
    cluster.kill(1, 0);
    cluster.settle();
    assertEquals("1", cluster.awaitReply(cluster.incr(2, "k")));
    assertEquals("2", cluster.awaitReply(cluster.incr(2, "k")));
    cluster.restart(1);
    cluster.settle();
    assertEquals("3", cluster.awaitReply(cluster.incr(2, "k")));
    cluster.settle();
    for (int node = 1; node <= 3; node++) {
      assertEquals(List.of("3"), cluster.held(node, "k"));
    }
  }

  @Test
  void staleCoordinator_overwritesByVersionsAlone() {
    cluster.kill(1, 0);
    cluster.settle();
    cluster.awaitReply(cluster.set(2, "k", "old"));
    cluster.restart(1);
    cluster.settle();
    long before = cluster.sentCount(s -> s.message() instanceof ReadRow r && !r.versionsOnly());
    cluster.awaitReply(cluster.set(3, "k", "new"));
    cluster.settle();
    assertEquals(
        before, cluster.sentCount(s -> s.message() instanceof ReadRow r && !r.versionsOnly()));
    for (int node = 1; node <= 3; node++) {
      assertEquals(List.of("new"), cluster.held(node, "k"));
    }
  }

  @Test
  void concurrentContextWrites_surviveAsSiblingsAndAreResolved() {
    cluster.awaitReply(cluster.set(1, "k", "base"));
    VersionVector token = cluster.await(cluster.get(1, "k")).value().context();
    cluster.awaitReply(cluster.write(2, List.of("k"), Kind.CONTEXT, "SET a", token, 0));
    cluster.awaitReply(cluster.write(3, List.of("k"), Kind.CONTEXT, "SET b", token, 0));
    assertEquals(List.of("a", "b"), cluster.read(1, "k"));
    assertEquals("CONFLICT", cluster.awaitReply(cluster.incr(1, "k")));
    VersionVector both = cluster.await(cluster.get(2, "k")).value().context();
    cluster.awaitReply(cluster.write(2, List.of("k"), Kind.CONTEXT, "SET c", both, 0));
    assertEquals(List.of("c"), cluster.read(3, "k"));
  }

  @Test
  void siblingLimit_refusesTheWriteThatWouldExceedIt() {
    for (int i = 0; i < 100; i++) {
      cluster.awaitReply(
          cluster.write(1, List.of("k"), Kind.CONTEXT, "SET " + i, VersionVector.EMPTY, 0));
    }
    Result<byte[]> refused =
        cluster.await(
            cluster.write(2, List.of("k"), Kind.CONTEXT, "SET x", VersionVector.EMPTY, 0));
    assertEquals(new Failure.TooManySiblings(100), refused.failure());
    assertEquals("OK", cluster.awaitReply(cluster.set(2, "k", "one")));
    assertEquals(List.of("one"), cluster.read(1, "k"));
  }

  @Test
  void multiKeyWrite_isDecidedInOneStep() {
    List<String> keys = List.of("{t}a", "{t}b");
    Later<Result<byte[]>> first =
        cluster.write(1, keys, Kind.READ_MODIFY_WRITE, "SETNX one", VersionVector.EMPTY, 0);
    Later<Result<byte[]>> second =
        cluster.write(
            2,
            List.of("{t}b", "{t}a"),
            Kind.READ_MODIFY_WRITE,
            "SETNX two",
            VersionVector.EMPTY,
            0);
    List<String> replies =
        List.of(cluster.awaitReply(first), cluster.awaitReply(second)).stream().sorted().toList();
    assertEquals(List.of("0", "1"), replies);
    assertEquals(cluster.read(3, "{t}a"), cluster.read(3, "{t}b"));
  }

  @Test
  void delete_writesNothingWhereNothingWas() {
    assertEquals("0", cluster.awaitReply(cluster.write(2, "k", Kind.PLAIN, "DEL")));
    assertTrue(cluster.row(1, "k").isAbsent());
    cluster.awaitReply(cluster.set(1, "k", "v"));
    assertEquals("1", cluster.awaitReply(cluster.write(2, "k", Kind.PLAIN, "DEL")));
    assertEquals(List.of(), cluster.read(3, "k"));
  }

  @Test
  void tooFewOwners_isSaidHonestly() {
    cluster.kill(2, 0);
    cluster.kill(3, 0);
    cluster.settle();
    long before = cluster.time.monotonicNanos();
    Result<byte[]> result = cluster.await(cluster.set(1, "k", "v"));
    long waitedMillis = (cluster.time.monotonicNanos() - before) / 1_000_000;
    assertEquals(new Failure.NoQuorum(1, 2, waitedMillis, true), result.failure());
    assertTrue(waitedMillis <= 1_000 && waitedMillis > 900, waitedMillis + " ms");
    assertEquals(
        "OK",
        cluster.awaitReply(
            cluster.write(1, List.of("k"), Kind.PLAIN, "SET w", VersionVector.EMPTY, 1)));
  }

  @Test
  void forwardedWithTooFewOwners_saysHowManyAnswered() {
    cluster.kill(2, 0);
    cluster.settle();
    cluster.lost = s -> s.is(Merge.class);
    long before = cluster.time.monotonicNanos();
    Result<byte[]> result = cluster.await(cluster.set(3, "k", "v"));
    long waitedMillis = (cluster.time.monotonicNanos() - before) / 1_000_000;
    assertEquals(new Failure.NoQuorum(1, 2, waitedMillis, true), result.failure());
    assertTrue(waitedMillis <= 1_000 && waitedMillis > 900, waitedMillis + " ms");
  }

  @Test
  void noOwnerReachable_certainlyHasNoEffect() {
    CoordinatorCluster five = new CoordinatorCluster(2, 5, 3, 2, 2);
    for (int owner = 1; owner <= 3; owner++) {
      five.kill(owner, 0);
    }
    five.settle();
    Result<byte[]> result = five.await(five.set(5, "k", "v"));
    assertEquals(new Failure.NoQuorum(0, 2, 1_000, false), result.failure());
  }

  @Test
  void ownerThatComesBackInTime_getsTheMerge() {
    cluster.kill(2, 0);
    cluster.kill(3, 0);
    cluster.settle();
    Later<Result<byte[]>> write = cluster.set(1, "k", "v");
    cluster.time.advanceMillis(400);
    assertFalse(write.isDone());
    cluster.restart(3);
    assertEquals("OK", cluster.awaitReply(write));
    assertEquals(List.of("v"), cluster.held(3, "k"));
  }

  @Test
  void lostMerge_isSentAgain() {
    boolean[] lose = {true};
    cluster.lost = s -> lose[0] && s.is(Merge.class);
    Later<Result<byte[]>> write = cluster.set(1, "k", "v");
    cluster.time.advanceMillis(20);
    lose[0] = false;
    assertEquals("OK", cluster.awaitReply(write));
    cluster.settle();
    assertEquals(List.of("v"), cluster.held(2, "k"));
    assertEquals(List.of("v"), cluster.held(3, "k"));
  }

  @Test
  void siblingsHeldByAnOwner_areMerged_andTheCoordinatorIsNotCurrent() {
    cluster.node(1).freshness.current = true;
    CoordinatorCluster other = new CoordinatorCluster(77, 3, 3, 2, 2);
    other.awaitReply(other.set(1, "k", "unknown"));
    cluster
        .node(3)
        .rows
        .plant(new io.cartwheel.cluster.ring.Key("k".getBytes(UTF_8)), other.row(1, "k").row());
    cluster.awaitReply(cluster.set(1, "k", "mine"));
    cluster.settle();
    assertFalse(cluster.node(1).freshness.current);
    assertEquals(2, cluster.held(1, "k").size());
  }

  @Test
  void laterEpoch_isLearnedAndTheWriteStartsAnew() {
    var moved = FakeRing.table(2, List.of(cluster.names.get(1), cluster.names.get(2)));
    cluster.node(1).table = moved;
    cluster.node(2).table = moved;
    assertEquals("OK", cluster.awaitReply(cluster.set(3, "k", "v")));
    assertEquals(2, cluster.node(3).table.entry(0).epoch());
    cluster.settle();
    assertEquals(List.of("v"), cluster.held(2, "k"));
    assertEquals(List.of(), cluster.held(1, "k"));
  }

  @Test
  void notServing_untilThereIsATable() {
    cluster.node(1).table = null;
    Result<byte[]> result = cluster.await(cluster.set(1, "k", "v"));
    assertInstanceOf(Failure.NotReady.class, result.failure());
    assertNull(result.value());
    // Another node finds another coordinator.
    assertEquals("OK", cluster.awaitReply(cluster.set(2, "k", "v")));
    assertEquals(0, cluster.sentCount(s -> s.is(Merged.class, "n1")));
  }
}
