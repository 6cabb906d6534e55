package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.simulate.CostMeter.Cost;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** FLUSHALL in whole servers, in virtual time. */
@Tag("slow")
class FlushClusterTest {
  private static final int KEYS = 8_000;

  @TempDir Path directory;
  private Simulation simulation;
  private SimulatedNode first;

  private void start(Consistency level, int keys) {
    simulation = Simulation.startSteady(3, 1, level, directory);
    first = simulation.nodes.get(0);
    List<Call> calls = new ArrayList<>();
    for (int i = 0; i < keys; i++) {
      calls.add(i % 100 == 0 ? new Call("HSET", "key" + i, "f", i) : new Call("SET", "key" + i, i));
    }
    simulation.query(calls);
  }

  @AfterEach
  void close() {
    simulation.nodes.forEach(SimulatedNode::close);
  }

  private Call at(SimulatedNode node, Object... words) {
    return simulation.query(new Connection(simulation, node), List.of(new Call(words)));
  }

  private long size(SimulatedNode node) {
    return at(node, "KEYS", "*").texts().size();
  }

  @Test
  void flush_takesFewMessagesAndRoundTrips() {
    start(Consistency.EVENTUAL, 3 * KEYS);

    Map<Cost, Double> costs = simulation.meter.measure(() -> at(first, "FLUSHALL"));

    assertEquals(0, size(first));
    assertTrue(costs.get(Cost.BATCHES) < 3 * KEYS / 12.0, costs::toString);
    assertTrue(costs.get(Cost.ROUNDS) < 3 * KEYS / 250.0, costs::toString);
  }

  @ParameterizedTest
  @EnumSource(Consistency.class)
  void flush_deletesAllKeys_atEveryLevel(Consistency level) {
    start(level, 1_000);

    assertEquals(List.of("OK"), at(first, "FLUSHALL", "ASYNC").texts());

    assertEquals(0, size(simulation.nodes.get(1)));
    assertEquals(1_000, first.count("flush.keys"));
  }

  /** More clients than a loop lets commands be under way. */
  @ParameterizedTest(name = "in a transaction: {0}")
  @ValueSource(booleans = {false, true})
  void flushesOfClientsThatHaveGone_finish_andKeepNobodyWaiting(boolean isInTransaction) {
    start(Consistency.EVENTUAL, KEYS);
    first.config.maxClients = 2_000;
    List<Connection> clients = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      List<Call> flush = List.of(new Call("FLUSHALL"));
      clients.add(new Connection(simulation, first));
      clients.get(i).send(isInTransaction ? Call.transaction(flush) : flush, () -> {});
    }
    assertTrue(simulation.time.runUntil(() -> first.count("flush.running") == 1_000, 1_000));
    clients.forEach(Connection::reset);

    Call other = new Call("GET", "other");
    new Connection(simulation, first).send(other, () -> {});
    assertTrue(simulation.time.runUntil(other::isAcknowledged, 1_000));
    assertEquals(1_000, first.count("flush.running"));

    simulation.await("end of the flushes", () -> first.count("flush.running") == 0);
    assertEquals(0, size(first));
    assertEquals(KEYS, first.count("flush.keys"));
    assertEquals(0, first.count("flush.partitions-left"));
  }

  @Test
  void flush_endsWithItsNode_andAnotherNodeDeletesTheRest() {
    start(Consistency.EVENTUAL, KEYS);
    Call flush = new Call("FLUSHALL");
    new Connection(simulation, first).send(flush, () -> {});
    assertTrue(simulation.time.runUntil(() -> first.count("flush.keys") > KEYS / 4, 1_000));
    long deleted = first.count("flush.keys");

    first.kill();
    simulation.time.advanceMillis(3_000);

    SimulatedNode second = simulation.nodes.get(1);
    long left = size(second);
    assertTrue(flush.isUnknown());
    assertTrue(left > 0 && left <= KEYS - deleted, left + " keys");
    assertEquals(List.of("OK"), at(second, "FLUSHALL").texts());
    first.start();
    simulation.await("return", first::reachesAll);
    assertEquals(0, size(first));
  }

  @Test
  void keysThatOneNodeWasToldToKeep_surviveAFlushAtARestartedOther() {
    start(Consistency.EVENTUAL, 200);
    assertEquals(
        List.of("OK"),
        at(simulation.nodes.get(1), "RING", "KEYSPACE", "SET", "key10", "FLUSH", "keep").texts());
    first.kill();
    first.start();
    simulation.await("return", first::reachesAll);

    assertEquals(List.of("OK"), at(first, "FLUSHALL").texts());

    assertEquals(11, size(first));
    assertEquals(List.of("100"), at(first, "HGET", "key100", "f").texts());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 100})
  void nodeThatWasDownDuringTheChange_keepsTheKeysFromItsStartOn(int uptimeMillis) {
    start(Consistency.EVENTUAL, 200);
    SimulatedNode second = simulation.nodes.get(1);
    first.kill();
    simulation.time.advanceMillis(3_000);
    assertEquals(
        List.of("OK"), at(second, "RING", "KEYSPACE", "SET", "key", "FLUSH", "keep").texts());
    simulation.time.advanceMillis(3_000);

    first.start();
    assertTrue(simulation.time.runUntil(first::takesClients, 10_000));
    simulation.time.advanceMillis(uptimeMillis);
    Call flush = new Call("FLUSHALL");
    new Connection(simulation, first).send(flush, () -> {});
    simulation.await("a reply", () -> flush.reply != null);

    assertEquals(200, size(second));
  }

  @Test
  void stop_endsTheFlushesOfOtherNodes_andNothingIsDeletedAfterItsReply() {
    start(Consistency.EVENTUAL, KEYS);
    SimulatedNode second = simulation.nodes.get(1);
    simulation.nodes.get(2).kill();
    simulation.time.advanceMillis(3_000);
    List<Call> flushes = List.of(new Call("FLUSHALL"), new Call("FLUSHALL"), new Call("FLUSHDB"));
    flushes.forEach(flush -> flush.orError("ERR the flush was ended"));
    flushes.forEach(flush -> new Connection(simulation, first).send(flush, () -> {}));
    assertTrue(simulation.time.runUntil(() -> first.count("flush.keys") > 0, 1_000));

    Call status = new Call("RING", "FLUSH", "STATUS");
    Call stop = new Call("RING", "FLUSH", "STOP");
    new Connection(simulation, second).send(List.of(status, stop), () -> {});
    assertTrue(simulation.time.runUntil(stop::isAcknowledged, 1_000));

    assertEquals(0, first.count("flush.running") + first.count("flush.partitions-left"));
    assertTrue(
        ((Reply.Verbatim) status.reply).text().contains(" running=all:2,0:1 "),
        status.reply::toString);
    assertEquals(
        List.of(
            "answered=yes stopped=3", "answered=yes stopped=0", "answered=no reason=unreachable"),
        ((Reply.Verbatim) stop.reply).text().lines().map(line -> line.split(" ", 2)[1]).toList());
    long deleted = first.count("flush.keys");
    simulation.time.advanceMillis(3_000);
    assertEquals(deleted, first.count("flush.keys"));
    assertTrue(size(second) > 0);
    flushes.forEach(
        flush -> assertTrue(flush.toString().contains("RING FLUSH STOP"), flush::toString));
    assertEquals(List.of("OK"), at(first, "FLUSHALL").texts());
    assertEquals(0, size(second));
  }
}
