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
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
            .filter(name -> {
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

  @ParameterizedTest
  @CsvSource({
    "SET {k} queued, SET, GET",
    "MSET {k} queued {k}2 v, SET, GET",
    "DEL {k}, SET, GET",
    "DEL {k} {k}2, SADD, SMEMBERS"
  })
  void retry_sparesWhatAnotherClientHasWrittenSince(String command, String put, String get) {
    simulation.query(put, "{k}", "old");
    Call overwrite = new Call(List.of(command.split(" ")));
    List<Call> calls = commitUnconfirmed(overwrite);
    assertFalse(atOtherNode(get, "{k}").texts().contains("old"));
    assertTrue(atOtherNode(put, "{k}", "done").isAcknowledged());

    awaitRetries(calls);

    assertTrue(overwrite.isAcknowledged(), overwrite::toString);
    Call read = simulation.query(get, "{k}");
    assertTrue(read.texts().contains("done"), read::toString);
  }

  @Test
  void retry_leavesNoSiblingOfItsOwnBatch() {
    awaitRetries(
        commitUnconfirmed(
            new Call("SET", "{k}", 1),
            new Call("SET", "{k}", 2),
            new Call("SADD", "{k}s", 1),
            new Call("DEL", "{k}s")));

    assertEquals(List.of("2"), simulation.query("GET", "{k}").texts());
    assertEquals(List.of(), simulation.query("SMEMBERS", "{k}s").texts());
  }

  /** Sends a batch to the first node, which loses its links once the commit record has left. */
  private List<Call> commitUnconfirmed(Call... last) {
    String executor = simulation.nodes.get(0).address;
    AtomicBoolean isCut = new AtomicBoolean();
    List<Call> calls = TakeoverWorkload.inBatch("{k}", last);
    calls.forEach(call -> call.orError("NOQUORUM"));
    simulation.network.setWeather((from, to, message, drawnNanos) -> {
      boolean isRecord = FaultSchedule.isOfStep(message, "StoreRecord");
      isCut.compareAndSet(false, isRecord);
      boolean isLost =
          isCut.get()
              && !isRecord
              && calls.get(0).reply == null
              && (from.equals(executor) || to.equals(executor));
      return new VirtualNetwork.Passage(isLost ? List.of() : List.of(drawnNanos), false);
    });
    send(0, calls.size(), calls::get);
    simulation.await("commit record", isCut::get);
    return calls;
  }

  /** The links return with the batch's first reply. */
  private void awaitRetries(List<Call> calls) {
    assertEquals(Call.Outcome.PENDING, calls.get(0).outcome);
    awaitAll(calls);
    assertTrue(calls.get(0).isUnknown(), calls::toString);
    simulation.awaitConvergence();
  }

  private Call atOtherNode(Object... words) {
    return simulation.query(
        new Connection(simulation, simulation.nodes.get(1)), List.of(new Call(words)));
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
    // Until then the node sends its clients away.
    simulation.time.advanceMillis(11_000);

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
    simulation.network.setWeather((from, to, message, drawnNanos) ->
        new VirtualNetwork.Passage(
            FaultSchedule.isOfStep(message, step) ? List.of() : List.of(drawnNanos), false));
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
