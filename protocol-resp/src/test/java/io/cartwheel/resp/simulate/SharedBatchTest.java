package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.TransactionMessages.Wound;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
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
  private static final String TRANSFER =
      "EVAL \"redis.call('DECR', KEYS[1]) return redis.call('INCR', KEYS[2])\"";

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

    assertBatches(2, 0);
    assertEquals(1, executor.count("transaction.locked-keys-left"));
  }

  @Test
  void lockedKey_waitsAlone_atAMember() {
    assertLockedKeyWaitsAlone(false);

    assertBatches(0, 1);
  }

  private void assertLockedKeyWaitsAlone(boolean isGateway) {
    startExecutor(isGateway);
    SimulatedNode other = startOther();
    InlineClient holder = holdAt(other);

    InlineClient waiter = amongBystanders("INCR held", 4);
    amongBystanders("PING", 2);

    assertFalse(waiter.hasReply());
    other.setPaused(false);
    assertEquals(List.of(":1", ":2"), List.of(holder.reply(), waiter.reply()));
  }

  @Test
  void keyThatIsLeftBehindTwice_sharesNoMore() {
    startExecutor(true);
    SimulatedNode other = startOther();

    for (int collisions = 1; collisions <= 3; collisions++) {
      InlineClient holder = holdAt(other);
      InlineClient waiter = amongBystanders("INCR held", 4);
      other.setPaused(false);
      assertEquals(":" + (2 * collisions - 1), holder.reply());
      assertEquals(":" + 2 * collisions, waiter.reply());
      assertEquals(Math.min(collisions, 2), executor.count("transaction.locked-keys-left"));
      pass(10);
    }
  }

  @Test
  void keyThatIsLeftBehind_keepsTheOrderOfItsCommands() {
    startExecutor(true);
    SimulatedNode other = startOther();
    InlineClient holder = holdAt(other);
    InlineClient first = at(executor).send("INCRBY held 10");
    InlineClient second = at(executor).send(TRANSFER + " 2 free held");
    InlineClient bystander = at(executor).send("INCR k");

    assertEquals(":1", bystander.reply());
    InlineClient third = at(executor).send("INCRBY held 100");
    other.setPaused(false);

    assertEquals(
        List.of(":1", ":11", ":12", ":112"),
        List.of(holder.reply(), first.reply(), second.reply(), third.reply()));
    at(executor).expect("GET free", "$2 -1");
  }

  @Test
  void keyWhoseOwnersDiffer_isLeftBehind() {
    startExecutor(true);
    List<SimulatedNode> owners = ownersOf("stale");
    simulation.network.mute(owners.get(0).address, owners.get(2).address);
    at(owners.get(0)).expect("INCR stale", ":1");

    assertEquals(":2", amongBystanders("INCR stale", 2).reply());

    assertBatches(1, 0);
    assertEquals(1, executor.count("transaction.locked-keys-left"));
  }

  @Test
  void keyThatIsLeftBehind_isNotReadUndeclared() {
    startExecutor(true).expect("RPUSH names held", ":1");
    SimulatedNode other = startOther();
    // So the coordinator grants the lock and sends the key, and only the other owners refuse.
    simulation.network.mute(other.address, ownersOf("held").get(0).address);
    holdAt(other);
    at(executor).send("INCR held");
    InlineClient reader = at(executor).send("SORT names BY nosort GET * STORE copy");

    pass(20);

    assertEquals(1, executor.count("transaction.locked-keys-left"));
    assertFalse(reader.hasReply(), reader::reply);
  }

  @Test
  void olderSharedBatch_woundsNoHolder() {
    startExecutor(true);
    SimulatedNode other = startOther();
    List<Message> wounds = new ArrayList<>();
    simulation.network.setWeather((from, to, message, drawnNanos) -> {
      List<? extends Message> all =
          message instanceof Message.Batch batch ? batch.messages() : List.of(message);
      all.stream().filter(Wound.class::isInstance).forEach(wounds::add);
      long millis = from.equals(executor.address) ? 5 : 1;
      return new VirtualNetwork.Passage(List.of(millis * CostMeter.DELAY_NANOS), false);
    });
    at(executor).send("INCR held");
    InlineClient bystander = at(executor).send("INCR k");
    pass(1);
    holdAt(other);

    assertEquals(":1", bystander.reply());

    assertEquals(1, executor.count("transaction.locked-keys-left"));
    assertEquals(List.of(), wounds);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void transactionsOnAFewKeys_commitTogether_evenIfOneFails(boolean isGateway) {
    startExecutor(isGateway).expect("SET text abc", "+OK");

    assertEquals(":1", amongBystanders(TRANSFER + " 2 a b", 2).reply());
    assertTrue(amongBystanders(TRANSFER + " 2 a text", 2).reply().startsWith("-ERR value is not"));
    assertEquals("+OK", amongBystanders("MSET c 1 d 2 e 3 f 4", 2).reply());

    assertBatches(3, 0);
    assertEquals(3, executor.count("transaction.shared-on-several-keys"));
    at(executor).expect("MGET a b f", "*3 $2 -2 $1 1 $1 4");
    assertEquals("+OK", amongBystanders("MSET c 1 d 2 e 3 f 4 g 5", 2).reply());
    assertEquals(4, executor.count("transaction.shared-on-several-keys"));
    String seventeen =
        IntStream.range(0, 17).mapToObj(i -> " many" + i + " 1").collect(Collectors.joining());
    at(executor).send("INCR beside");
    at(executor).expect("MSET" + seventeen, "+OK");
    assertEquals(4, executor.count("transaction.shared-on-several-keys"));
  }

  @Test
  void failedWatch_changesNothing_andAWriteInvalidatesCaches() {
    InlineClient watcher = startExecutor(true).expect("WATCH a", "+OK");
    InlineClient cache =
        at(member(1))
            .expect("HELLO 3", "%")
            .expect("CLIENT TRACKING ON", "+OK")
            .expect("GET b", "_");
    assertEquals(":1", amongBystanders(TRANSFER + " 2 a b", 2).reply());
    assertTrue(cache.reply().endsWith("invalidate *1 $1 b"));
    watcher.expect("MULTI", "+OK").expect("INCR b", "+QUEUED");

    assertEquals("*-1", amongBystanders(() -> watcher.send("EXEC"), 2).reply());

    assertEquals(2, executor.count("transaction.shared-on-several-keys"));
    watcher.expect("GET b", "$1 1");
  }

  @Test
  void longScript_runsOnce_andThenStaysApart() {
    assertLeavesTheShortPath("for i = 1, 300000 do end");
  }

  @Test
  void scriptWithAnUndeclaredKey_runsOnce_andThenStaysApart() {
    assertLeavesTheShortPath("redis.call('INCR', 'undeclared')");
  }

  @Test
  void scriptThatCountsReceivers_runsOnce_andThenStaysApart() {
    assertLeavesTheShortPath("local receivers = redis.call('PUBLISH', 'c', 1)");
  }

  private void assertLeavesTheShortPath(String excess) {
    startExecutor(true);
    String script = "EVAL \"local n = redis.call('INCR', KEYS[1]) " + excess + " return n\" 2 a b";

    assertEquals(":1", amongBystanders(script, 2).reply());
    assertEquals(":2", amongBystanders(script, 2).reply());

    assertBatches(2, 0);
    assertEquals(1, executor.count("transaction.shared-on-several-keys"));
  }

  @Test
  void scriptThatMovesSmallSetsAcrossSlots_waitsForTheDisksAlone() {
    assertMovesSets(3);
  }

  @Test
  void scriptThatMovesLargeSetsAcrossSlots_fetchesThemAlone() {
    assertMovesSets(3_000);
  }

  private void assertMovesSets(int size) {
    InlineClient client =
        startExecutor(true)
            .expect(
                "EVAL \"for i = 1, %d do redis.call('SADD', KEYS[1], i) end\" 1 a".formatted(size),
                "$-1");
    String script =
        "EVAL \"redis.call('COPY', KEYS[1], KEYS[2]) redis.call('SMOVE', KEYS[2], KEYS[3], 1)"
            + " redis.call('SDIFFSTORE', KEYS[4], KEYS[1], KEYS[3])"
            + " redis.call('RENAME', KEYS[4], KEYS[1]) return redis.call('SCARD', KEYS[1])\""
            + " 4 a b c d";

    assertEquals(":" + (size - 1), amongBystanders(script, 3).reply());

    client.expect("SCARD b", ":" + (size - 1)).expect("SCARD c", ":1").expect("EXISTS d", ":0");
  }

  private SimulatedNode startOther() {
    SimulatedNode other = startGateway();
    pass(1_000);
    return other;
  }

  /** Locks the key {@code held}, until the node is resumed. */
  private InlineClient holdAt(SimulatedNode other) {
    InlineClient holder = at(other).send("INCR held");
    pass(1);
    other.setPaused(true);
    return holder;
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
    return amongBystanders(() -> at(executor).send(command), maxRoundTrips);
  }

  private InlineClient amongBystanders(Supplier<InlineClient> sender, int maxRoundTrips) {
    pass(10);
    InlineClient client = sender.get();
    List<InlineClient> others =
        IntStream.range(0, BYSTANDERS).mapToObj(i -> at(executor).send("INCR k" + i)).toList();

    String count = ":" + ++visits;
    long roundTrips =
        roundTripsOf(() -> others.forEach(other -> assertEquals(count, other.reply())));
    assertTrue(roundTrips <= maxRoundTrips, roundTrips + " round trips at visit " + visits);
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
