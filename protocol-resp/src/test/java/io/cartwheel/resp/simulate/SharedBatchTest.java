package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Unrelated keys share a batch, at a gateway or a member, and none suffers for another. */
@NullMarked
@Tag("slow")
class SharedBatchTest extends GatewayFixture {
  private static final int BYSTANDERS = 4;

  private SimulatedNode executor;
  private int visits;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void commandsOfOneTurn_commitTogether_evenIfOneFails(boolean isGateway) {
    startExecutor(isGateway).expect("SET text abc", "+OK");

    assertTrue(amongBystanders("INCR text", 2).reply().startsWith("-ERR value is not"));
    assertEquals(
        ":1", amongBystanders("EVAL \"return redis.call('INCR', KEYS[1])\" 1 limit", 2).reply());

    assertBatches(2, 0);
    assertEquals(3, executor.samples("transaction.batch-size"));
  }

  @Test
  void lockedKey_waitsAlone_atAGateway() {
    assertLockedKeyWaitsAlone(true);
  }

  @Test
  void lockedKey_waitsAlone_atAMember() {
    assertLockedKeyWaitsAlone(false);
  }

  private void assertLockedKeyWaitsAlone(boolean isGateway) {
    startExecutor(isGateway);
    SimulatedNode other = startGateway();
    pass(1_000);
    InlineClient holder = at(other).send("INCR held");
    pass(1);
    other.setPaused(true);

    InlineClient waiter = amongBystanders("INCR held", 4);
    amongBystanders("PING", 2);

    assertBatches(0, 1);
    assertFalse(waiter.hasReply());
    other.setPaused(false);
    assertEquals(List.of(":1", ":2"), List.of(holder.reply(), waiter.reply()));
  }

  @Test
  void commandThatFetchesOrPublishes_runsAloneAndOnce_andSharingResumes() {
    startExecutor(true)
        .expect("EVAL \"for i = 1, 3000 do redis.call('HSET', KEYS[1], i, i) end\" 1 big", "$-1");
    InlineClient subscriber = at(member(1)).expect("SUBSCRIBE c", "*3");

    assertEquals(":1501", amongBystanders("HINCRBY big 1500 1", 3).reply());
    assertBatches(0, 1);
    simulation.await(
        "shared batch",
        () -> {
          amongBystanders("PING", 2);
          return executor.count("transaction.shared-batches") > 0;
        });
    amongBystanders("EVAL \"redis.call('PUBLISH', 'c', redis.call('INCR', KEYS[1]))\" 1 n", 3);
    pass(100);

    assertBatches(1, 2);
    assertEquals("*3 $7 message $1 c $1 1", subscriber.reply());
  }

  private InlineClient startExecutor(boolean isGateway) {
    SimulatedNode gateway = startSteadyWithGateway(3);
    executor = isGateway ? gateway : member(0);
    executor.config.maxClients = 2_000;
    return at(executor);
  }

  /**
   * Sends a command in one turn with increments of other keys, which must not take longer than
   * this.
   */
  private InlineClient amongBystanders(String command, int maxRoundTrips) {
    pass(10);
    InlineClient client = at(executor).send(command);
    List<InlineClient> others =
        IntStream.range(0, BYSTANDERS).mapToObj(i -> at(executor).send("INCR k" + i)).toList();

    String count = ":" + ++visits;
    long roundTrips =
        roundTripsOf(() -> others.forEach(other -> assertEquals(count, other.reply())));
    assertTrue(roundTrips <= maxRoundTrips, roundTrips + " round trips beside " + command);
    return client;
  }

  private void assertBatches(long shared, long split) {
    assertEquals(
        List.of(shared, split),
        List.of(
            executor.count("transaction.shared-batches"),
            executor.count("transaction.split-batches")));
  }
}
