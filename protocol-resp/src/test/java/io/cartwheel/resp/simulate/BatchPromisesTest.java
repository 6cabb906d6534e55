package io.cartwheel.resp.simulate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Ownership;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a cluster promises a command holds also if that runs in a batch of its connection. */
class BatchPromisesTest {
  private Simulation simulation;

  @BeforeEach
  void start(@TempDir Path directory) {
    simulation = Simulation.startSteady(3, 1, Consistency.EVENTUAL, directory);
  }

  @AfterEach
  void stop() {
    simulation.nodes.forEach(SimulatedNode::close);
  }

  @Test
  void pipelinedPops_passNoBlockedClient() {
    List<Call> blocked = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      blocked.addAll(send(i % 2, 1, any -> new Call("BLPOP", "jobs", 0)));
      simulation.time.advanceMillis(20);
    }
    List<Call> calls = new ArrayList<>();
    calls.add(new Call("RPUSH", "jobs", IntStream.range(0, 15).boxed().toList()));
    IntStream.range(0, 9).forEach(i -> calls.add(new Call("BLPOP", "jobs", 0)));

    awaitAll(send(2, calls.size(), calls::get));

    blocked.addAll(calls.subList(1, calls.size()));
    for (int i = 0; i < blocked.size(); i++) {
      assertEquals(List.of("jobs", "" + i), blocked.get(i).texts());
    }
  }

  @Test
  void scriptsOfOneBatch_getDifferentTimes() {
    String limiter =
        "local t = redis.call('TIME') redis.call('ZADD', KEYS[1], t[1], t[1] .. ':' .. t[2])"
            + " return redis.call('ZCARD', KEYS[1])";

    List<Call> calls = send(0, 32, i -> new Call("EVAL", limiter, 1, "window"));

    awaitAll(calls);
    assertEquals(List.of("32"), Call.last(calls).texts());
  }

  @Test
  void popThatFindsNothing_endsItsBatch_andWaits() {
    simulation.query("RPUSH", "jobs", IntStream.range(0, 12).boxed().toList());
    // The plain pop takes an item that was counted for the others.
    List<Call> pops =
        send(0, 14, i -> i == 3 ? new Call("LPOP", "jobs") : new Call("BLPOP", "jobs", 0));
    simulation.time.advanceMillis(200);
    assertEquals(List.of("jobs", "11"), pops.get(11).texts());
    assertEquals(Call.Outcome.PENDING, pops.get(12).outcome);

    simulation.query("RPUSH", "jobs", "a", "b");

    awaitAll(pops);
    assertEquals(List.of("jobs", "a"), pops.get(12).texts());
    assertEquals(List.of("jobs", "b"), pops.get(13).texts());
  }

  @Test
  void overwritesAndReads_surviveTheirCoordinator() {
    Ownership ownership = simulation.nodes.get(0).process().node().ring().ownership();
    String tag =
        IntStream.iterate(0, i -> i + 1)
            .mapToObj(i -> "{" + i + "}")
            .filter(
                name -> {
                  int partition = ownership.partitionOf(new Key(name.getBytes(UTF_8)));
                  return ownership.of(partition).preferenceList().get(0).value().equals("n1");
                })
            .findFirst()
            .orElseThrow();
    List<Call> calls = new ArrayList<>();
    IntStream.range(0, 12)
        .forEach(
            i -> calls.add(i % 2 == 0 ? new Call("SADD", tag + i, i) : new Call("DEL", tag + i)));
    // If the batch ended in doubt, this would keep the DEL of its key from being retried.
    calls.add(new Call("INCR", tag + 1));
    send(0, calls.size(), calls::get);
    calls.addAll(
        send(2, 12, i -> i % 2 == 0 ? new Call("HSET", tag, i, i) : new Call("HLEN", tag)));
    simulation.time.advanceMillis(1);

    simulation.nodes.get(1).kill();

    awaitAll(calls);
    calls.forEach(call -> assertTrue(call.isAcknowledged(), call::toString));
    assertEquals(List.of("6"), Call.last(calls).texts());
  }

  @Test
  void overwrites_areRetried_whenNoWitnessConfirmsTheirBatch() {
    loseStep("StoreRecord");

    List<Call> calls =
        send(0, 12, i -> i % 2 == 0 ? new Call("SADD", "s" + i, i) : new Call("DEL", "d" + i));

    awaitAll(calls);
    calls.forEach(call -> assertTrue(call.isAcknowledged(), call::toString));
    assertEquals(List.of("10"), simulation.query("SMEMBERS", "s10").texts());
  }

  @Test
  void overwrite_isNotRetried_ifALaterScriptInDoubtMayHaveChangedItsKey() {
    loseStep("StoreRecord");
    String script = "return redis.call('incr', 'undeclared')";

    List<Call> calls =
        send(
            0,
            12,
            i ->
                (i % 2 == 0 ? new Call("SET", "undeclared", i) : new Call("EVAL", script, 1, "k"))
                    .orError("NOQUORUM"));

    awaitAll(calls);
    calls.forEach(call -> assertFalse(call.isAcknowledged(), call::toString));
  }

  @Test
  void scriptThatCountsKeys_seesTheWritesBeforeIt() {
    String script = "return redis.call('dbsize')";

    List<Call> calls =
        send(0, 12, i -> i % 2 == 0 ? new Call("INCR", i) : new Call("EVAL", script, 0));

    awaitAll(calls);
    assertEquals(List.of("6"), Call.last(calls).texts());
  }

  @Test
  void withoutAQuorum_theFirstWriteFailsAsSoonAsItDoesAlone() {
    simulation.nodes.get(1).kill();
    simulation.nodes.get(2).kill();
    simulation.time.advanceMillis(10_000);

    List<Call> calls =
        send(
            0,
            12,
            i -> (i % 2 == 0 ? new Call("INCR", "n") : new Call("GET", "n")).orError("NOQUORUM"));

    Call first = calls.get(0);
    awaitAll(List.of(first));
    assertTrue(first.texts().get(0).startsWith("-NOQUORUM"), first::toString);
    assertTrue(first.endedNanos - first.beganNanos < 1_100_000_000, first::toString);
  }

  private void loseStep(String step) {
    simulation.network.setWeather(
        (from, to, message, drawnNanos) ->
            new VirtualNetwork.Passage(
                FaultInjector.isOfStep(message, step) ? List.of() : List.of(drawnNanos), false));
  }

  private List<Call> send(int node, int count, IntFunction<Call> command) {
    List<Call> calls = IntStream.range(0, count).mapToObj(command).toList();
    new Connection(simulation, simulation.nodes.get(node), 1_000, 0).send(calls, () -> {});
    return calls;
  }

  private void awaitAll(List<Call> calls) {
    simulation.await("every reply", () -> calls.stream().allMatch(call -> call.reply != null));
  }
}
