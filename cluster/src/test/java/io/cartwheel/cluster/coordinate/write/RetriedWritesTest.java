package io.cartwheel.cluster.coordinate.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.CoordinatorCluster;
import io.cartwheel.cluster.kit.CoordinatorCluster.Later;
import io.cartwheel.cluster.kit.CoordinatorCluster.Sent;
import io.cartwheel.cluster.kit.CoordinatorNode;
import io.cartwheel.cluster.kit.TestUpdate;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.message.ForwardMessages.Forward;
import io.cartwheel.cluster.message.ForwardMessages.Forwarded;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.VersionVector;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes whose first attempt fails, is lost, or comes late. */
class RetriedWritesTest {
  private final CoordinatorCluster cluster = new CoordinatorCluster(1, 3, 3, 2, 2);

  @Test
  void killedCoordinator_aPlainWriteIsRetriedAtTheNext() {
    cluster.onFirst(s -> s.is(Forward.class, "n1"), s -> cluster.kill(1, 10));
    Later<Result<byte[]>> write = cluster.set(3, "k", "v");
    assertEquals("OK", cluster.awaitReply(write));
    assertTrue(cluster.sentCount(s -> s.message() instanceof Forward f && f.write().retry()) >= 1);
    assertEquals(List.of("v"), cluster.read(2, "k"));
  }

  /** As when the first script on a cold, busy machine has to load the interpreter. */
  @Test
  void writeBehindAnUpdateThatHoldsUpTheLoop_isRetriedByTheNewTime() {
    CoordinatorCluster single = new CoordinatorCluster(1, 1, 1, 1, 1);
    CoordinatorNode node = single.node(1);
    TestUpdate slow =
        new TestUpdate() {
          @Override
          public Decision decide(List<Reading> current, long nowMillis) {
            node.stoodStillMillis = 2_000;
            return TestUpdates.set("v").decide(current, nowMillis);
          }

          @Override
          public byte[] encode() {
            throw new AssertionError("there is no other node");
          }
        };
    node.loop.execute(() ->
        node.coordinator.write(
            WriteRequest.plain(List.of(TestUpdates.key("slow")), slow, 0), result -> {}));
    Later<Result<byte[]>> behind = single.incr(1, "k");

    assertEquals(
        "1", assertTimeoutPreemptively(Duration.ofSeconds(20), () -> single.awaitReply(behind)));
  }

  @Test
  void killedCoordinator_aReadModifyWriteIsNotSentAgain() {
    cluster.onFirst(s -> s.is(Forward.class, "n1"), s -> cluster.kill(1, 10));
    Result<byte[]> result = cluster.await(cluster.incr(3, "k"));
    Failure.NoQuorum failure = assertInstanceOf(Failure.NoQuorum.class, result.failure());
    assertTrue(failure.mayTakeEffect());
    assertEquals(1, cluster.sentCount(s -> s.is(Forward.class)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void coordinatorThatIsBackSoon_isNotTakenForBusy(boolean isRelayed) {
    cluster.lost = s -> s.is(Forward.class, "n1");
    if (isRelayed) {
      cluster.node(3).refused.add(cluster.names.get(0));
    }
    Later<Result<byte[]>> write = cluster.incr(3, "k");
    while (cluster.sentCount(s -> s.is(Forward.class, "n1")) == 0) {
      cluster.time.advanceMillis(1);
    }
    cluster.kill(1, 10);
    cluster.restart(1);
    cluster.node(2).isWhole = true;
    cluster.node(3).isWhole = true;
    Failure.NoQuorum failure =
        assertInstanceOf(Failure.NoQuorum.class, cluster.await(write).failure());
    assertTrue(failure.mayTakeEffect());
    assertTrue(failure.waitedMillis() < 2_000, "one request timeout, not several: " + failure);
  }

  @Test
  void attemptThatDidNotLeave_isProof() {
    cluster.node(3).refused.add(cluster.names.get(0));
    assertEquals("1", cluster.awaitReply(cluster.incr(3, "k")));
    assertEquals(1, cluster.sentCount(s -> s.is(Forward.class, "n2")));
  }

  @Test
  void pausedCoordinator_refusesWhenItWakes() {
    cluster.node(1).isPaused = true;
    cluster.awaitReply(cluster.set(3, "k", "first"));
    cluster.awaitReply(cluster.write(2, List.of("k"), Kind.PLAIN, "SET x", VersionVector.EMPTY, 1));
    cluster.node(1).isPaused = false;
    cluster.settle();
    assertTrue(
        cluster.sentCount(
                s -> s.message() instanceof Forwarded f && f.outcome() == Forwarded.Outcome.LATE)
            >= 1);
    assertEquals(List.of("x"), cluster.read(3, "k"));
  }

  @Test
  void lateAttempt_isRepeatedOnceByTheCoordinatorsClock() {
    long wrong = 5_000L << 16;
    cluster.node(1).hybrid.observe(cluster.node(1).hybrid.now() + wrong);
    assertEquals("1", cluster.awaitReply(cluster.incr(3, "k")));
    assertEquals(2, cluster.sentCount(s -> s.is(Forward.class, "n1")));
  }

  @Test
  void retry_makesThoseItPassedOverNotCurrent() {
    cluster.lost = s -> s.is(Forward.class, "n1");
    cluster.awaitReply(cluster.set(3, "k", "v"));
    cluster.settle();
    // By the coordinator itself, and by the owner after it.
    assertEquals(2, cluster.node(1).freshness.missed.size());
    assertEquals(0, cluster.node(3).freshness.missed.size());
  }

  @Test
  void retry_keepsWhatCameAfterTheFirstAttempt() {
    cluster.loseFirst(s -> s.is(Forward.class, "n1"));
    Later<Result<byte[]>> early = cluster.set(3, "k", "early");
    cluster.time.advanceMillis(50);
    cluster.awaitReply(cluster.set(2, "k", "late"));
    assertEquals("OK", cluster.awaitReply(early));
    cluster.settle();
    assertEquals(List.of("early", "late"), cluster.read(1, "k"));
  }

  @Test
  void retryOnElements_thatTheFirstAttemptsAnswerOvertakes_overwritesNoLaterWrite() {
    Predicate<Sent> isAnswer = s -> !s.replies().isEmpty();
    Predicate<Sent> isRetry = s -> s.message() instanceof Forward f && f.write().retry();
    cluster.lost = isAnswer.or(isRetry);
    Later<Result<byte[]>> first = cluster.write(3, "k", Kind.ELEMENT_OVERWRITE, "SET first");
    assertTrue(cluster.time.runUntil(() -> cluster.sentCount(isRetry) > 0, 1_000));
    cluster.lost = s -> false;

    cluster.deliverNow(cluster.sent.stream().filter(isAnswer).findFirst().orElseThrow());
    assertEquals("OK", cluster.awaitReply(first));
    cluster.awaitReply(cluster.write(3, "k", Kind.ELEMENT_OVERWRITE, "SET second"));
    cluster.deliverAsOfThen(cluster.sent.stream().filter(isRetry).findFirst().orElseThrow());

    cluster.settle();
    assertEquals(List.of("second"), cluster.read(1, "k"));
  }

  /** The retry runs at n2: for a client of n3 it is forwarded, and for one of n2 it is not. */
  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void retryOnElements_thatTheFirstAttemptsAnswerOvertakes_answersTheFirstCount(int entry) {
    Predicate<Sent> isAnswer = s -> !s.replies().isEmpty();
    cluster.lost = isAnswer;
    Later<Result<byte[]>> add = cluster.write(entry, "k", Kind.ELEMENT_OVERWRITE, "SETNX member");
    assertTrue(
        cluster.time.runUntil(() -> cluster.node(entry).counter("coordinator.retries") > 0, 1_000));
    cluster.lost = s -> false;

    cluster.deliverNow(cluster.sent.stream().filter(isAnswer).findFirst().orElseThrow());

    assertEquals("1", cluster.awaitReply(add));
  }

  @Test
  void retriesOnElements_whoseAnswersAllComeLate_answerTheFirstCountAtTheDeadline() {
    CoordinatorCluster five = new CoordinatorCluster(1, 5, 3, 2, 2);
    Predicate<Sent> isAnswer = s -> !s.replies().isEmpty();
    five.lost = isAnswer;
    Later<Result<byte[]>> add = five.write(5, "k", Kind.ELEMENT_OVERWRITE, "SETNX member");
    assertTrue(five.time.runUntil(() -> five.node(5).counter("coordinator.retries") == 3, 1_000));

    five.sent.stream().filter(isAnswer).toList().forEach(five::deliverNow);

    assertEquals("1", five.awaitReply(add));
  }

  @Test
  void retry_ofAWriteThatWasExecutedIsFoundInTheRow() {
    cluster.lost = s -> s.is(Forwarded.class);
    Later<Result<byte[]>> write = cluster.set(3, "k", "v");
    cluster.time.advanceMillis(290);
    cluster.lost = s -> false;
    assertEquals("OK", cluster.awaitReply(write));
    cluster.settle();
    for (int node = 1; node <= 3; node++) {
      assertEquals(1, cluster.row(node, "k").row().siblings().size());
      assertEquals(1, cluster.row(node, "k").row().context().size());
    }
  }

  @Test
  void contextRetry_isExecutedThoughAnotherCameAfterIt() {
    cluster.loseFirst(s -> s.is(Forward.class, "n1"));
    Later<Result<byte[]>> early =
        cluster.write(3, List.of("k"), Kind.CONTEXT, "SET mine", VersionVector.EMPTY, 0);
    cluster.time.advanceMillis(50);
    cluster.awaitReply(cluster.set(2, "k", "late"));
    assertEquals("OK", cluster.awaitReply(early));
    assertEquals(List.of("late", "mine"), cluster.read(1, "k"));
  }

  @Test
  void doubledForward_isExecutedOnce() {
    cluster.doubleRate = 1;
    for (int i = 1; i <= 10; i++) {
      assertEquals(Integer.toString(i), cluster.awaitReply(cluster.incr(3, "k")));
    }
    cluster.settle();
    assertEquals(List.of("10"), cluster.read(2, "k"));
  }
}
