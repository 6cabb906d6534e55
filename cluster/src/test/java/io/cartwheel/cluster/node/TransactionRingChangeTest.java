package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.TestLists;
import io.cartwheel.cluster.kit.TestLists.Step;
import io.cartwheel.cluster.kit.VirtualNetwork.Passage;
import io.cartwheel.cluster.kit.VirtualNetwork.Weather;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.TransactionMessages.Lock;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.node.admin.RingAdmin;
import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.TransactionRun;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.PartitionTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Transactions that are under way while members join and leave. */
@Tag("long")
@Tag("simulation")
class TransactionRingChangeTest extends TransactionCluster {
  private final List<TransactionRun<List<String>>> runs = new ArrayList<>();

  @Test
  void nodesJoin_anOwnerThatHoldsALockKeepsItsPartitionUntilTheUnlock() {
    start(3);
    String[] keys = IntStream.range(0, 60).mapToObj(i -> "key" + i).toArray(String[]::new);
    Map<String, List<Machine>> lockedAt = new TreeMap<>();
    for (String key : keys) {
      // The executor's replica is locked, and that of the first other owner.
      Stream<Machine> owners =
          Stream.concat(Stream.of(cluster.machine(0)), cluster.preferenceList(key).stream());
      lockedAt.put(key, owners.distinct().limit(2).toList());
    }
    List<Result<List<String>>> answer =
        beginAndHold(0, runs, Stream.of(keys).map(key -> push(key, "t")).toArray(Step[]::new));

    joinTwoNodes();
    cluster.time.advanceMillis(6_000);

    lockedAt.forEach((key, holders) ->
        assertTrue(cluster.preferenceList(key).subList(0, 3).containsAll(holders), key));
    runs.get(0).commit(List.of());
    valueOf(answer);
    cluster.awaitLasting(
        () ->
            cluster
                .machine(0)
                .node
                .ring()
                .ownership()
                .all()
                .allMatch(owners -> owners.committed().equals(owners.wanted())),
        "end of the moves");
    assertTrue(
        Stream.of(keys)
            .anyMatch(
                key -> !cluster.preferenceList(key).subList(0, 3).containsAll(lockedAt.get(key))));
    Stream.of(keys).forEach(key -> assertEquals("t", list(4, key)));
  }

  @Test
  void attemptThatAHandoverRefuses_woundsTheYoungerHoldersOfThePartition() {
    start(3);
    List<TransactionRun<List<String>>> older = new ArrayList<>();
    beginAndHold(1, older, push("first", "t"));
    cluster.time.advanceMillis(10);
    beginAndHold(0, runs, pushesInManySlots("younger"));
    joinTwoNodes();
    cluster.time.advanceMillis(6_000);
    assertFalse(runs.get(0).isAborted());

    TransactionRun<List<String>> run = older.get(0);
    TestLists.execute(run, List.of(pushesInManySlots("older")), new ArrayList<>(), run::commit);

    cluster.await(runs.get(0)::isAborted, "wound");
  }

  private Step[] pushesInManySlots(String name) {
    return IntStream.range(0, 60)
        .mapToObj(i -> push("{" + i + "}" + name, "t"))
        .toArray(Step[]::new);
  }

  private void joinTwoNodes() {
    List<Machine> newcomers = List.of(cluster.add(), cluster.add());
    newcomers.forEach(Machine::start);
    RingAdmin admin = cluster.machine(0).node.ring().admin();
    cluster.awaitLasting(() -> admin.seats().size() == 5, "newcomers");
    admin.seats().forEach(seat -> admin.say(seat.plan(MemberState.Status.MEMBER, 1), () -> {}));
    admin.commit(() -> {});
  }

  @Test
  void executorHasLeftTheRing_itsLocksLastWhileItIsAtWork() {
    start(4);
    Machine leaver = cluster.preferenceList("a").get(3);
    Machine other = cluster.preferenceList("a").get(0);
    List<Result<List<String>>> answer = beginAndHold(leaver.index, runs, push("a", "t"));

    RingAdmin admin = other.node.ring().admin();
    admin.seats().stream()
        .filter(seat -> seat.member().name().equals(leaver.name()))
        .forEach(seat -> admin.say(seat.plan(MemberState.Status.LEAVING, 1), () -> {}));
    admin.commit(() -> {});
    cluster.awaitLasting(
        () -> admin.seats().stream().anyMatch(seat -> seat.status() == MemberState.Status.GONE),
        "end of the leave");
    cluster.time.advanceMillis(5_000);
    runs.get(0).commit(List.of());

    valueOf(answer);
    assertEquals(0, count("transaction.broken-locks"));
    assertEquals("t", list(other.index, "a"));
  }

  @Test
  void replicasKnowALaterEpoch_theFirstOwnerIsNotPassedOver() {
    assertEquals(Set.of(0), coordinatorsWhileOnlySomeKnowALaterEpoch(1, 2));
  }

  @Test
  void replicasAreAnEpochBehind_theFirstOwnerIsNotPassedOver() {
    assertEquals(Set.of(0), coordinatorsWhileOnlySomeKnowALaterEpoch(0, 3));
  }

  /**
   * Runs a transaction at a node that does not own its key. Nodes go by their places in the key's
   * preference list.
   *
   * @return those that were asked to coordinate its lock
   */
  private Set<Integer> coordinatorsWhileOnlySomeKnowALaterEpoch(int... informed) {
    start(4);
    List<Machine> places = cluster.preferenceList("a");
    Owners old = cluster.owners("a");
    int partition = old.partition();
    RingView ring = places.get(0).node.ring();
    PartitionTable.Entry later =
        new PartitionTable.Entry(old.epoch() + 1, old.holder(), old.committed(), old.target());
    Message news =
        new Control.TellRing(ring.clusterId(), List.of(), new TreeMap<>(Map.of(partition, later)));
    Set<Integer> coordinators = new TreeSet<>();
    cluster.network.observe((from, to, message, arrives) -> {
      for (Message part :
          message instanceof Message.Batch all ? all.messages() : List.of(message)) {
        if (part instanceof Lock lock && !lock.isForReplica()) {
          coordinators.add(places.stream().map(Machine::name).toList().indexOf(to));
        }
      }
    });

    long gossipResumes = cluster.time.monotonicNanos() + 10_000_000;
    cluster.network.setWeather((from, to, message, delay) ->
        message instanceof Control.TellRing && cluster.time.monotonicNanos() < gossipResumes
            ? new Passage(List.of(), false)
            : Weather.FAIR.passage(from, to, message, delay));
    for (int place : informed) {
      Machine told = places.get(place);
      cluster.network.inject(places.get((place + 1) % 4).address(), told.address(), news);
      cluster.await(
          () -> told.node.ring().ownership().of(partition).epoch() == later.epoch(), "epoch");
    }
    run(places.get(3).index, push("a", "t"));
    return coordinators;
  }
}
