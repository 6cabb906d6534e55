package io.cartwheel.cluster.node;

import static io.cartwheel.cluster.format.DataFormat.OLDEST_SERVED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.format.StoredVersion;
import io.cartwheel.cluster.format.VersionRange;
import io.cartwheel.cluster.membership.stored.Restore;
import io.cartwheel.cluster.membership.stored.VersionStore;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.node.admin.DrainAdmin;
import io.cartwheel.cluster.node.admin.KeyspaceAdmin;
import io.cartwheel.cluster.node.admin.UpgradeAdmin;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.SystemDatabase.Change;
import io.cartwheel.cluster.request.SystemDatabase.Contents;
import io.cartwheel.cluster.ring.ClientSettings;
import io.cartwheel.cluster.state.Condition;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** This build starts on the directories of an older release. */
class VersionRaiseTest {
  private static final StoredVersion OLD = StoredVersion.at(OLDEST_SERVED - 1);
  private static final StoredVersion RAISED = StoredVersion.at(OLDEST_SERVED);

  /** Several times as long as a majority waits. */
  private static final long LONG_MILLIS = 60_000;

  @TempDir private Path directory;
  private SimulatedCluster cluster;

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @CsvSource({"1, 1, 1", "3, 1, 1", "3, 1, 8", "3, 7, 7", "3, 7, 8", "5, 4, 5"})
  void allMembers_raiseWithoutAWait_andKeepTheirData(int size, int active, int required) {
    fillAndStop(size, new StoredVersion(active, required));

    IntStream.range(0, size).forEach(this::start);
    cluster.time.advanceMillis(1_000);

    IntStream.range(0, size).forEach(node -> assertEquals(RAISED, stored(node)));
    IntStream.range(0, size).forEach(this::assertServes);
  }

  @Test
  void laterBuild_raisesNoFurther_untilItIsFinalized() {
    fillAndStop(3, OLD);
    for (int node = 0; node < 3; node++) {
      cluster.machine(node).build = new VersionRange(1, OLDEST_SERVED + 1);
      start(node);
    }
    cluster.time.advanceMillis(LONG_MILLIS);
    IntStream.range(0, 3).forEach(node -> assertEquals(RAISED, stored(node)));
    assertEquals(UpgradeAdmin.State.READY, admin(0).status().state());

    assertNull(cluster.<String>call(admin(0)::finalizeUpgrade, "FINALIZE"));
    assertEquals(StoredVersion.at(OLDEST_SERVED + 1), stored(2));
  }

  @Test
  void halfOfTheMembers_waitForAnother_andThenRaise() {
    fillAndStop(4, OLD);
    start(0, 1);
    cluster.time.advanceMillis(LONG_MILLIS);
    assertWaits(0, "once most members run this release; waiting for n2, n3");
    assertEquals(UpgradeAdmin.State.RAISING, admin(0).status().state());
    assertEquals("[n2, n3]", admin(0).status().awaited().toString());

    start(2);

    IntStream.range(0, 3).forEach(this::assertServes);
  }

  @Test
  void memberThatHasStoppedAgain_makesNoMajority() {
    fillAndStop(3, OLD);
    start(0, 1);
    cluster.time.advanceMillis(1_000);

    cluster.machine(1).kill();
    cluster.time.advanceMillis(LONG_MILLIS);

    assertWaits(0, "waiting for n1, n2");
  }

  @ParameterizedTest
  @CsvSource({
    "7, n2 runs a release before 1.7.0; upgrade all nodes to 1.7.0 and finalize first",
    "8, n2 runs an unfinalized 1.7.0; finalize first"
  })
  void olderRelease_holdsAMajorityBack_untilItStops(int newest, String nextStep) {
    fillAndStop(3, OLD);
    start(0, 1);
    cluster.time.advanceMillis(5_000);
    OlderRelease older = new OlderRelease(cluster, cluster.machine(2), newest);
    cluster.time.advanceMillis(LONG_MILLIS);
    assertWaits(0, nextStep);
    assertWaits(1, nextStep);

    older.stop();

    assertServes(0);
    assertServes(1);
  }

  @Test
  void pauseOfAWaitingNode_doesNotHideAnOlderRelease() {
    fillAndStop(3, OLD);
    new OlderRelease(cluster, cluster.machine(2), OLDEST_SERVED);
    start(0, 1);
    cluster.time.advanceMillis(1_000);

    cluster.machine(0).pause();
    cluster.time.advanceMillis(LONG_MILLIS);
    cluster.machine(0).resume();
    cluster.time.advanceMillis(LONG_MILLIS);

    assertWaits(0, "finalize first");
  }

  @Test
  void waitingNode_writesNothing_evenWhenItIsDrainedAndStopped() {
    cluster = new SimulatedCluster(directory, 1, 3, 2);
    cluster.startAll();
    cluster.machine(2).kill();
    assertNull(cluster.set(0, "key", "value").failure());
    cluster.await(() -> cluster.withGateways().anyMatch(m -> !m.storedHints().isEmpty()), "hint");
    stopCleanly(0);
    stopCleanly(1);
    cluster.withGateways().forEach(machine -> OlderRelease.leaveDirectory(machine, OLD));
    List<List<String>> before = List.of(contents(0), contents(1));
    OlderRelease older = new OlderRelease(cluster, cluster.machine(2), OLDEST_SERVED - 1);

    start(0, 1);
    cluster.time.advanceMillis(LONG_MILLIS);
    assertInstanceOf(Failure.NotReady.class, cluster.set(0, "key", "refused").failure());
    DrainAdmin drain = cluster.machine(0).node.ring().admin().drain();
    cluster.<Boolean>call(done -> drain.drain(() -> done.accept(true)), "DRAIN");
    stopCleanly(0);
    stopCleanly(1);
    assertEquals(before, List.of(contents(0), contents(1)));

    older.stop();
    start(0, 1, 2);
    cluster.awaitLasting(
        () -> cluster.withGateways().allMatch(m -> m.storedHints().isEmpty()), "handoff");
    assertEquals(List.of("key"), cluster.machine(2).storedKeys());
  }

  @Test
  void waitingNode_refusesChangesThatNeedNoMajority() {
    fillAndStop(3, OLD);
    List<String> before = contents(0);
    start(0);
    cluster.time.advanceMillis(LONG_MILLIS);
    Node node = cluster.machine(0).node;
    KeyspaceAdmin keyspaces = node.ring().admin().keyspaces();
    List<Change> put = List.of(new Change.Put("user", new byte[1]));

    String ofChange =
        cluster.call(done -> keyspaces.change(UnaryOperator.identity(), true, done), "change");
    String ofForce = cluster.call(keyspaces::force, "force");
    Result<Contents> written =
        cluster.call(done -> node.system().writeEvenInMinority(_ -> put, done), "write");

    assertEquals(node.ring().notReadyReason(), ofChange);
    assertEquals(node.ring().notReadyReason(), ofForce);
    assertInstanceOf(Failure.NotReady.class, written.failure());
    stopCleanly(0);
    assertEquals(before, contents(0));
  }

  @Test
  void memberThatReturnsLater_followsASingleRaisedPeer() {
    fillAndStop(5, OLD);
    start(0, 1, 2);
    assertServes(0);
    cluster.machine(1).kill();
    cluster.machine(2).kill();

    start(4);
    cluster.time.advanceMillis(1_000);

    assertEquals(RAISED, stored(4));
    assertTrue(cluster.allSeeEachOther());
  }

  @ParameterizedTest
  @ValueSource(ints = {7, 8})
  void olderReleaseThatReturnsLater_getsNoLink_andStopsNobody(int newest) {
    fillAndStop(3, new StoredVersion(OLD.active(), newest));
    start(0, 1);
    assertServes(0);

    new OlderRelease(cluster, cluster.machine(2), newest);
    cluster.time.advanceMillis(5_000);

    assertServes(1);
  }

  @Test
  void crashAtAnyMoment_onlyDelaysTheRaise() {
    boolean hasSplitTheCluster = false;
    for (int millis = 0; millis < 12; millis++) {
      fillAndStop(3, OLD);
      start(0, 1, 2);
      cluster.time.advanceMillis(millis);
      cluster.withGateways().forEach(Machine::kill);
      hasSplitTheCluster |= IntStream.range(0, 3).mapToObj(this::stored).distinct().count() > 1;

      start(0, 1, 2);

      IntStream.range(0, 3).forEach(this::assertServes);
    }
    assertTrue(hasSplitTheCluster, "no crash fell between the writes of two members");
  }

  @Test
  void emptiedMembersAndAGateway_waitForTheRaise_andTheMembersCount() {
    fillAndStop(3, OLD);
    cluster.machine(1).loseDisk();
    cluster.machine(2).loseDisk();
    Machine gateway = cluster.addGateway();
    gateway.start();
    start(0);
    cluster.time.advanceMillis(LONG_MILLIS);
    assertWaits(0, "waiting for n1, n2");
    assertReason(gateway, "n0 has yet to raise its data directory");

    start(1, 2);

    cluster.awaitLasting(() -> cluster.machine(2).storedKeys().contains("key"), "refill");
    IntStream.range(0, 3).forEach(this::assertServes);
    // A member's front end would do this, and a gateway waits for it.
    ClientSettings settings = new ClientSettings(new TreeMap<>(), new byte[0]);
    IntStream.range(0, 3)
        .forEach(node -> cluster.machine(node).node.ring().offerToGateways(settings));
    cluster.awaitLasting(() -> !gateway.node.ring().lacksLease(), "lease");
  }

  @ParameterizedTest
  @ValueSource(ints = {7, 8})
  void emptiedMemberAndGateway_ofAnOlderCluster_areToldToFinalizeFirst(int newest) {
    fillAndStop(3, OLD);
    cluster.machine(1).loseDisk();
    new OlderRelease(cluster, cluster.machine(0), newest);
    Machine gateway = cluster.addGateway();

    gateway.start();
    start(1);
    cluster.time.advanceMillis(LONG_MILLIS);

    assertReason(gateway, "finalize first");
    assertReason(cluster.machine(1), "finalize first");
    assertEquals(StoredVersion.at(1), stored(1), "the older release can have the directory back");
  }

  @Test
  void checkpoint_waitsWhileItsOriginalRunsAnOlderRelease_butForNoMajority() {
    fillAndStop(3, OLD);
    OlderRelease older = new OlderRelease(cluster, cluster.machine(1), OLDEST_SERVED);
    cluster.machine(0).restore = checkpoint(false);
    start(0);
    cluster.time.advanceMillis(LONG_MILLIS);
    assertWaits(0, "finalize first");

    older.stop();

    cluster.awaitLasting(() -> stored(0).equals(RAISED), "raise");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void checkpoints_formANewCluster_orRejoin(boolean rejoins) {
    fillAndStop(3, OLD);
    cluster
        .withGateways()
        .limit(rejoins ? 1 : 3)
        .forEach(machine -> machine.restore = checkpoint(rejoins));

    start(0, 1, 2);

    IntStream.range(0, 3).forEach(this::assertServes);
  }

  private Restore.Settings checkpoint(boolean rejoins) {
    return new Restore.Settings(OptionalLong.of(cluster.machine(0).clock.wallMillis()), rejoins);
  }

  private void fillAndStop(int size, StoredVersion version) {
    if (cluster != null) {
      cluster.close();
    }
    cluster = new SimulatedCluster(directory, 1, size, 2);
    cluster.startAll();
    assertNull(cluster.set(0, "key", "value").failure());
    cluster.time.advanceMillis(1_000);
    cluster.withGateways().forEach(machine -> OlderRelease.leaveDirectory(machine, version));
  }

  private void start(int... nodes) {
    IntStream.of(nodes).forEach(node -> cluster.machine(node).start());
  }

  private void stopCleanly(int node) {
    Machine machine = cluster.machine(node);
    cluster.<Boolean>call(done -> machine.node.stop(() -> done.accept(true)), "stop");
    machine.kill();
  }

  private void assertServes(int node) {
    cluster.awaitLasting(() -> cluster.get(node, "key", 0).failure() == null, "read at " + node);
    assertEquals(RAISED, stored(node));
    assertFalse(cluster.machine(node).node.ring().state().has(Condition.NO_RING));
    assertNull(cluster.set(node, "written at " + node, "value").failure());
    cluster.awaitLasting(() -> cluster.values(node, "key").equals(List.of("value")), "value");
  }

  private void assertWaits(int node, String reason) {
    assertEquals(OLD, stored(node));
    assertReason(cluster.machine(node), reason);
    assertInstanceOf(Failure.NotReady.class, cluster.get(node, "key", 0).failure());
  }

  private static void assertReason(Machine machine, String part) {
    String reason = machine.node.ring().state().reason(Condition.NO_RING);
    assertTrue(String.valueOf(reason).contains(part), reason);
  }

  private UpgradeAdmin admin(int node) {
    return cluster.machine(node).node.ring().admin().upgrade();
  }

  private StoredVersion stored(int node) {
    return VersionStore.read(NodeStore.peek(cluster.machine(node).disk));
  }

  private List<String> contents(int node) {
    HexFormat hex = HexFormat.of();
    List<String> entries = new ArrayList<>();
    for (Table table : Node.TABLES) {
      try (StorageIterator all = cluster.machine(node).disk.iterate(table, null, null)) {
        while (all.next()) {
          entries.add(table + " " + hex.formatHex(all.key()) + " " + hex.formatHex(all.value()));
        }
      }
    }
    return entries;
  }
}
