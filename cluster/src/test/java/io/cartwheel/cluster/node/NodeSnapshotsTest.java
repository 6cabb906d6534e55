package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.node.admin.SnapshotAdmin;
import io.cartwheel.cluster.node.admin.SnapshotAdmin.Callback;
import io.cartwheel.cluster.node.admin.SnapshotAdmin.Status;
import io.cartwheel.cluster.node.member.NodeSnapshots;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.ByteReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeSnapshotsTest {
  private static final String DONE = "done";

  @TempDir Path directory;

  private static SnapshotAdmin admin(Machine machine) {
    return machine.node.ring().admin().snapshots();
  }

  /** {@link #DONE}, or why the step has failed. */
  private static String step(SimulatedCluster cluster, Consumer<Callback<Status>> step) {
    return cluster.<String>call(
        told -> step.accept(Callback.of(status -> told.accept(DONE), told)), "a step");
  }

  private static List<Result<byte[]>> beginWrite(Machine at, String... names) {
    List<Result<byte[]>> results = new ArrayList<>();
    List<Key> keys = Stream.of(names).map(TestUpdates::key).toList();
    at.node.coordinator().write(WriteRequest.plain(keys, TestUpdates.set("v"), 0), results::add);
    return results;
  }

  private static List<String> keysOfSnapshot(SimulatedCluster cluster, SnapshotAdmin admin) {
    byte[] page =
        cluster.<byte[]>call(
            told -> admin.read("a", Callback.of(told, reason -> fail(reason))), "the first page");
    List<String> keys = new ArrayList<>();
    for (ByteReader rows = new ByteReader(page); rows.remaining() > 0; rows.skipBytes()) {
      keys.add(String.valueOf(StorageKey.entryAt(rows.readBytes())));
    }
    return keys;
  }

  @Test
  void hold_delaysWritesOfSeveralRows_andEndsByItself() {
    try (SimulatedCluster cluster = new SimulatedCluster(directory, 1, 3, 2)) {
      cluster.startAll();
      Machine node = cluster.machine(0);
      List<Result<byte[]>> underWay = beginWrite(node, "early", "earlier");

      assertEquals(DONE, step(cluster, done -> admin(node).hold("a", 2_000, done)));
      assertEquals(1, underWay.size(), "the hold waits for it");

      List<Result<byte[]>> acrossSlots = beginWrite(node, "a", "b");
      List<Result<byte[]>> inOneSlot = beginWrite(node, "{x}a", "{x}b");
      assertNull(cluster.set(0, "single", "v").failure());
      cluster.time.advanceMillis(500);
      assertTrue(acrossSlots.isEmpty() && inOneSlot.isEmpty());

      cluster.await(() -> !acrossSlots.isEmpty() && !inOneSlot.isEmpty(), "the end of the lease");
      assertNull(acrossSlots.get(0).failure());
      assertNull(inOneSlot.get(0).failure());
      assertTrue(step(cluster, done -> admin(node).take("a", done)).contains("expired"));
    }
  }

  @Test
  void snapshot_ignoresLaterWrites_andGivesWayOnceItsBackupIsSilent() {
    try (SimulatedCluster cluster = new SimulatedCluster(directory, 1, 1, 2)) {
      cluster.startAll();
      SnapshotAdmin admin = admin(cluster.machine(0));
      assertNull(cluster.set(0, "before", "v").failure());
      assertEquals(DONE, step(cluster, done -> admin.hold("a", 2_000, done)));
      assertEquals(DONE, step(cluster, done -> admin.take("a", done)));
      assertEquals(DONE, step(cluster, done -> admin.release("a", done)));
      assertNull(cluster.set(0, "after", "v").failure());

      assertEquals(List.of("before"), keysOfSnapshot(cluster, admin));
      assertEquals("another backup is running", step(cluster, done -> admin.hold("b", 9, done)));
      cluster.time.advanceMillis(NodeSnapshots.SUPERSEDED_MILLIS);
      assertEquals(DONE, step(cluster, done -> admin.hold("b", 9, done)));
      assertTrue(step(cluster, done -> admin.keep("a", done)).contains("expired"));
    }
  }

  /** The manual admits this: it is the price of not pausing writes of one row. */
  @Test
  void snapshotsOfDifferentMoments_canHaveALaterSingleWrite_withoutAnEarlierOne() {
    try (SimulatedCluster cluster = new SimulatedCluster(directory, 1, 4, 2)) {
      cluster.startAll();
      List<Machine> all = cluster.preferenceList("earlier");
      Machine slow = all.get(3);
      String later =
          Stream.iterate("later", name -> name + "+")
              .filter(name -> cluster.preferenceList(name).indexOf(slow) == 0)
              .findFirst()
              .orElseThrow();
      all.forEach(
          node -> assertEquals(DONE, step(cluster, done -> admin(node).hold("a", 2_000, done))));
      all.subList(0, 3)
          .forEach(
              owner -> assertEquals(DONE, step(cluster, done -> admin(owner).take("a", done))));

      assertNull(cluster.set(0, "earlier", "v").failure());
      assertNull(cluster.set(0, later, "v").failure());
      cluster.await(() -> slow.storedKeys().contains(later), "the later write");
      assertEquals(DONE, step(cluster, done -> admin(slow).take("a", done)));

      assertEquals(
          List.of(later),
          all.stream().flatMap(node -> keysOfSnapshot(cluster, admin(node)).stream()).toList());
    }
  }

  @Test
  void rowThatIsHandedOffDuringTheHold_staysInTheFallbacksSnapshot() {
    try (SimulatedCluster cluster = new SimulatedCluster(directory, 1, 4, 2)) {
      cluster.startAll();
      List<Machine> list = cluster.preferenceList("key");
      Machine fallback = list.get(3);
      list.get(2).kill();
      cluster.await(
          () -> !admin(list.get(0)).status().reachable().contains(list.get(2).name()), "down");
      beginWrite(list.get(0), "key");
      cluster.await(() -> fallback.storedKeys().contains("key"), "the hint");

      assertEquals(DONE, step(cluster, done -> admin(fallback).hold("a", 10_000, done)));
      list.get(2).start();
      cluster.await(() -> !fallback.storedKeys().contains("key"), "the handoff");
      assertEquals(DONE, step(cluster, done -> admin(fallback).take("a", done)));

      assertEquals(List.of("key"), keysOfSnapshot(cluster, admin(fallback)));
    }
  }

  @Test
  void partition_isCoveredByAllButOneOfItsOwners() {
    try (SimulatedCluster cluster = new SimulatedCluster(directory, 1, 4, 2)) {
      cluster.startAll();
      Owners owners = cluster.owners("key");
      List<NodeName> nodes = owners.preferenceList();
      SnapshotAdmin admin = admin(cluster.machine(0));

      assertEquals(List.of(), admin.uncovered(nodes.subList(1, 4)));
      assertTrue(admin.uncovered(nodes.subList(2, 4)).contains(owners.partition()));
      assertFalse(admin.uncovered(nodes.subList(0, 2)).contains(owners.partition()));
    }
  }
}
