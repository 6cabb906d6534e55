package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.ring.Consistency;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A node is paused with writes under way. Some of their clients give up, and write newer values at
 * another node. The others wait.
 */
@Tag("simulation")
@Tag("slow")
class AbandonedWritesTest extends GatewayFixture {
  private static final String NOT_RUN = "-ERR the command was not run";

  /** Each takes another path to the cluster, and leaves "old" in the key K. */
  private static final List<String> WRITES =
      List.of(
          "SET K old",
          "SET K old\r\nSET K old",
          "MSET K old other-K old",
          "MULTI\r\nSET K old\r\nSET other-K old\r\nEXEC",
          "EVAL \"return redis.call('SET', KEYS[1], 'old')\" 1 K",
          "EVAL \"return redis.call('SET', 'K', 'old')\" 0");

  @Test
  void gatewayThatHasLostItsLease_repeatsOnlyTheAwaitedWrites() {
    pauseDuringWrites(Consistency.TRANSACTIONAL, true, 7_000);
  }

  @ParameterizedTest
  @CsvSource({
    "TRANSACTIONAL, true, 1500",
    "LINEARIZABLE, true, 7000",
    "TRANSACTIONAL, false, 700",
    "TRANSACTIONAL, false, 7000",
    "LINEARIZABLE, false, 7000"
  })
  void wakingExecutor_repeatsOnlyTheAwaitedWrites(
      Consistency level, boolean isGateway, int pauseMillis) {
    pauseDuringWrites(level, isGateway, pauseMillis);
  }

  /** The outage ends within the lease, so the gateway never stops serving. */
  @ParameterizedTest
  @CsvSource({"TRANSACTIONAL, false", "LINEARIZABLE, false", "TRANSACTIONAL, true"})
  void gatewayThatWasCutOff_dropsOnlyTheWritesThatTimedOut(Consistency level, boolean keepsMember) {
    start(3, level);
    SimulatedNode gateway = startGateway();
    InlineClient closed = at(gateway).expect("SET closed first", "+OK");
    InlineClient reset = at(gateway).expect("PING", "+PONG");
    InlineClient patient = at(gateway).expect("PING", "+PONG");
    InlineClient sender = at(gateway).expect("PING", "+PONG");
    List<SimulatedNode> zone = keepsMember ? List.of(gateway, member(2)) : List.of(gateway);
    cutOff(zone);
    pass(1_400);
    closed.send("SET closed old");
    reset.send("SET reset old");
    patient.send("SET awaited old");
    pass(600);
    closed.endOutput();
    reset.reset();
    sender.send("SET sent old").endOutput();
    at(member(0)).expect("MSET closed new reset new", "+OK");
    pass(200);

    simulation.network.heal();
    pass(5_000);

    assertEquals(
        "*4 $3 new $3 new $3 old $3 old",
        at(member(0)).send("MGET closed reset awaited sent").reply());
    assertTrue(closed.reply().startsWith(NOT_RUN));
  }

  /** The attempt needs only its answers, which the node reads before the client's close. */
  @Test
  void attemptThatCouldCommitAtOnce_waitsUntilTheSocketsAreRead() {
    SimulatedNode gateway = startSteadyWithGateway(3);
    at(member(0)).expect("SET key first", "+OK");
    InlineClient impatient = at(gateway).expect("PING", "+PONG").send("SET key old");
    List<Runnable> resumption = new ArrayList<>();
    simulation.time.after(CostMeter.DELAY_NANOS, () -> resumption.add(gateway.pause()));
    pass(700);

    resumption.get(0).run();
    pass(20);
    impatient.endOutput();

    assertTrue(impatient.reply().startsWith(NOT_RUN));
    assertEquals("$5 first", at(member(0)).send("GET key").reply());
  }

  /** The first attempts arrive too late, so the next would be new writes. */
  @Test
  void eventualWrites_areNotSentAgain_andThoseThatShareARequestAreServed() {
    start(3, Consistency.EVENTUAL);
    SimulatedNode gateway = startGateway();
    InlineClient setter = at(gateway).expect("PING", "+PONG");
    InlineClient impatient = at(gateway).expect("PING", "+PONG");
    InlineClient patient = at(gateway).expect("PING", "+PONG");
    simulation.network.setWeather((from, to, message, drawnNanos) ->
        new VirtualNetwork.Passage(
            List.of(FaultSchedule.isOfStep(message, "Forward") ? 1_200_000_000L : drawnNanos),
            true));
    setter.send("SET key old");
    patient.send("RPUSH list awaited");
    impatient.send("RPUSH list abandoned");
    Runnable resume = pauseSoon(gateway);
    setter.endOutput();
    impatient.endOutput();
    at(member(0)).expect("SET key new", "+OK");
    pass(1_500);

    resume.run();

    assertEquals(":1", patient.reply());
    assertTrue(impatient.reply().startsWith(NOT_RUN));
    assertTrue(setter.reply().startsWith(NOT_RUN));
    assertEquals("$3 new", at(member(0)).send("GET key").reply());
  }

  @Test
  void eventualWriteInDoubt_isRetriedWithItsOldTime() {
    start(3, Consistency.EVENTUAL);
    SimulatedNode gateway = startGateway();
    InlineClient setter = at(gateway).expect("PING", "+PONG");
    loseFrom(gateway, "Forward");
    setter.send("SET key old");
    Runnable resume = pauseSoon(gateway);
    setter.endOutput();
    pass(500);
    at(member(0)).expect("SET key new", "+OK");
    pass(500);

    resume.run();
    pass(3_000);

    assertEquals("$3 new", at(member(0)).send("GET key").reply());
  }

  @Test
  void recordThatNoWitnessHas_isNotRunAgain_butACommittedOneIsDelivered() {
    start(3, Consistency.TRANSACTIONAL);
    SimulatedNode gateway = startGateway();
    InlineClient committed = at(gateway).expect("PING", "+PONG");
    InlineClient fenced = at(gateway).expect("PING", "+PONG");
    loseFrom(gateway, "StoreRecord");
    fenced.send("SET fenced old");
    pass(10);
    simulation.network.setWeather((from, to, message, drawnNanos) -> {
      boolean isRecord = FaultSchedule.isOfStep(message, "StoreRecord");
      return new VirtualNetwork.Passage(List.of(isRecord ? 50_000_000L : drawnNanos), isRecord);
    });
    committed.send("SET committed old");
    Runnable resume = pauseSoon(gateway);
    committed.endOutput();
    fenced.endOutput();
    at(member(0)).expect("SET fenced new", "+OK");
    pass(1_000);

    resume.run();
    pass(5_000);

    assertEquals("*2 $3 old $3 new", at(member(0)).send("MGET committed fenced").reply());
    assertFalse(committed.reply().startsWith(NOT_RUN));
  }

  private void pauseDuringWrites(Consistency level, boolean isGateway, int pauseMillis) {
    start(3, level);
    SimulatedNode executor = isGateway ? startGateway() : member(1);
    // A key that is locked elsewhere keeps the writes waiting, with no lock of their own.
    List<String> keys = new ArrayList<>();
    Stream.of("closed", "reset", "awaited")
        .forEach(kind -> WRITES.forEach(write -> keys.add(kind + WRITES.indexOf(write))));
    List<InlineClient> clients =
        keys.stream().map(key -> at(executor).expect("PING", "+PONG")).toList();
    InlineClient holder = holdLocks(keys);
    for (int i = 0; i < keys.size(); i++) {
      clients.get(i).send(WRITES.get(i % WRITES.size()).replaceAll("K\\b", keys.get(i)));
    }
    pass(10);
    Runnable resume = executor.pause();
    simulation.network.setWeather(VirtualNetwork.Weather.FAIR);
    clients.subList(0, WRITES.size()).forEach(InlineClient::endOutput);
    clients.subList(WRITES.size(), 2 * WRITES.size()).forEach(InlineClient::reset);
    assertEquals("+OK", holder.reply());
    pass(pauseMillis);

    resume.run();
    pass(5_000);

    for (int i = 0; i < keys.size(); i++) {
      String key = keys.get(i);
      boolean isAwaited = key.startsWith("awaited");
      assertEquals(isAwaited ? "$3 old" : "$3 new", at(member(0)).send("GET " + key).reply(), key);
      if (!key.startsWith("reset")) {
        String replies = clients.get(i).reply();
        assertEquals(isAwaited, !replies.contains(NOT_RUN), key + ": " + replies);
        assertEquals(isAwaited, replies.endsWith("+OK"), key + ": " + replies);
      }
    }
  }

  /** Sets the keys to "new", but holds their locks for 100 ms. */
  private InlineClient holdLocks(List<String> keys) {
    simulation.network.setWeather((from, to, message, drawnNanos) -> {
      boolean isRecord = FaultSchedule.isOfStep(message, "StoreRecord");
      return new VirtualNetwork.Passage(List.of(isRecord ? 100_000_000L : drawnNanos), isRecord);
    });
    InlineClient holder = at(member(0)).send("MSET " + String.join(" new ", keys) + " new");
    pass(20);
    return holder;
  }

  private void cutOff(List<SimulatedNode> zone) {
    for (SimulatedNode inside : zone) {
      for (SimulatedNode outside : simulation.nodes) {
        if (!zone.contains(outside)) {
          simulation.network.mute(inside.address, outside.address);
          simulation.network.mute(outside.address, inside.address);
        }
      }
    }
  }

  private Runnable pauseSoon(SimulatedNode node) {
    pass(10);
    simulation.network.setWeather(VirtualNetwork.Weather.FAIR);
    return node.pause();
  }

  private void loseFrom(SimulatedNode node, String step) {
    simulation.network.setWeather((from, to, message, drawnNanos) -> {
      boolean isLost = from.equals(node.address) && FaultSchedule.isOfStep(message, step);
      return new VirtualNetwork.Passage(isLost ? List.of() : List.of(drawnNanos), false);
    });
  }
}
