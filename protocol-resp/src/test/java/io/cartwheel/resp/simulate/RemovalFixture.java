package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Consistency;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Members whose disks can fail, and a gateway, with little memory for each transaction. */
@NullMarked
@SuppressWarnings("NullAway.Init") // Each test begins with start.
abstract class RemovalFixture extends GatewayFixture {
  static final String TOO_LARGE = "ERR transaction exceeds";

  /** Transactions then hold about 400 elements. */
  static final long SMALL_BYTES = 256 << 10;

  SimulatedNode gateway;

  void start(int members, Consistency level, long transactionBytes) {
    prepareFallible(members, transactionBytes);
    simulation.startSteadyAt(level);
    addGateway();
  }

  /** Transactional keys before the finalization of version 9, whose rows can be in transit. */
  void startSloppy(int members, long transactionBytes) {
    prepareFallible(members, transactionBytes);
    simulation.nodes.forEach(node -> node.build = Simulation.PREVIOUS_BUILD);
    simulation.startSteadyAt(Consistency.TRANSACTIONAL);
    addGateway();
  }

  void prepareFallible(int members, long transactionBytes) {
    prepare(members);
    for (SimulatedNode node : simulation.nodes) {
      node.makeDiskFallible();
      node.nodeLimits = RemovalRun.limitsWith(transactionBytes);
    }
  }

  void addGateway() {
    gateway = newGateway();
    gateway.nodeLimits = member(0).nodeLimits;
    gateway.start();
    awaitLease(gateway);
    pass(1_000);
  }

  List<String> ask(Object... words) {
    return send(List.of(new Call(words)));
  }

  List<String> send(List<Call> calls) {
    Connection connection = new Connection(simulation, gateway);
    connection.send(calls, connection::reset);
    assertTrue(simulation.time.runUntil(() -> !connection.isOpen(), 60_000));
    return Call.last(calls).texts();
  }

  void assertRefused(String error, List<Call> calls) {
    Call.last(calls).orError(error);
    List<String> reply = send(calls);
    assertTrue(!Call.last(calls).isAcknowledged(), calls + " has got " + reply);
  }

  void fillList(String key, int size) {
    fill("RPUSH", key, size, i -> List.of("e" + i));
  }

  void fill(String command, String key, int size, IntFunction<List<Object>> wordsOfElement) {
    for (int from = 0; from < size; from += 50) {
      IntStream numbers = IntStream.range(from, from + 50);
      ask(command, key, numbers.mapToObj(wordsOfElement).flatMap(List::stream).toList());
    }
  }

  void fillStream(String key, int size) {
    for (int from = 1; from <= size; from += 100) {
      List<Call> adds = new ArrayList<>();
      IntStream.range(from, from + 100).forEach(i -> adds.add(new Call("XADD", key, i, "f", "v")));
      send(Call.transaction(adds));
    }
  }
}
