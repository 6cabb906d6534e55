package io.cartwheel.cluster.coordinate.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.coordinate.operation.CoordinatorSettings;
import io.cartwheel.cluster.kit.CoordinatorCluster;
import io.cartwheel.cluster.kit.CoordinatorCluster.Later;
import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.message.ForwardMessages.Forward;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.message.MergeMessages.Merge;
import io.cartwheel.cluster.message.MergeMessages.Merged;
import io.cartwheel.cluster.message.ReadMessages.ReadRow;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.version.Reading;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Writes of a cluster in which nobody is missing, but somebody is slow or full. */
class BusyWritesTest {
  private final CoordinatorCluster cluster = new CoordinatorCluster(1, 3, 3, 2, 2);

  @Test
  void busyRequest_tellsHowLongItHasReallyWaited() {
    cluster.nodes.values().forEach(node -> node.isWhole = true);
    cluster.lost = s -> s.is(Merge.class);
    long before = cluster.time.monotonicNanos();
    CoordinatorCluster.Later<Result<byte[]>> later = cluster.set(1, "k", "v");
    assertTrue(cluster.time.runUntil(later::isDone, 60_000));
    long waitedMillis = (cluster.time.monotonicNanos() - before) / 1_000_000;
    assertEquals(new Failure.NoQuorum(0, 2, waitedMillis, true), later.value.failure());
    assertTrue(waitedMillis > 5_000, waitedMillis + " ms");
  }

  private static CoordinatorCluster withShortQueues() {
    CoordinatorSettings tight =
        TestSettings.coordinator(
            1_000,
            300,
            150,
            100,
            1 << 20,
            5_000,
            30_000,
            new CoordinatorSettings.Limits(1_000, 4, 10));
    return new CoordinatorCluster(3, 3, tight, CoordinatorCluster.keyspace(3, 2, 2));
  }

  @Test
  void writesThatFindNoPlace_waitForOneAndAreCarriedOut() {
    CoordinatorCluster small = withShortQueues();
    List<Later<Result<byte[]>>> all = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      all.add(small.incr(2, "k"));
    }
    all.forEach(small::awaitReply);
    assertEquals(List.of("20"), small.read(1, "k"));
  }

  @Test
  void writesThatNeverFindAPlace_areBusyAndNotExecuted() {
    CoordinatorCluster small = withShortQueues();
    small.lost = s -> s.is(ReadRow.class);
    List<Later<Result<byte[]>>> all = new ArrayList<>();
    // More than can pass through the queue in the time that a healthy cluster is given.
    for (int i = 0; i < 500; i++) {
      all.add(small.incr(2, "k"));
    }
    int busy = 0;
    for (Later<Result<byte[]>> one : all) {
      Failure failure = small.await(one).failure();
      busy += failure instanceof Failure.Busy ? 1 : 0;
      assertTrue(failure instanceof Failure.Busy || failure instanceof Failure.NoQuorum);
    }
    assertTrue(busy > 0);
    small.lost = s -> false;
    small.settle();
    assertEquals(List.of(), small.read(1, "k"));
  }

  @Test
  void writeAtItsOwnCoordinator_doesNothingButWaitForBusyOwners() {
    cluster.nodes.values().forEach(node -> node.isWhole = true);
    cluster.lost = s -> s.is(Merge.class);
    Later<Result<byte[]>> write = cluster.set(1, "k", "v");
    cluster.time.advanceMillis(1_500);
    // The shard looks at the clock every few milliseconds, and more would be too much.
    cluster.time.setRunawayEvents(800);
    cluster.time.advanceMillis(1_000);
    assertFalse(write.isDone());
  }

  @Test
  void silenceWhileNobodyIsMissing_isWaitedFor() {
    cluster.nodes.values().forEach(node -> node.isWhole = true);
    cluster.lost = s -> s.is(Merged.class) || !s.replies().isEmpty();
    Later<Result<byte[]>> write = cluster.incr(3, "k");
    cluster.time.advanceMillis(2_500);
    assertFalse(write.isDone());
    cluster.lost = s -> false;
    assertEquals("1", cluster.awaitReply(write));
    cluster.lost = s -> s.is(ReadRow.class);
    Later<Result<Reading>> read = cluster.get(3, "k");
    cluster.time.advanceMillis(2_500);
    assertFalse(read.isDone());
    cluster.lost = s -> false;
    assertEquals(List.of("1"), cluster.values(cluster.await(read)));
  }

  @Test
  void stalledCoordinator_isPassedOverByPlainAndComputedWrites() {
    cluster.node(1).rows.stalled = true;
    for (int at = 1; at <= 3; at++) {
      assertEquals("OK", cluster.awaitReply(cluster.set(at, "k" + at, "v")));
      assertEquals("1", cluster.awaitReply(cluster.incr(at, "n" + at)));
    }
    cluster.node(1).rows.stalled = false;
    assertEquals("2", cluster.awaitReply(cluster.incr(3, "n1")));
  }

  /** Its own refusals come at once, and must not be answered at once without end. */
  @Test
  void retryAtAStalledNodeThatCannotSend_waitsForItsDeadline() {
    cluster.node(2).rows.stalled = true;
    cluster.lost = s -> s.is(Forward.class, "n1");
    cluster.onFirst(
        s -> s.is(Forward.class, "n1"),
        s -> cluster.unsendable = later -> later.from().value().equals("n2"));
    Result<byte[]> result = cluster.await(cluster.set(2, "k", "v"));
    assertInstanceOf(Failure.NoQuorum.class, result.failure());
  }

  @Test
  void everyOwnerStalled_isBusyAtOnceAndSaysWhy() {
    for (int node = 1; node <= 3; node++) {
      cluster.node(node).rows.stalled = true;
    }
    long before = cluster.time.monotonicNanos();
    Result<byte[]> result = cluster.await(cluster.set(2, "k", "v"));
    Failure.Busy busy = assertInstanceOf(Failure.Busy.class, result.failure());
    assertEquals("the storage engine of n3 stalls", busy.reason());
    assertTrue(cluster.time.monotonicNanos() - before < 20_000_000);
    assertEquals(0, cluster.sentCount(s -> s.is(Merge.class)));

    cluster.node(2).rows.stalled = false;
    cluster.node(3).rows.stalled = false;
    assertEquals("OK", cluster.awaitReply(cluster.set(2, "k", "v")));
  }

  @Test
  void coldRows_areWaitedFor() {
    for (int node = 1; node <= 3; node++) {
      cluster.node(node).rows.coldMillis = 20;
    }
    assertEquals("1", cluster.awaitReply(cluster.incr(2, "k")));
    assertEquals("2", cluster.awaitReply(cluster.incr(3, "k")));
    assertEquals(List.of("2"), cluster.read(1, "k"));
  }

  @Test
  void rewritesOfLargeStrings_waitInLineForLongerThanAnyTimeout() {
    cluster.nodes.values().forEach(node -> node.isWhole = true);
    String value = "v".repeat(4 << 20);
    List<Later<Result<byte[]>>> all = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      cluster.awaitReply(cluster.set(1, "k" + i, value));
    }
    cluster.extraMillis = message -> message instanceof Merge ? 1_500 : 0;

    for (int i = 0; i < 8; i++) {
      all.add(cluster.write(2, "k" + i, Kind.READ_MODIFY_WRITE, "APPEND x"));
    }

    assertTrue(cluster.time.runUntil(() -> all.stream().allMatch(Later::isDone), 60_000));
    all.forEach(cluster::awaitReply);
    assertEquals(value.length() + 1, cluster.read(3, "k7").get(0).length());
  }
}
