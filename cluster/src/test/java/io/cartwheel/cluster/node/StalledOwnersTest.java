package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.message.TransactionMessages.Verdict;
import io.cartwheel.cluster.message.TransactionMessages.Wound;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.TransactionRun;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.version.VersionVector;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A slow owner is not a dead one: no fallback may answer, or be locked, in its place. The cluster
 * has sloppy quorums.
 */
@Tag("slow")
class StalledOwnersTest extends TransactionCluster {
  private final List<TransactionRun<List<String>>> runs = new ArrayList<>();

  /** The preference list of all keys with the tag {@code a}: three owners, then the fallbacks. */
  List<Machine> nodes;

  void chooseQuorums(SimulatedCluster unstarted) {
    unstarted.keepSloppyQuorums();
  }

  void start(int size, Consistency level) {
    Keyspace keyspace = SimulatedCluster.keyspace("", 3, 2, 2).atLevel(level);
    SimulatedCluster unstarted =
        new SimulatedCluster(directory, 1, size, 1, new Keyspaces(List.of(keyspace)));
    chooseQuorums(unstarted);
    start(unstarted);
    cluster.time.advanceMillis(3_000);
    nodes = cluster.preferenceList("a");
    run(0, push("a", "job"), set("{a}text", "v"));
    awaitQuiet();
  }

  int at(int place) {
    return nodes.get(place).index;
  }

  private void stall(long millis, int... places) {
    for (int place : places) {
      nodes.get(place).pause();
      cluster.time.afterMillis(millis, nodes.get(place)::resume);
    }
  }

  /** Takes the job under locks at the first owner and the executor, and does not commit yet. */
  private List<Result<List<String>>> holdJob(int place) {
    return beginAndHold(at(place), runs, move("a", "{a}taken"));
  }

  /** Lets the holder commit, and each of its reruns. */
  private void commit(List<Result<List<String>>> holder) {
    cluster.await(
        () -> {
          if (!runs.isEmpty()) {
            runs.remove(0).commit(List.of());
          }
          return !holder.isEmpty();
        },
        "the holder's answer");
  }

  private void assertRivalWaits(int place, List<Result<List<String>>> holder, long millis) {
    List<Result<List<String>>> rival = begin(at(place), multi(move("a", "{a}taken")));
    cluster.time.advanceMillis(millis - 1);
    assertEquals(List.of(), rival, "it has gone on without a stalled owner");
    cluster.time.advanceMillis(2);
    commit(holder);
    valueOf(rival);
    cluster.time.advanceMillis(5_000);
    assertEquals("job", list(at(place), "{a}taken"));
  }

  @ParameterizedTest
  @CsvSource({"EVENTUAL, 600", "TRANSACTIONAL, 600", "TRANSACTIONAL, 2000"})
  void readsWaitForStalledOwners(Consistency level, int millis) {
    start(5, level);
    stall(millis, 0, 1, 2);
    var string = beginGet(at(3), "{a}text");
    var list = beginQuery(at(3), read("a"));

    assertTrue(valueOf(string).exists());
    assertEquals("job", TestUpdates.text(valueOf(list)));
  }

  @ParameterizedTest
  @CsvSource({"EVENTUAL, 600", "TRANSACTIONAL, 300", "TRANSACTIONAL, 2000"})
  void deadOwnersFallback_isNotLockedInPlaceOfASlowOwner(Consistency level, int millis) {
    start(5, level);
    var holder = holdJob(2);
    stall(millis, 2);
    nodes.get(0).kill();

    assertRivalWaits(1, holder, millis);
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 7})
  void twoOwnersStallForTwoSeconds_keepTheirLock(int size) {
    start(size, Consistency.TRANSACTIONAL);
    var holder = holdJob(2);
    stall(2_000, 0, 2);

    assertRivalWaits(1, holder, 2_000);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void restartedOwner_doesNotOutvoteAStalledOne(int size) {
    start(size, Consistency.TRANSACTIONAL);
    var holder = holdJob(2);
    stall(2_000, 2);
    nodes.get(0).kill();
    nodes.get(0).start();

    assertRivalWaits(1, holder, 2_000);
  }

  @Test
  void restartedWitness_stillRefusesAFencedRecord() {
    start(3, Consistency.TRANSACTIONAL);
    var holder = holdJob(2);
    // A wounded executor would give up without sending its record.
    lose((from, to, message) -> message instanceof Wound);
    nodes.get(2).pause();
    run(at(0), move("a", "{a}taken"));
    nodes.get(1).kill();
    nodes.get(1).start();
    nodes.get(2).resume();
    cluster.await(cluster::allSeeEachOther, "connections");

    commit(holder);

    awaitQuiet();
    assertEquals("job", list(at(0), "{a}taken"));
  }

  @Test
  void commit_isNotAcknowledgedByFallbacksOfStalledOwners() {
    start(7, Consistency.TRANSACTIONAL);
    var holder = holdJob(2);
    stall(2_000, 0, 1);

    commit(holder);

    assertTrue(await(holder).owners() >= 2, holder.toString());
  }

  @Test
  void onlyReachableWitnessDies_stalledPeerStoresTheRecord() {
    start(3, Consistency.TRANSACTIONAL);
    stall(2_000, 2);
    cluster.time.advanceMillis(1_400);
    lose((from, to, message) -> from == nodes.get(1) && message instanceof Verdict);
    var taken = begin(at(0), multi(move("a", "{a}taken")));
    cluster.await(() -> hasRecord(nodes.get(1)), "the record");
    nodes.get(1).kill();

    assertEquals(List.of("job"), valueOf(taken));
  }

  @ParameterizedTest
  @CsvSource({"EVENTUAL, 1600", "TRANSACTIONAL, 3200"})
  void longerOutage_isServedByFallbacks_withoutAnError(Consistency level, int limitMillis) {
    start(5, level);
    nodes.get(0).kill();
    nodes.get(1).pause();
    long failedMillis = cluster.time.wallMillis();
    var string = beginGet(at(3), "{a}text");
    var list = beginQuery(at(3), read("{a}other"));
    var taken = begin(at(4), multi(move("a", "{a}taken")));

    assertTrue(valueOf(string).exists());
    assertEquals("", TestUpdates.text(valueOf(list)));
    assertEquals(List.of("job"), valueOf(taken));
    assertTrue(cluster.time.wallMillis() - failedMillis < limitMillis);
  }

  @Test
  void readModifyWrite_outwaitsTheFailureOfASecondOwner() {
    start(5, Consistency.EVENTUAL);
    nodes.get(2).kill();
    nodes.get(1).pause();

    valueOf(beginWrite(at(3), push("a", "next")));

    assertEquals("job next", list(at(3), "a"));
  }

  @Test
  void deleteOfAMissingKey_waitsForOwnersBehindSlowLinks() {
    start(5, Consistency.EVENTUAL);
    nodes.get(0).kill();
    cluster.time.advanceMillis(1_000);
    List<String> slow = List.of(nodes.get(1).address(), nodes.get(2).address());
    cluster.network.setWeather((from, to, message, nanos) ->
        new VirtualNetwork.Passage(
            List.of(slow.contains(from) && slow.contains(to) ? 90_000_000 : nanos), false));

    var deleted =
        cluster.write(at(1), "{a}missing", Kind.PLAIN, TestUpdates.delete(), VersionVector.EMPTY);

    assertNull(deleted.failure());
    assertEquals("0", TestUpdates.text(deleted.value()));
  }

  @Test
  void plainWrite_doesNotWaitForStalledOwners() {
    start(5, Consistency.EVENTUAL);
    stall(2_000, 0, 2);
    long stalledMillis = cluster.time.wallMillis();

    assertNull(cluster.set(at(1), "{a}text", "next").failure());
    assertTrue(cluster.time.wallMillis() - stalledMillis < 700);
  }
}
