package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.TransactionMessages.StoreRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Keys of different owners share a batch while the members are busy, and none suffers for it. */
@NullMarked
@Tag("slow")
class SpanningBatchTest extends GatewayFixture {
  private static final int MEMBERS = 9;
  private static final long BUSY_MILLIS = 3;

  /** Fewer than the concurrency limit of a new gateway. */
  private static final List<String> KEYS = IntStream.range(0, 14).mapToObj(i -> "k" + i).toList();

  private SimulatedNode gateway;

  @Test
  void idleMembers_answerInTwoRoundTrips() {
    gateway = startSteadyWithGateway(MEMBERS);

    assertEquals(2, roundTripsOf(() -> assertAll(":1", increment(KEYS))));
  }

  @Test
  void busyMembers_getOneCommitRecord() {
    startBusy();
    long before = gateway.samples("transaction.batch-size");

    assertAll(":1", increment(KEYS));

    assertEquals(before + 1, gateway.samples("transaction.batch-size"));
  }

  @Test
  void pausedMember_holdsUpOnlyItsOwnKeys() {
    startBusy();
    List<String> own = KEYS.stream().filter(key -> ownersOf(key).contains(member(0))).toList();
    member(0).setPaused(true);

    List<InlineClient> waiting = increment(own);
    List<InlineClient> others = increment(KEYS.stream().filter(key -> !own.contains(key)).toList());

    assertTrue(millisOf(() -> assertAll(":1", others)) <= 12 * BUSY_MILLIS);
    assertEquals(own.size(), gateway.count("transaction.late-keys-left"));
    assertFalse(waiting.stream().anyMatch(InlineClient::hasReply));
    member(0).setPaused(false);
    assertAll(":1", waiting);
    assertAll(":2", increment(KEYS));
  }

  @Test
  void twoOwnersThatPauseAfterLocking_holdUpOnlyTheirOwnKeys() {
    startBusy();
    List<SimulatedNode> witnesses = ownersOf(KEYS.get(0));
    List<SimulatedNode> paused =
        KEYS.stream()
            .map(key -> ownersOf(key).subList(0, 2))
            .filter(pair -> Collections.disjoint(pair, witnesses))
            .findFirst()
            .orElseThrow();
    List<String> own = KEYS.stream().filter(key -> ownersOf(key).containsAll(paused)).toList();
    List<InlineClient> others = increment(KEYS.stream().filter(key -> !own.contains(key)).toList());
    List<InlineClient> waiting = increment(own);

    pass(BUSY_MILLIS + 1);
    paused.forEach(node -> node.setPaused(true));

    assertTrue(millisOf(() -> assertAll(":1", others)) <= 200);
    assertFalse(waiting.stream().anyMatch(InlineClient::hasReply));
    paused.forEach(node -> node.setPaused(false));
    assertAll(":1", waiting);
    assertAll(":2", increment(KEYS));
  }

  @Test
  void pausedWitnesses_holdUpOnlyTheirOwnKeys() {
    startBusy();
    List<SimulatedNode> paused = ownersOf(KEYS.get(0)).subList(0, 2);
    List<String> free =
        KEYS.stream().filter(key -> Collections.disjoint(ownersOf(key), paused)).toList();
    paused.forEach(node -> node.setPaused(true));

    InlineClient first = at(gateway).send("INCR " + KEYS.get(0));
    List<InlineClient> others = increment(free);

    assertTrue(millisOf(() -> assertAll(":1", others)) <= 14 * BUSY_MILLIS);
    assertEquals(1, gateway.count("transaction.split-batches"));
    paused.forEach(node -> node.setPaused(false));
    assertEquals(":1", first.reply());
  }

  @Test
  void memberThatIsAlwaysLate_stopsDelayingOtherKeys() {
    startBusy();
    setDelays(BUSY_MILLIS, 25);
    List<String> others = KEYS.stream().filter(key -> !ownersOf(key).contains(member(0))).toList();
    List<Long> roundTrips = new ArrayList<>();

    for (int round = 1; round <= 10; round++) {
      String reply = ":" + round;
      List<InlineClient> clients = increment(others);
      List<InlineClient> own =
          increment(KEYS.stream().filter(key -> !others.contains(key)).toList());
      roundTrips.add(roundTripsOf(() -> assertAll(reply, clients)) / BUSY_MILLIS);
      assertAll(reply, own);
      pass(60);
    }

    assertTrue(roundTrips.get(0) > 3 && roundTrips.get(9) == 3, roundTrips::toString);
  }

  @Test
  void recordTooLargeToSpan_leavesOwnerSetsSharing() {
    startBusy();
    String value = "v".repeat(24_000);
    KEYS.stream()
        .map(key -> at(gateway).send("SET " + key + " " + value))
        .toList()
        .forEach(InlineClient::reply);
    assertEquals(1, gateway.count("transaction.split-batches"));
    pass(100);

    assertAll(":1", KEYS.stream().map(key -> at(gateway).send("DEL " + key)).toList());

    assertEquals(0, gateway.count("transaction.spanning-batches"));
    assertTrue(gateway.count("transaction.shared-batches") > 0);
  }

  @Test
  void scriptsOnTwoKeys_spanOwnerSetsAtAnyLoad() {
    gateway = startSteadyWithGateway(MEMBERS);

    assertAll(":1", transfer());

    assertEquals(1, gateway.count("transaction.spanning-batches"));
    // One script's keys have the same owners, so it keeps its two round trips.
    assertEquals(KEYS.size() - 1, gateway.count("transaction.shared-on-several-keys"));
  }

  @Test
  void deletesBesideWritesOfOtherClients_costNoMoreThanWrites() {
    startBusy();
    assertAll(":1", increment(KEYS));
    pass(1_000);
    AtomicInteger records = new AtomicInteger();
    simulation.observe(
        (from, to, message, arrives) -> records.addAndGet(message instanceof StoreRecord ? 1 : 0));

    assertAll(
        ":1",
        KEYS.stream()
            .map(key -> at(gateway).send((key.length() == 2 ? "DEL " : "INCR new") + key))
            .toList());

    assertEquals(2, gateway.count("transaction.spanning-batches"));
    assertEquals(2, records.get(), "copies of the record");
  }

  private List<InlineClient> transfer() {
    String script = "EVAL \"redis.call('DECR', KEYS[1]) return redis.call('INCR', KEYS[2])\" 2 a";
    return KEYS.stream().map(key -> at(gateway).send(script + key + " " + key)).toList();
  }

  private void setDelays(long millis, long millisFromFirstMember) {
    simulation.network.setWeather((from, to, message, drawnNanos) -> {
      long delay = from.equals(member(0).address) ? millisFromFirstMember : millis;
      return new VirtualNetwork.Passage(List.of(delay * CostMeter.DELAY_NANOS), false);
    });
  }

  private void startBusy() {
    gateway = startSteadyWithGateway(MEMBERS);
    InlineClient client = at(gateway).expect("SET other 1", "+OK");
    setDelays(BUSY_MILLIS, BUSY_MILLIS);
    IntStream.range(0, 40).forEach(i -> client.expect("SET other" + i + " 1", "+OK"));
    pass(100);
  }

  private List<InlineClient> increment(List<String> keys) {
    return keys.stream().map(key -> at(gateway).send("INCR " + key)).toList();
  }

  private static void assertAll(String reply, List<InlineClient> clients) {
    clients.forEach(client -> assertEquals(reply, client.reply()));
  }
}
