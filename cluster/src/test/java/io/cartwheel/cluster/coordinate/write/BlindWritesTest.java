package io.cartwheel.cluster.coordinate.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.CoordinatorCluster;
import io.cartwheel.cluster.kit.CoordinatorCluster.Later;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.message.ForwardMessages.Forwarded;
import io.cartwheel.cluster.message.MergeAll;
import io.cartwheel.cluster.message.MergeMessages.Merge;
import io.cartwheel.cluster.message.MergeMessages.Merged;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.version.Row;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Plain writes at a first owner that is in sync, and the faults that they can meet on their short
 * way.
 */
class BlindWritesTest {
  private final CoordinatorCluster cluster = new CoordinatorCluster(1, 3, 3, 2, 2);

  @BeforeEach
  void beginInSync() {
    cluster.makeCurrent();
  }

  @Test
  void blindWrites_sendOneMessageToEachOtherOwner() {
    for (int i = 0; i < 10; i++) {
      assertEquals("OK", cluster.awaitReply(cluster.set(1, "k", "v" + i)));
    }
    cluster.settle();
    assertEquals(20, cluster.sentCount(s -> s.is(Merge.class)));
    assertAllHold("v9");
  }

  @Test
  void lostMerge_isSentAgain() {
    cluster.loseFirst(s -> s.is(Merge.class, "n3"));
    assertEquals("OK", cluster.awaitReply(cluster.set(1, "k", "v")));
    cluster.settle();
    assertAllHold("v");
  }

  @Test
  void lostAnswers_areAskedForAgain() {
    cluster.loseFirst(s -> s.is(Merged.class) && s.from().value().equals("n2"));
    cluster.loseFirst(s -> s.is(Merged.class) && s.from().value().equals("n3"));
    assertEquals("OK", cluster.awaitReply(cluster.set(1, "k", "v")));
    cluster.settle();
    assertAllHold("v");
  }

  @Test
  void ownerThatGoesMeanwhile_isLeftAHint() {
    cluster.onFirst(s -> s.is(Merge.class, "n3"), sent -> cluster.kill(3, 0));
    assertEquals("OK", cluster.awaitReply(cluster.set(1, "k", "v")));
    cluster.settle();
    assertEquals(List.of("v"), cluster.held(2, "k"));
    assertTrue(cluster.kept.contains("n1 keeps k for n3"), () -> cluster.kept.toString());
  }

  private void loseThird() {
    cluster.kill(3, 0);
    cluster.settle();
    cluster.node(1).freshness.current = true;
    cluster.sent.clear();
  }

  @Test
  void ownerThatIsAway_isLeftHints() {
    loseThird();

    awaitAll(burst(1, 20));

    assertEquals(2, cluster.sent.size(), "for all, one merge at the second owner and its answer");
    for (int i = 0; i < 20; i++) {
      assertEquals(List.of("v" + i), cluster.held(2, "k" + i));
      assertTrue(cluster.kept.contains("n1 keeps k" + i + " for n3"), cluster.kept::toString);
    }
    cluster.settle();
    assertEquals(Map.of(), cluster.inFlight());
  }

  @Test
  void hintForAnOwnerThatIsAway_isNoAcknowledgement() {
    loseThird();
    cluster.lost = s -> s.to().value().equals("n2");

    assertInstanceOf(Failure.NoQuorum.class, cluster.await(cluster.set(1, "k", "v")).failure());
  }

  @Test
  void writeOfAColdRow_doesNotLingerForAnOwnerThatIsAway() {
    loseThird();
    cluster.node(2).rows.coldMillis = 5;

    awaitAll(burst(1, 1));

    assertEquals(
        1,
        cluster.sentCount(s ->
            s.message() instanceof Merge && s.is(Merge.class, "n2") && !s.from().equals(s.to())));
    assertEquals(Map.of(), cluster.inFlight());
  }

  @Test
  void writeThatNeedsTheOwnerThatIsAway_isAnsweredWhenThatIsBack() {
    loseThird();
    cluster.lost = s -> s.to().value().equals("n2");
    long begunNanos = cluster.time.monotonicNanos();
    Later<Result<byte[]>> write = cluster.set(1, "k", "v");
    cluster.time.advanceMillis(20);

    cluster.restart(3);

    assertEquals("OK", cluster.awaitReply(write));
    assertTrue(cluster.time.monotonicNanos() - begunNanos < cluster.settings.replicaTimeoutNanos());
    assertEquals(List.of("v"), cluster.held(3, "k"));
  }

  @Test
  void siblingThatOnlyAnotherOwnerHolds_comesToLight() {
    cluster.awaitReply(cluster.set(1, "other", "unseen"));
    cluster.settle();
    Row unseen = cluster.row(1, "other").row();
    cluster.node(3).rows.plant(TestUpdates.key("k"), unseen);
    Result<byte[]> answer = cluster.await(cluster.set(1, "k", "v"));
    cluster.settle();
    assertEquals(null, answer.failure());
    assertEquals(2, cluster.held(1, "k").size());
    assertTrue(!cluster.node(1).freshness.current, "it has missed a write");
  }

  @Test
  void forwardedWrites_getTheirAnswersWithTheirRows() {
    awaitAll(burst(2, 20));

    assertEquals(0, cluster.sentCount(s -> s.is(Forwarded.class)));
    assertAllHoldBurst(20);
  }

  @Test
  void rowThatMeetsASibling_isStoredAndAcknowledgedAtOnce() {
    cluster.awaitReply(cluster.set(1, "other", "unseen"));
    cluster.settle();
    cluster.node(3).rows.plant(TestUpdates.key("k7"), cluster.row(1, "other").row());
    cluster.lost = s -> s.to().value().equals("n2");
    long begunNanos = cluster.time.monotonicNanos();

    awaitAll(burst(1, 20));

    assertTrue(cluster.time.monotonicNanos() - begunNanos < cluster.settings.replicaTimeoutNanos());
    assertEquals(1, cluster.sentCount(s -> s.is(Merge.class, "n3")), "the first write");
    assertEquals(1, cluster.sentCount(s -> s.is(MergeAll.class, "n3")));
    assertEquals(2, cluster.held(3, "k7").size());
  }

  @Test
  void forwarderWithAColdRow_isAnsweredOnlyWhenTwoHaveIt() {
    cluster.node(2).rows.coldMillis = 20;
    cluster.lost = s -> s.to().value().equals("n3");

    assertEquals("OK", cluster.awaitReply(cluster.set(2, "k", "v")));

    assertEquals(List.of("v"), cluster.held(2, "k"));
  }

  @Test
  void answerThatComesAfterTheRowsWereSentAgain_stillCounts() {
    cluster.extraMillis = message -> message instanceof Merged ? 200 : 0;
    long begunNanos = cluster.time.monotonicNanos();
    cluster.lost =
        s -> s.is(Merge.class) && cluster.time.monotonicNanos() > begunNanos + 100_000_000;

    awaitAll(burst(1, 5));

    cluster.lost = s -> false;
    assertAllHoldBurst(5);
  }

  @Test
  void noRoomToSendTheRows_isTriedAgainForEach() {
    for (int entry = 1; entry <= 2; entry++) {
      long untilNanos = cluster.time.monotonicNanos() + 10_000_000;
      cluster.unsendable = s -> s.is(Merge.class) && cluster.time.monotonicNanos() < untilNanos;
      awaitAll(burst(entry, 4 + entry));
      assertTrue(
          cluster.time.monotonicNanos() - untilNanos < cluster.settings.replicaTimeoutNanos());
    }

    assertAllHoldBurst(6);
  }

  @Test
  void laterWriteOfAKey_doesNotOvertakeRowsThatWaitForTheirReply() {
    cluster.node(1).rows.syncMillis = 20;
    Later<Result<byte[]>> first = cluster.set(2, "k", "first");
    cluster.time.advanceMillis(5);
    awaitAll(List.of(cluster.set(1, "k", "second"), first));
    List<String> toForwarder =
        cluster.sent.stream()
            .filter(s -> s.is(Merge.class, "n2"))
            .map(s -> TestUpdates.text(((Merge) s.message()).row().sibling(0).value()))
            .toList();
    assertEquals(List.of("first", "second"), toForwarder);
  }

  @Test
  void forwarderThatDoesNotStoreTheRow_getsItsReplyByItself() {
    cluster.lost = s -> s.is(Merge.class, "n2");
    assertEquals("1", cluster.awaitReply(cluster.incr(2, "k")));
    assertEquals(1, cluster.sentCount(s -> s.is(Forwarded.class)));
    assertEquals(List.of("1"), cluster.held(3, "k"));
  }

  @Test
  void rowThatWasOvertakenByALaterOneOfThisNode_isNoMissedWrite() {
    cluster.loseFirst(s -> s.is(Merge.class, "n3"));
    cluster.awaitReply(cluster.set(1, "k", "first"));
    cluster.awaitReply(cluster.set(1, "k", "second"));
    cluster.settle();

    assertEquals(1, cluster.sentCount(s -> s.message() instanceof Merged it && it.heldMore()));
    assertTrue(cluster.node(1).freshness.current);
    assertAllHold("second");
  }

  private List<Later<Result<byte[]>>> burst(int entry, int writes) {
    return IntStream.range(0, writes).mapToObj(i -> cluster.set(entry, "k" + i, "v" + i)).toList();
  }

  private void awaitAll(List<Later<Result<byte[]>>> writes) {
    writes.forEach(write -> assertNull(cluster.await(write).failure()));
    cluster.time.advanceMillis(5);
  }

  private void assertAllHoldBurst(int writes) {
    cluster.settle();
    for (int i = 0; i < writes; i++) {
      for (int node = 1; node <= 3; node++) {
        assertEquals(List.of("v" + i), cluster.held(node, "k" + i), "n" + node);
      }
    }
    assertEquals(Map.of(), cluster.inFlight());
  }

  private void assertAllHold(String value) {
    for (int node = 1; node <= 3; node++) {
      assertEquals(List.of(value), cluster.held(node, "k"), "n" + node);
    }
    Map<?, Integer> left = cluster.inFlight();
    assertTrue(left.isEmpty(), () -> "left: " + left);
  }
}
