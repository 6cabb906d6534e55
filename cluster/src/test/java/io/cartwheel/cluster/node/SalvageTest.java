package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.Salvages;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.membership.stored.StartRefusedException;
import io.cartwheel.cluster.membership.stored.StoredRing;
import io.cartwheel.cluster.message.StreamMessages.FetchPage;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.node.admin.SnapshotAdmin;
import io.cartwheel.cluster.node.member.SalvageCheck;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.ring.FileKeyspaces;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.state.Condition;
import io.cartwheel.storage.Damage;
import io.cartwheel.storage.KeyRange;
import io.cartwheel.storage.Table;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What three nodes do after salvages have removed ranges from their tables. */
class SalvageTest {
  private static final int KEYS = 60;

  private final List<Throwable> failures = new ArrayList<>();
  private SimulatedCluster cluster;
  private Machine node;

  @BeforeEach
  void start(@TempDir Path directory) {
    cluster = new SimulatedCluster(directory, 1, 3, 2);
    for (int i = 0; i < cluster.size(); i++) {
      cluster.machine(i).onBroken = failures::add;
    }
    node = cluster.machine(2);
    cluster.startAll();
    for (int i = 0; i < KEYS; i++) {
      assertNull(cluster.set(0, "key" + i, "v").failure());
    }
    cluster.time.advanceMillis(2_000);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void onlyThePartitionOfTheLoss_isRefilled() {
    Set<Integer> refilled = new TreeSet<>();
    cluster.onMessage =
        message -> {
          if (message instanceof FetchPage fetch) {
            refilled.add(fetch.partition());
          }
        };

    salvage(node, NodeStore.ROWS, rangeOf("key1"));

    assertTrue(node.node.ring().state().reason(Condition.SALVAGED).contains(Salvages.FILE));
    SnapshotAdmin snapshots = node.node.ring().admin().snapshots();
    assertEquals(List.of(cluster.owners("key1").partition()), snapshots.status().salvaged());
    awaitRefill(node);
    assertNull(snapshots.status().salvaged());
    assertEquals(Set.of(cluster.owners("key1").partition()), refilled);
    assertEquals(KEYS, node.storedKeys().size());
  }

  @Test
  void oldFiles_areKeptUntilEveryOwnerHasBeenCompared_alsoAcrossARestart() {
    cluster.machine(1).kill();
    salvage(node, NodeStore.ROWS, rangeOf("key1"));
    cluster.awaitLasting(() -> node.storedKeys().size() == KEYS, "the refill from one owner");
    node.kill();
    node.start();
    List<String> deleted = new ArrayList<>();
    node.node.whenRefilled(() -> deleted.add("old files"));

    cluster.time.advanceMillis(10_000);
    assertEquals(List.of(), deleted);
    cluster.machine(1).start();

    cluster.awaitLasting(() -> !deleted.isEmpty(), "the end of the refill");
  }

  @Test
  void lossesAtAllOwners_areMended_ifTheyDoNotOverlap() {
    for (int i = 0; i < cluster.size(); i++) {
      salvage(cluster.machine(i), NodeStore.ROWS, rangeOf("key" + i));
    }

    for (int i = 0; i < cluster.size(); i++) {
      awaitRefill(cluster.machine(i));
      assertEquals(KEYS, cluster.machine(i).storedKeys().size());
    }
    assertEquals(List.of(), failures);
  }

  @Test
  void sameLossAtAllOwners_stopsANode_untilAnOperatorAcceptsIt() {
    cluster.machine(0).onBroken = failure -> {};
    cluster.machine(1).onBroken = failure -> {};
    for (int i = 0; i < cluster.size(); i++) {
      salvage(cluster.machine(i), NodeStore.ROWS, rangeOf("key1"));
    }

    cluster.await(() -> !failures.isEmpty(), "a stop");
    node.kill();

    String reason = assertThrows(StartRefusedException.class, node::start).getMessage();
    assertTrue(reason.contains(Salvages.FILE) && reason.contains("cartwheel salvage"), reason);
    assertTrue(Salvages.acceptLoss(node.disk));
    node.start();
    awaitRefill(node);
  }

  @Test
  void lostCommitRecords_giveTheDirectoryAnotherId() {
    long before = directoryAtPeer();

    salvage(node, NodeStore.RECORDS, KeyRange.ALL);

    awaitRefill(node);
    cluster.await(cluster::allSeeEachOther, "connections");
    assertNotEquals(before, directoryAtPeer());
  }

  @Test
  void lostIdentity_startsAsANewDirectory_thatHasItsRows() {
    salvage(node, NodeStore.META, KeyRange.closed(TestUpdates.bytes("r"), TestUpdates.bytes("s")));

    cluster.awaitLasting(() -> NodeProbe.freshness(node.node).areAllCurrent(), "the return");
    assertEquals(KEYS, node.storedKeys().size());
  }

  @Test
  void nodeSalvagesItself_onlyWhereOthersCanReplaceTheLoss() {
    Keyspaces oneCopy =
        new Keyspaces(
            List.of(
                SimulatedCluster.keyspace("", 3, 2, 2), SimulatedCluster.keyspace("a", 1, 1, 1)));
    StoredRing ring =
        StoredRing.read(NodeStore.peek(node.disk), FileKeyspaces.of(cluster.keyspaces));
    StoredRing withOneCopy = new StoredRing(ring.ownership(), oneCopy, 3);

    assertFalse(needsOperator(NodeStore.ROWS, ring));
    assertFalse(needsOperator(NodeStore.SYSTEM, ring));
    assertFalse(needsOperator(NodeStore.PAGES, withOneCopy));
    assertTrue(needsOperator(NodeStore.ROWS, withOneCopy));
    assertTrue(needsOperator(NodeStore.META, ring));
    assertTrue(needsOperator(NodeStore.RECORDS, ring));
    assertTrue(needsOperator(NodeStore.SYSTEM, new StoredRing(ring.ownership(), oneCopy, 1)));
  }

  private static boolean needsOperator(Table table, StoredRing ring) {
    Damage damage =
        new Damage(List.of(Salvages.FILE), List.of(new Damage.Loss(table, KeyRange.ALL)), false);
    return SalvageCheck.obstacle(damage, () -> ring) != null;
  }

  private static KeyRange rangeOf(String key) {
    byte[] place = StorageKey.bytesOf(TestUpdates.key(key));
    return KeyRange.closed(place, place);
  }

  private static void salvage(Machine machine, Table table, KeyRange range) {
    machine.kill();
    Salvages.lose(machine.disk, table, range);
    machine.start();
  }

  private void awaitRefill(Machine machine) {
    cluster.awaitLasting(() -> !machine.node.ring().state().has(Condition.SALVAGED), "the refill");
  }

  private long directoryAtPeer() {
    return cluster.machine(0).node.ring().members().get(2).member().dataId();
  }
}
