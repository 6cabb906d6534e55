package io.cartwheel.cluster.node;

import static io.cartwheel.cluster.node.SimulatedCluster.keyspace;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.node.admin.KeyspaceAdmin;
import io.cartwheel.cluster.node.admin.RingAdmin;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.TransactionRun;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.KeyspaceChange.Step;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The keyspaces of a running cluster change. */
@Tag("simulation")
@Tag("long")
class KeyspaceChangesTest extends TransactionCluster {
  private static final List<String> KEYS = IntStream.range(0, 12).mapToObj(i -> "k" + i).toList();

  /** With nodes that take plain writes. */
  private void startFilled(int size, Keyspace first) {
    cluster = new SimulatedCluster(directory, 1, size, 1, new Keyspaces(List.of(first)));
    cluster.startAll();
    cluster.time.advanceMillis(1_000);
    KEYS.forEach(key -> assertNull(cluster.set(0, key, "old").failure()));
  }

  private KeyspaceAdmin admin(int at) {
    return cluster.machine(at).node.ring().admin().keyspaces();
  }

  /** Returns the refusal, or null. */
  private String change(int at, Keyspace wanted) {
    return cluster.<String>call(
        done -> admin(at).change(all -> all.with(wanted), false, done), "change");
  }

  private Stream<Machine> machines() {
    return IntStream.range(0, cluster.size()).mapToObj(cluster::machine).filter(Machine::isRunning);
  }

  private Step step(int at) {
    return NodeProbe.keyspaceChange(cluster.machine(at).node).step();
  }

  private void awaitStep(int at, Step step) {
    cluster.await(() -> step(at) == step, step.word());
  }

  private void awaitDone() {
    cluster.awaitLasting(() -> machines().allMatch(m -> step(m.index) == Step.DONE), "end");
  }

  private <T> List<T> atAll(String key, Function<Keyspace, T> setting) {
    return machines()
        .map(m -> setting.apply(m.node.coordinator().keyspaceOf(TestUpdates.key(key))))
        .distinct()
        .toList();
  }

  private List<Machine> holders(String key) {
    return cluster.preferenceList(key).stream().filter(m -> !m.row(key).isEmpty()).toList();
  }

  private void assertAllRead(String value) {
    machines()
        .forEach(m -> KEYS.forEach(k -> assertEquals(List.of(value), cluster.values(m.index, k))));
  }

  @Test
  void raisingN_copiesTheRowsBeforeAnyNodeReliesOnThem_andLoweringItDropsThem() {
    startFilled(4, keyspace("", 2, 1, 2));

    assertNull(change(1, keyspace("", 4, 1, 4)));
    awaitStep(0, Step.DRAIN);
    for (int at = 0; at < 4; at++) {
      assertEquals(1, cluster.get(at, "k0", 1).value().live().size(), "R 1 at a new owner");
    }
    assertAllRead("old");
    awaitStep(0, Step.COMMIT);
    KEYS.forEach(key -> assertEquals(4, holders(key).size(), key));
    awaitDone();
    assertEquals(List.of(4), atAll("k0", Keyspace::n));
    assertNull(NodeProbe.treeDifference(machines().map(m -> m.node).toList()));

    assertNull(change(2, keyspace("", 1, 1, 1)));
    awaitDone();
    cluster.awaitLasting(
        () -> KEYS.stream().allMatch(key -> cluster.owners(key).copies() == 1), "a narrow table");
    cluster.awaitLasting(
        () -> KEYS.stream().allMatch(key -> holders(key).size() == 1), "one copy of each");
    assertAllRead("old");
  }

  @Test
  void newPrefix_movesItsKeysToOtherRules_andDeletingItMovesThemBack() {
    startFilled(3, keyspace("", 3, 2, 2));

    assertNull(change(0, keyspace("k1", 1, 1, 1)));
    awaitDone();
    cluster.time.advanceMillis(100);
    assertEquals(
        List.of(1, 1, 3), Stream.of("k1", "k10", "k2").map(k -> holders(k).size()).toList());

    assertNull(
        cluster.<String>call(
            done -> admin(2).change(all -> all.without(Database.ALL, "k1"), false, done), "del"));
    awaitDone();
    KEYS.forEach(key -> assertEquals(3, holders(key).size(), key));
    assertAllRead("old");
  }

  /** The other node still reads one replica, so a write to fewer than all could be missed. */
  @Test
  void loweringW_waitsForANodeThatIsCutOff() {
    startFilled(3, keyspace("", 3, 1, 3));
    cluster.silence(2);

    assertNull(change(0, keyspace("", 3, 2, 2)));
    cluster.time.advanceMillis(3_000);

    assertEquals(List.of(3), atAll("k0", Keyspace::w));
    assertEquals(List.of(new NodeName("n2")), admin(1).status().awaited());
    cluster.network.heal();
    awaitDone();
    assertEquals(List.of(2), atAll("k0", Keyspace::w));
  }

  @Test
  void whileNodesDiffer_everyReadQuorumMeetsEveryWriteQuorum() {
    startFilled(3, keyspace("", 3, 1, 3));
    // The answer is not awaited: the nodes differ before it comes.
    admin(0).change(all -> all.with(keyspace("", 3, 3, 1)), false, refusal -> assertNull(refusal));

    cluster.await(
        () -> {
          int r = atAll("k0", Keyspace::r).stream().min(Integer::compare).orElseThrow();
          int w = atAll("k0", Keyspace::w).stream().min(Integer::compare).orElseThrow();
          assertTrue(r + w > 3, "r " + r + " at one node, w " + w + " at another");
          return w == 1 && machines().allMatch(m -> step(m.index) == Step.DONE);
        },
        "end");
  }

  @Test
  void force_goesOnWithoutANodeThatIsDown_whichLearnsOfItLater() {
    startFilled(3, keyspace("", 3, 1, 3));
    cluster.machine(2).kill();
    assertNull(change(0, keyspace("", 3, 2, 2)));

    assertNull(cluster.<String>call(admin(1)::force, "force"));
    awaitStep(0, Step.RELEASE);
    cluster.time.advanceMillis(100);
    KEYS.forEach(key -> assertNull(cluster.set(0, key, "new").failure()));

    cluster.machine(2).start();
    cluster.await(cluster::allSeeEachOther, "connections");
    awaitDone();
    assertAllRead("new");
  }

  /** The survivors hold every row, and must not leave it to a removed or an empty owner. */
  @ParameterizedTest
  @CsvSource({"PREPARE, 2", "JOINT, 2", "COPY, 2", "PREPARE, 3", "DRAIN, 3"})
  void ownerRemovedWhileNIsLowered_isReplacedAndFilledFirst(Step diesIn, int w) {
    startFilled(4, keyspace("", 3, 2, w));
    admin(0).change(all -> all.with(keyspace("", 1, 1, 1)), false, refusal -> assertNull(refusal));
    awaitStep(0, diesIn);
    remove(
        KEYS.stream()
            .mapToInt(key -> cluster.preferenceList(key).get(0).index)
            .max()
            .orElseThrow());

    awaitStep(0, Step.RELEASE);
    for (String key : KEYS) {
      NodeName owner = cluster.owners(key).committed().get(0);
      assertTrue(machines().anyMatch(m -> m.name().equals(owner) && !m.row(key).isEmpty()), key);
    }
    awaitDone();
    assertAllRead("old");
  }

  @Test
  void onlyOwnerRemoved_isReplaced_andTheChangeEnds() {
    startFilled(3, keyspace("", 1, 1, 1));
    remove(2);

    assertNull(change(0, keyspace("", 2, 1, 2)));
    awaitDone();

    KEYS.forEach(key -> assertNull(cluster.set(0, key, "new").failure()));
    assertAllRead("new");
  }

  private void remove(int index) {
    cluster.machine(index).kill();
    RingAdmin ring = cluster.machine(0).node.ring().admin();
    ring.say(ring.seats().get(index).plan(MemberState.Status.GONE, 1), () -> {});
    ring.commit(() -> {});
  }

  @Test
  void settingTheOldValuesAgain_cancels_evenWhileANodeIsDown() {
    startFilled(3, keyspace("", 3, 2, 2));
    assertNull(change(0, keyspace("", 3, 1, 3)));
    awaitStep(0, Step.DRAIN);
    cluster.machine(2).kill();
    assertNotNull(cluster.set(0, "other", "v").failure());

    assertNull(change(1, keyspace("", 3, 2, 2)));

    assertEquals(List.of(2), atAll("k0", Keyspace::w));
    assertNull(cluster.set(0, "other", "v").failure());
  }

  @Test
  void changeThatIsCommitting_cannotBeReplaced() {
    startFilled(2, keyspace("", 2, 2, 1));
    assertNull(change(0, keyspace("", 2, 1, 2)));
    awaitStep(0, Step.COMMIT);
    cluster.machine(1).kill();

    assertTrue(String.valueOf(change(0, keyspace("", 2, 2, 1))).contains("committing"));
  }

  @Test
  void concurrentChanges_oneWinsEverywhere_andTheOtherIsToldSo() {
    startFilled(3, keyspace("", 3, 2, 2));
    List<String> refusals = new ArrayList<>();

    admin(0).change(all -> all.with(keyspace("a", 2, 1, 2)), false, refusals::add);
    admin(1).change(all -> all.with(keyspace("b", 2, 1, 2)), false, refusals::add);
    cluster.await(() -> refusals.size() == 2, "answers");
    awaitDone();

    assertEquals(1, refusals.stream().filter(r -> r != null && r.contains("concurrent")).count());
    assertEquals(1, machines().map(m -> admin(m.index).status().keyspaces()).distinct().count());
    assertEquals(2, admin(2).status().keyspaces().all().size());
  }

  @Test
  void allNodesKilledInAStep_goOnWhereTheyWere() {
    startFilled(3, keyspace("", 1, 1, 1));
    assertNull(change(0, keyspace("", 3, 2, 2)));

    for (Step step : List.of(Step.DRAIN, Step.COPY, Step.RELEASE)) {
      awaitStep(0, step);
      machines().toList().forEach(Machine::kill);
      cluster.startAll();
    }
    awaitDone();

    KEYS.forEach(key -> assertEquals(3, holders(key).size(), key));
  }

  @Test
  void hintsOfEarlierWrites_arriveBeforeTheCopy() {
    startFilled(3, keyspace("", 1, 1, 1));
    List<Machine> list = cluster.preferenceList("late");
    list.get(1).node.ring().hints().pause();
    list.get(0).kill();
    assertNull(cluster.set(list.get(1).index, "late", "v").failure());
    list.get(0).start();
    cluster.await(cluster::allSeeEachOther, "connections");

    assertNull(change(0, keyspace("", 3, 1, 3)));
    awaitStep(0, Step.DELIVER);
    cluster.time.advanceMillis(2_000);
    assertEquals(Step.DELIVER, step(0));
    list.get(1).node.ring().hints().resume();
    awaitDone();

    assertEquals(3, holders("late").size());
  }

  @Test
  void transactionThatBeganBefore_endsBeforeTheCopy() {
    // The table is wide enough already, so that no move waits for the locks.
    Keyspaces first = new Keyspaces(List.of(keyspace("", 1, 1, 1), keyspace("wide", 3, 2, 2)));
    start(new SimulatedCluster(directory, 1, 3, 1, first));
    List<TransactionRun<List<String>>> runs = new ArrayList<>();
    List<Result<List<String>>> answer = beginAndHold(0, runs, set("a", "1"), set("b", "2"));

    assertNull(change(1, keyspace("", 3, 1, 3)));
    awaitStep(0, Step.DRAIN);
    cluster.time.advanceMillis(2_000);
    assertEquals(Step.DRAIN, step(0));
    runs.get(0).commit(List.of());
    valueOf(answer);
    awaitDone();

    assertEquals(List.of(3, 3), List.of(holders("a").size(), holders("b").size()));
  }

  /** The owners know another n by then than the executor did when it asked for the locks. */
  @Test
  void transactionAcrossAStep_endsItsLocks() {
    Keyspaces first = new Keyspaces(List.of(keyspace("", 1, 1, 1), keyspace("wide", 3, 2, 2)));
    start(new SimulatedCluster(directory, 1, 3, 1, first));
    List<TransactionRun<List<String>>> runs = new ArrayList<>();
    List<Result<List<String>>> answer = beginAndHold(0, runs, set("a", "1"), set("b", "2"));
    assertNull(change(1, keyspace("", 3, 1, 3)));
    awaitStep(0, Step.DRAIN);

    runs.get(0).commit(List.of());
    valueOf(answer);
    long begunNanos = cluster.time.monotonicNanos();

    assertEquals(List.of("1"), cluster.values(1, "a"));
    assertTrue(cluster.time.monotonicNanos() - begunNanos < 20_000_000, "the read met a lock");
  }

  @Test
  void nodeThatJoinsMeanwhile_getsTheKeyspaces_andItsPartitionsAfterwards() {
    startFilled(3, keyspace("", 2, 1, 2));
    Machine fresh = cluster.add();
    fresh.start();
    RingAdmin ring = cluster.machine(0).node.ring().admin();
    cluster.await(() -> ring.seats().size() == 4, "newcomer");
    assertNull(change(0, keyspace("", 3, 1, 3)));
    awaitStep(0, Step.DRAIN);

    ring.say(ring.seats().get(3).plan(MemberState.Status.MEMBER, 1), () -> {});
    ring.commit(() -> {});
    awaitStep(0, Step.COMMIT);
    assertFalse(
        cluster.machine(0).node.ring().ownership().all().anyMatch(o -> o.isKeeper(fresh.name())),
        "partitions move under joint quorums");
    awaitDone();
    cluster.awaitLasting(() -> ring.progress().left() == 0, "end of the moves");

    assertEquals(List.of(3), atAll("k0", Keyspace::w));
    assertAllRead("old");
  }

  @Test
  void editedFiles_takeEffectOnceAllMembersHaveThem_untilACommandHasBeenUsed() {
    startFilled(2, keyspace("", 1, 1, 1));
    Keyspace synced =
        new Keyspace("", 2, 1, 2, Keyspace.Conflicts.SIBLINGS, 0, Keyspace.Fsync.ALWAYS);

    cluster.keyspaces = new Keyspaces(List.of(synced));
    restart(1);
    assertEquals(List.of(1), atAll("k0", Keyspace::n));
    assertEquals(2, atAll("k0", Keyspace::fsync).size(), "each node's own");
    assertFalse(admin(1).status().matchesFile());
    restart(0);
    awaitDone();
    assertEquals(List.of(synced), atAll("k0", keyspace -> keyspace));
    KEYS.forEach(key -> assertEquals(2, holders(key).size(), key));

    assertNull(change(0, keyspace("", 2, 2, 2)));
    awaitDone();
    restart(0);
    restart(1);
    assertEquals(List.of(keyspace("", 2, 2, 2)), atAll("k0", keyspace -> keyspace));
  }

  private void restart(int index) {
    cluster.machine(index).kill();
    cluster.machine(index).start();
    cluster.await(cluster::allSeeEachOther, "connections");
    cluster.time.advanceMillis(1_000);
  }
}
