package io.cartwheel.cluster.coordinate.read;

import static io.cartwheel.cluster.kit.TestUpdates.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.coordinate.operation.CoordinatorMetrics;
import io.cartwheel.cluster.coordinate.operation.CoordinatorSettings;
import io.cartwheel.cluster.coordinate.operation.HedgeDelay;
import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.kit.CoordinatorCluster;
import io.cartwheel.cluster.kit.CoordinatorCluster.Later;
import io.cartwheel.cluster.kit.CoordinatorCluster.Sent;
import io.cartwheel.cluster.kit.FakeRing;
import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.message.MergeMessages.Merge;
import io.cartwheel.cluster.message.ReadMessages.CheckRow;
import io.cartwheel.cluster.message.ReadMessages.ReadRow;
import io.cartwheel.cluster.message.ReadMessages.RowRead;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReadsTest {
  private final CoordinatorCluster cluster = new CoordinatorCluster(5, 3, 3, 2, 2);

  @Test
  void get_findsNothingWhereNothingIs() {
    Result<Reading> result = cluster.await(cluster.get(2, "k"));
    assertFalse(result.value().exists());
    assertTrue(result.value().context().isEmpty());
  }

  @Test
  void get_hasItsOwnRowConfirmedByOneOther() {
    cluster.makeCurrent();
    cluster.awaitReply(cluster.set(1, "k", "v"));
    cluster.settle();
    cluster.read(3, "k");
    cluster.sent.clear();
    assertEquals(List.of("v"), cluster.read(3, "k"));
    assertEquals(1, cluster.sentCount(s -> s.is(CheckRow.class)));
    assertEquals(0, cluster.sentCount(s -> s.is(ReadRow.class)));
  }

  @Test
  void getOfOneReplica_asksNobody() {
    cluster.makeCurrent();
    cluster.awaitReply(cluster.set(1, "k", "v"));
    cluster.settle();
    cluster.sent.clear();
    assertEquals(List.of("v"), cluster.values(cluster.await(cluster.get(3, "k", 1))));
    assertEquals(0, cluster.sent.size());
  }

  @Test
  void rowThatNobodyConfirms_isReadFromOthers() {
    cluster.makeCurrent();
    cluster.awaitReply(cluster.set(1, "k", "old"));
    cluster.settle();
    cluster.read(3, "k");
    StoredRow old = cluster.node(3).rows.get(key("k"));
    cluster.awaitReply(cluster.set(1, "k", "new"));
    cluster.settle();
    cluster.node(3).rows.plant(key("k"), old.row());
    cluster.sent.clear();
    assertEquals(List.of("new"), cluster.read(3, "k"));
    assertEquals(1, cluster.sentCount(s -> s.is(CheckRow.class)));
    cluster.settle();
    assertEquals(List.of("new"), cluster.values(cluster.await(cluster.get(3, "k", 1))));
  }

  @Test
  void ownerThatIsSilent_holdsNoReaderUpForMuchLongerThanItsTimeout() {
    cluster.makeCurrent();
    cluster.awaitReply(cluster.set(1, "k", "v"));
    cluster.settle();
    cluster.read(3, "k");
    cluster.lost = s -> s.to().value().equals("n1");
    assertTrue(millisToRead(3) < 100, "another one confirms it");
    cluster.lost = s -> s.to().value().equals("n1") || s.is(CheckRow.class);
    assertTrue(millisToRead(3) < 350, "nobody confirms it, and the first is silent");
  }

  private long millisToRead(int node) {
    long before = cluster.time.monotonicNanos();
    assertEquals(List.of("v"), cluster.read(node, "k"));
    return (cluster.time.monotonicNanos() - before) / 1_000_000;
  }

  @Test
  void largeValue_isNotKeptWhileOthersAreAsked() {
    cluster.makeCurrent();
    cluster.awaitReply(cluster.set(1, "k", "v".repeat(100_000)));
    cluster.settle();
    cluster.sent.clear();
    assertEquals(1, cluster.read(3, "k").size());
    assertEquals(0, cluster.sentCount(s -> s.is(CheckRow.class)));
  }

  @Test
  void getAtANodeThatIsNoOwner_asksTheFirstForTheRow() {
    CoordinatorCluster five = new CoordinatorCluster(6, 5, 3, 2, 2);
    five.awaitReply(five.set(4, "k", "v"));
    five.settle();
    five.sent.clear();
    assertEquals(List.of("v"), five.read(5, "k"));
    assertEquals(
        1,
        five.sentCount(s -> s.is(ReadRow.class, "n1") && !((ReadRow) s.message()).versionsOnly()));
    assertEquals(
        1,
        five.sentCount(s -> s.is(ReadRow.class, "n2") && ((ReadRow) s.message()).versionsOnly()));
  }

  @Test
  void get_asksTheNextReplicaWhenOneIsSilent() {
    cluster.awaitReply(cluster.set(1, "k", "v"));
    cluster.settle();
    cluster.lost = s -> s.is(ReadRow.class, "n1");
    long before = cluster.time.monotonicNanos();
    assertEquals(List.of("v"), cluster.read(2, "k"));
    long tookMillis = (cluster.time.monotonicNanos() - before) / 1_000_000;
    assertTrue(tookMillis >= 150 && tookMillis < 200, tookMillis + " ms");
  }

  @Test
  void readThatIsSlowerThanMost_asksOneMoreReplica() {
    cluster.makeCurrent();
    cluster.awaitReply(cluster.set(1, "k", "v"));
    cluster.settle();
    cluster.await(cluster.get(2, "k", 3));
    for (int i = 0; i < 2 * HedgeDelay.SAMPLES; i++) {
      cluster.read(2, "k");
    }
    long hedgedBefore = cluster.node(2).counter(CoordinatorMetrics.HEDGED_READS);
    cluster.lost = s -> s.is(CheckRow.class, "n1");
    long before = cluster.time.monotonicNanos();
    assertEquals(List.of("v"), cluster.read(2, "k"));
    long tookMillis = (cluster.time.monotonicNanos() - before) / 1_000_000;
    assertTrue(tookMillis < 10, tookMillis + " ms");
    assertEquals(hedgedBefore + 1, cluster.node(2).counter(CoordinatorMetrics.HEDGED_READS));
  }

  @Test
  void slowReadWithNobodyElseToAsk_waits() {
    cluster.awaitReply(cluster.set(1, "k", "v"));
    cluster.settle();
    cluster.await(cluster.get(2, "k", 3));
    for (int i = 0; i < 2 * HedgeDelay.SAMPLES; i++) {
      cluster.await(cluster.get(2, "k", 3));
    }
    long hedgedBefore = cluster.node(2).counter(CoordinatorMetrics.HEDGED_READS);
    cluster.maxDelayMicros = 50_000;
    cluster.sent.clear();
    assertEquals(List.of("v"), cluster.values(cluster.await(cluster.get(2, "k", 3))));
    assertEquals(2, cluster.sentCount(s -> s.is(ReadRow.class)));
    assertEquals(hedgedBefore, cluster.node(2).counter(CoordinatorMetrics.HEDGED_READS));
  }

  @Test
  void silentOwner_isAwaitedForOneReplicaTimeout_whateverTheHedgeDelay() {
    cluster.awaitReply(cluster.set(1, "k", "v"));
    cluster.settle();
    cluster.maxDelayMicros = 20_000;
    for (int i = 0; i < 2 * HedgeDelay.SAMPLES; i++) {
      cluster.read(2, "k");
    }
    cluster.lost = s -> s.is(ReadRow.class, "n1");
    long before = cluster.time.monotonicNanos();
    assertEquals(List.of("v"), cluster.read(2, "k"));
    assertEquals(150, (cluster.time.monotonicNanos() - before) / 1e6, 10);
  }

  @Test
  void get_asksTheNextReplicaAtOnceWhenOneDisconnects() {
    cluster.awaitReply(cluster.set(1, "k", "v"));
    cluster.settle();
    cluster.onFirst(s -> s.is(ReadRow.class, "n1"), s -> cluster.kill(1, 5));
    long before = cluster.time.monotonicNanos();
    assertEquals(List.of("v"), cluster.read(2, "k"));
    assertTrue(cluster.time.monotonicNanos() - before < 20_000_000);
  }

  @Test
  void staleReader_fetchesTheValueItLacks() {
    cluster.kill(3, 0);
    cluster.settle();
    cluster.awaitReply(cluster.set(1, "k", "v"));
    cluster.restart(3);
    cluster.settle();
    assertEquals(List.of("v"), cluster.read(3, "k"));
  }

  @Test
  void failedFetch_goesToAnotherReplica() {
    cluster.kill(3, 0);
    cluster.settle();
    cluster.awaitReply(cluster.set(1, "k", "v"));
    cluster.restart(3);
    cluster.settle();
    cluster.lost = s -> s.is(ReadRow.class, "n1") && !((ReadRow) s.message()).versionsOnly();
    assertEquals(List.of("v"), cluster.read(3, "k"));
    assertTrue(cluster.sentCount(s -> s.is(ReadRow.class, "n2")) >= 1);
  }

  /** Else what it covers would pass for overwritten, and the value for gone. */
  @Test
  void answerOfBefore_isNotTakenForTheFetchedRow() {
    cluster.kill(3, 0);
    cluster.awaitReply(cluster.set(1, "k", "old"));
    cluster.settle();
    List<Sent> held = new ArrayList<>();
    cluster.lost =
        s -> {
          boolean first = held.isEmpty() && s.is(RowRead.class, "n2");
          if (first) {
            held.add(s);
          }
          return first || s.is(Merge.class, "n2");
        };
    Later<Result<Reading>> read = cluster.get(2, "k");
    cluster.time.advanceMillis(100);
    cluster.set(1, "k", "new");
    cluster.onFirst(
        s -> s.message() instanceof ReadRow r && !r.versionsOnly(),
        s -> cluster.time.after(0, () -> cluster.deliverNow(held.get(0))));
    assertEquals(List.of("new"), cluster.values(cluster.await(read)));
    assertEquals(1, held.size());
  }

  @Test
  void readRepair_mergesOnlyIntoStaleReplicas() {
    cluster.kill(3, 0);
    cluster.settle();
    cluster.awaitReply(cluster.set(1, "k", "v"));
    cluster.settle();
    cluster.restart(3);
    cluster.settle();
    cluster.sent.clear();
    assertEquals(List.of("v"), cluster.values(cluster.await(cluster.get(1, "k", 3))));
    cluster.settle();
    assertEquals(List.of("v"), cluster.held(3, "k"));
    assertEquals(1, cluster.sentCount(s -> s.is(Merge.class)));
    assertEquals(1, cluster.node(1).counter(CoordinatorMetrics.READ_REPAIRS));
    cluster.sent.clear();
    cluster.await(cluster.get(1, "k", 3));
    cluster.settle();
    assertEquals(0, cluster.sentCount(s -> s.is(Merge.class)));
  }

  @Test
  void readRepair_mendsTheReadersOwnReplica() {
    cluster.kill(3, 0);
    cluster.settle();
    cluster.awaitReply(cluster.set(1, "k", "v"));
    cluster.settle();
    cluster.restart(3);
    cluster.settle();
    assertEquals(List.of("v"), cluster.read(3, "k"));
    cluster.settle();
    assertEquals(List.of("v"), cluster.held(3, "k"));
  }

  @Test
  void readRepair_leavesYoungVersionsToTheirWrites() {
    cluster.lost = s -> s.is(Merge.class, "n3");
    cluster.awaitReply(cluster.set(1, "k", "v"));
    cluster.sent.clear();
    cluster.await(cluster.get(1, "k", 3));
    assertEquals(0, cluster.node(1).counter(CoordinatorMetrics.READ_REPAIRS));
  }

  @Test
  void tombstone_isNotPushedToAReplicaWithoutTheRow() {
    cluster.kill(3, 0);
    cluster.settle();
    cluster.awaitReply(cluster.set(1, "k", "v"));
    cluster.awaitReply(cluster.write(1, "k", Kind.PLAIN, "DEL"));
    cluster.settle();
    cluster.restart(3);
    cluster.settle();
    assertEquals(List.of(), cluster.values(cluster.await(cluster.get(1, "k", 3))));
    cluster.settle();
    assertTrue(cluster.row(3, "k").isAbsent());
  }

  @Test
  void tooFewReplicas_isSaidAtTheDeadline() {
    cluster.kill(1, 0);
    cluster.kill(2, 0);
    cluster.settle();
    long before = cluster.time.monotonicNanos();
    Result<Reading> result = cluster.await(cluster.get(3, "k"));
    assertEquals(new Failure.NoQuorum(1, 2, 1_000, false), result.failure());
    assertEquals(1_000, (cluster.time.monotonicNanos() - before) / 1_000_000);
    assertFalse(cluster.await(cluster.get(3, "k", 1)).value().exists());
  }

  @Test
  void replicaThatComesBackInTime_isAsked() {
    cluster.awaitReply(cluster.set(1, "k", "v"));
    cluster.settle();
    cluster.kill(1, 0);
    cluster.kill(2, 0);
    cluster.settle();
    Later<Result<Reading>> get = cluster.get(3, "k");
    cluster.time.advanceMillis(500);
    assertFalse(get.isDone());
    cluster.restart(2);
    assertEquals(List.of("v"), cluster.values(cluster.await(get)));
  }

  @Test
  void lostMessages_areAskedAgain() {
    cluster.awaitReply(cluster.set(1, "k", "v"));
    cluster.settle();
    boolean[] lose = {true};
    cluster.lost = s -> lose[0] && (s.is(ReadRow.class) || s.is(RowRead.class));
    Later<Result<Reading>> get = cluster.get(3, "k");
    cluster.time.advanceMillis(500);
    assertFalse(get.isDone());
    lose[0] = false;
    assertEquals(List.of("v"), cluster.values(cluster.await(get)));
  }

  @Test
  void replicasThatAreNotCurrent_doNotCountWhileEnoughCurrentOnesAreThere() {
    cluster.node(1).freshness.current = true;
    cluster.node(2).freshness.current = true;
    cluster.await(cluster.get(3, "k", 3));
    cluster.sent.clear();
    cluster.read(3, "k");
    assertEquals(1, cluster.sentCount(s -> s.is(ReadRow.class, "n1")));
    assertEquals(1, cluster.sentCount(s -> s.is(ReadRow.class, "n2")));
  }

  @Test
  void laterEpoch_isLearnedAndTheReadStartsAnew() {
    cluster.awaitReply(cluster.set(1, "k", "v"));
    cluster.settle();
    var moved = FakeRing.table(2, List.of(cluster.names.get(1), cluster.names.get(0)));
    cluster.node(1).table = moved;
    cluster.node(2).table = moved;
    assertEquals(List.of("v"), cluster.read(3, "k"));
    assertEquals(2, cluster.node(3).table.entry(0).epoch());
  }

  @Test
  void nodeWithAnOlderTable_isReplacedByAnother() {
    cluster.awaitReply(cluster.set(1, "k", "v"));
    cluster.settle();
    var moved = FakeRing.table(2, cluster.names);
    cluster.node(3).table = moved;
    cluster.node(2).table = moved;
    assertEquals(List.of("v"), cluster.read(3, "k"));
  }

  @Test
  void newestKeyspace_showsOnlyTheLatest() {
    Keyspace newest =
        new Keyspace("", 3, 2, 2, Keyspace.Conflicts.NEWEST, 0, Keyspace.Fsync.EVERYSEC);
    CoordinatorCluster three = new CoordinatorCluster(9, 3, TestSettings.COORDINATOR, newest);
    var none = io.cartwheel.cluster.version.VersionVector.EMPTY;
    three.awaitReply(three.write(1, List.of("k"), Kind.CONTEXT, "SET a", none, 0));
    three.awaitReply(three.write(2, List.of("k"), Kind.CONTEXT, "SET b", none, 0));
    assertEquals(List.of("b"), three.read(3, "k"));
  }

  @Test
  void tooManyReads_areRefused() {
    CoordinatorSettings tight =
        TestSettings.coordinator(
            1_000, 300, 150, 100, 1 << 20, 5_000, 30_000, new CoordinatorSettings.Limits(5, 4, 10));
    CoordinatorCluster small =
        new CoordinatorCluster(3, 3, tight, CoordinatorCluster.keyspace(3, 2, 2));
    List<Later<Result<Reading>>> all = new java.util.ArrayList<>();
    for (int i = 0; i < 6; i++) {
      all.add(small.get(1, "k"));
    }
    Result<Reading> last = small.await(all.get(5));
    assertInstanceOf(Failure.Busy.class, last.failure());
    all.subList(0, 5).forEach(get -> assertFalse(small.await(get).value().exists()));
  }

  @Test
  void valueThatWasDroppedForLackOfMemory_isTakenFromTheOwnDisk_howeverSlow() {
    ByteBudget full = new ByteBudget(1);
    assertTrue(full.take(1 << 20));
    ByteBudget free = ByteBudget.unlimited();
    CoordinatorSettings.Limits limits =
        CoordinatorSettings.Limits.DEFAULTS.with(
            new CoordinatorSettings.Budgets(free, free, free, free, full));
    CoordinatorSettings settings =
        TestSettings.coordinator(1_000, 300, 150, 100, 1 << 20, 5_000, 30_000, limits);
    CoordinatorCluster tight =
        new CoordinatorCluster(3, 3, settings, CoordinatorCluster.keyspace(3, 2, 2));
    String value = "v".repeat(100_000);
    tight.awaitReply(tight.set(1, "k", value));
    tight.settle();
    tight.node(1).rows.coldMillis = 1;
    tight.extraMillis = message -> message instanceof ReadRow ? 20 : 0;
    tight.lost = sent -> sent.message() instanceof ReadRow asked && !asked.versionsOnly();

    Later<Result<Reading>> read = tight.get(1, "k");
    tight.time.advanceMillis(10);
    tight.node(1).rows.coldMillis = 800;

    assertEquals(List.of(value), tight.values(tight.await(read)));
  }
}
