package io.cartwheel.cluster.shard;

import static io.cartwheel.cluster.shard.CallGroup.Failure.DISCONNECTED;
import static io.cartwheel.cluster.shard.CallGroup.Failure.NOT_SENT;
import static io.cartwheel.cluster.shard.CallGroup.Failure.REFUSED;
import static io.cartwheel.cluster.shard.CallGroup.Failure.TIMED_OUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.environment.Backoff;
import io.cartwheel.cluster.kit.FakeRing;
import io.cartwheel.cluster.kit.OneShard;
import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.message.AdminMessages.Checkpoint;
import io.cartwheel.cluster.message.AdminMessages.CheckpointTold;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.threshold.ClusterThreshold;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.MalformedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What {@link CallGroup}, {@link FanOut} and {@link RepeatedCall} promise under each fault. */
class CallContractTest {
  private static final NodeName B = new NodeName("b");
  private static final NodeName C = new NodeName("c");
  private static final LongFunction<Message> REQUEST = id -> new Checkpoint(id, 0);
  private static final Question<CheckpointTold> QUESTION =
      new Question<>(B, CheckpointTold.class, REQUEST);
  private static final int TIMEOUT_MILLIS = 100;
  private static final String ANSWER = "answer";

  private record Sent(NodeName to, long id, long millis) {}

  private final SimulatedTime time = new SimulatedTime(1);
  private final FakeRing ring = new FakeRing(new NodeName("a"), null, OneShard.KEYSPACES);
  private final Shard shard =
      new Shard(
          new Share(0, 1),
          time.newLoop(),
          new Shard.Node(
              time,
              new HybridClock(time),
              ring,
              (index, to, message) -> send(to, message),
              ClusterThreshold.STANDARD),
          1);
  private final CallGroup group = new CallGroup(shard);
  private final RepeatedCall repeated =
      new RepeatedCall(shard, new Backoff(TIMEOUT_MILLIS, 4 * TIMEOUT_MILLIS), this::hear);
  private final FanOut<CheckpointTold> fanOut =
      FanOut.of(shard, CheckpointTold.class, this::onResult);
  private final List<NodeName> congested = new ArrayList<>();
  private final List<Sent> sent = new ArrayList<>();
  private final List<Object> heard = new ArrayList<>();
  private Runnable insideCallback = () -> {};

  @BeforeEach
  void reachPeers() {
    ring.reachable.addAll(List.of(B, C));
  }

  @AfterEach
  void nothingStaysOpen_andLateOrDoubledRepliesAreDropped() {
    assertEquals(0, shard.calls().size());
    assertTrue(group.isIdle());
    assertFalse(repeated.isOpen());
    int requests = sent.size();
    heard.clear();

    for (int i = 0; i < requests; i++) {
      answer(i);
    }
    onLoop(() -> shard.calls().onDisconnected(B));
    time.advanceMillis(100 * TIMEOUT_MILLIS);

    assertHeard();
    assertEquals(requests, sent.size());
  }

  @Test
  void call_endsWithItsAnswer() {
    onLoop(() -> assertTrue(ask(TIMEOUT_MILLIS)));
    time.advanceMillis(TIMEOUT_MILLIS - 1);
    answer(0);
    assertHeard(ANSWER);
  }

  @ParameterizedTest
  @EnumSource
  void call_endsWithItsFailure(CallGroup.Failure failure) {
    failFirstRequest(failure, () -> ask(TIMEOUT_MILLIS));
    assertHeard(failure);
  }

  @Test
  void callThatIsNotSent_failsBeforeAskReturns() {
    congested.add(B);
    onLoop(() -> hear(ask(TIMEOUT_MILLIS)));
    assertHeard(NOT_SENT, false);
  }

  @Test
  void callWithoutTimeout_waits() {
    onLoop(() -> ask(CallGroup.NO_TIMEOUT));
    time.advanceMillis(86_400_000);
    answer(0);
    assertHeard(ANSWER);
  }

  @ParameterizedTest
  @EnumSource
  void groupClosedInsideCallback_runsNoOtherCallback(CallGroup.Failure failure) {
    insideCallback = group::close;
    failFirstRequest(
        failure,
        () -> {
          ask(TIMEOUT_MILLIS);
          ask(TIMEOUT_MILLIS);
          group.schedule(TIMEOUT_MILLIS + 1, () -> hear("task"));
        });
    assertHeard(failure);
  }

  @Test
  void closedGroup_sendsNothing() {
    onLoop(group::close);
    onLoop(() -> assertFalse(ask(TIMEOUT_MILLIS)));
    assertEquals(List.of(), sent);
    assertHeard();
  }

  @Test
  void fanOut_countsDoubledAnswerOnce() {
    onLoop(() -> askBoth(fanOut));
    answer(0);
    answer(0);
    assertHeard();
    answer(1);
    assertHeard(List.of(B, C), Map.of());
  }

  @ParameterizedTest
  @EnumSource(names = "TIMED_OUT", mode = EnumSource.Mode.EXCLUDE)
  void fanOut_waitsOnlyForNodesThatHaveNotFailed(CallGroup.Failure failure) {
    failFirstRequest(failure, () -> askBoth(fanOut));
    assertHeard();
    answer(sent.size() - 1);
    assertHeard(List.of(C), Map.of(B, failure));
  }

  @Test
  void fanOut_keepsItsAnswersAtTheTimeout() {
    onLoop(() -> askBoth(fanOut));
    answer(1);
    time.advanceMillis(TIMEOUT_MILLIS);
    assertHeard(List.of(C), Map.of(B, TIMED_OUT));
  }

  @Test
  void fanOutThatSendsNothing_endsBeforeAskReturns() {
    congested.add(B);
    ring.reachable.remove(C);
    onLoop(() -> {
      askBoth(fanOut);
      assertHeard(List.of(), Map.of(B, NOT_SENT, C, NOT_SENT));
    });
  }

  @Test
  void fanOut_endsEarlyOnItsCondition() {
    failFirstRequest(
        DISCONNECTED, () -> askBoth(fanOut.until(soFar -> !soFar.failures().isEmpty())));
    assertHeard(List.of(), Map.of(B, DISCONNECTED));
  }

  @Test
  void fanOut_takesMalformedAnswerForRefusal() {
    FanOut<String> decoding =
        new FanOut<>(
            shard,
            reply -> {
              throw new MalformedException("too few bytes");
            },
            this::onResult);
    onLoop(() -> askBoth(decoding));
    answer(0);
    answer(1);
    assertHeard(List.of(), Map.of(B, REFUSED, C, REFUSED));
  }

  @ParameterizedTest
  @EnumSource
  void repeatedCall_outlastsEveryFailure(CallGroup.Failure failure) {
    failFirstRequest(failure, this::askRepeatedly);
    congested.clear();
    sent.clear();
    awaitRequests(1);
    heard.clear();
    answer(0);
    assertHeard(ANSWER);
  }

  @Test
  void repeatedCall_backsOff_andHearsItsFirstAttempt() {
    onLoop(this::askRepeatedly);
    awaitRequests(5);
    answer(0);
    assertEquals(List.of(0L, 100L, 300L, 700L, 1100L), sendingTimes());
    assertHeard(TIMED_OUT, TIMED_OUT, TIMED_OUT, TIMED_OUT, ANSWER);
  }

  @Test
  void repeatedCall_keepsBoundedNumberOfAttemptsOpen() {
    onLoop(this::askRepeatedly);
    awaitRequests(100);
    assertEquals(32, shard.calls().size());
    onLoop(repeated::close);
  }

  @ParameterizedTest
  @EnumSource(names = {"REFUSED", "TIMED_OUT"})
  void repeatedCallClosedInsideCallback_isNotRepeated(CallGroup.Failure failure) {
    insideCallback = repeated::close;
    failFirstRequest(failure, this::askRepeatedly);
    assertHeard(failure);
    assertEquals(1, sent.size());
  }

  @Test
  void replacedQuestion_isNotHeard_butKeepsItsBackoff() {
    insideCallback = this::askRepeatedly;
    onLoop(this::askRepeatedly);
    awaitRequests(3);
    answer(1);
    assertHeard(TIMED_OUT, TIMED_OUT);
    assertEquals(List.of(0L, 100L, 300L), sendingTimes());
    onLoop(repeated::close);
  }

  @Test
  void answerAndRestart_resetTheBackoff() {
    onLoop(this::askRepeatedly);
    answer(0);
    onLoop(this::askRepeatedly);
    awaitRequests(3);
    onLoop(() -> repeated.restartAfter(7));
    awaitRequests(5);
    assertEquals(List.of(0L, 0L, 100L, 107L, 207L), sendingTimes());
    onLoop(repeated::close);
  }

  private void failFirstRequest(CallGroup.Failure failure, Runnable asking) {
    if (failure == NOT_SENT) {
      congested.add(B);
    }
    onLoop(asking);
    switch (failure) {
      case NOT_SENT -> {}
      case REFUSED ->
          onLoop(() -> shard.calls().onReply(B, new Message.Overloaded(sent.get(0).id)));
      case DISCONNECTED -> onLoop(() -> shard.calls().onDisconnected(B));
      case TIMED_OUT -> time.advanceMillis(TIMEOUT_MILLIS);
    }
  }

  private boolean ask(long timeoutMillis) {
    return group.ask(QUESTION, timeoutMillis, told -> hear(ANSWER), this::hear);
  }

  private static void askBoth(FanOut<?> asking) {
    asking.ask(List.of(B, C), node -> REQUEST, TIMEOUT_MILLIS);
  }

  private void askRepeatedly() {
    repeated.ask(QUESTION, told -> hear(ANSWER));
  }

  private boolean send(NodeName to, Message message) {
    return !congested.contains(to)
        && sent.add(new Sent(to, ((Checkpoint) message).id(), time.wallMillis()));
  }

  private void answer(int request) {
    Sent asked = sent.get(request);
    onLoop(() -> shard.calls().onReply(asked.to, new CheckpointTold(asked.id, 0)));
  }

  private void awaitRequests(int count) {
    assertTrue(time.runUntil(() -> sent.size() == count, 60_000));
  }

  private List<Long> sendingTimes() {
    return sent.stream().map(request -> request.millis - sent.get(0).millis).toList();
  }

  private void onResult(FanOut.Result<?> result) {
    hear(List.copyOf(result.answers().keySet()));
    hear(result.failures());
  }

  private void hear(Object outcome) {
    heard.add(outcome);
    insideCallback.run();
  }

  private void assertHeard(Object... outcomes) {
    assertEquals(List.of(outcomes), heard);
  }

  private void onLoop(Runnable task) {
    shard.loop().execute(task);
    time.settle();
  }
}
