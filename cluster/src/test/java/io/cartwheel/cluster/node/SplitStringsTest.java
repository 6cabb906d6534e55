package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.Salvages;
import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.replica.RowProbe;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.replica.rows.disk.SplitRecords;
import io.cartwheel.cluster.replica.salvage.OlderRows;
import io.cartwheel.cluster.replica.salvage.SalvageRecovery;
import io.cartwheel.cluster.request.Coordinator.ScanPage;
import io.cartwheel.cluster.request.Coordinator.ScanRequest;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.cluster.state.Condition;
import io.cartwheel.storage.Damage;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.KeyRange;
import io.cartwheel.storage.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The life of a string that is stored as a header and blocks. */
@Tag("slow")
class SplitStringsTest extends EditedStrings {
  private static final byte[] HEAD = RowProbe.rowKey(TestUpdates.key(KEY));

  @Test
  void firstEditSplits_andAnOverwriteJoins() {
    start(3);
    awaitBlocks(0);

    edit(LENGTH + 2 * BLOCK_BYTES, "beyond a gap");
    awaitBlocks(BLOCKS + 3);
    nodes.forEach(this::restart);
    assertReadAt(nodes.get(1));

    expected.setLength(LENGTH);
    assertNull(cluster.set(0, KEY, expected.toString()).failure());
    awaitBlocks(0);
    awaitExpected(nodes);
  }

  @Test
  void delete_removesTheBlocks_alsoIfOnlyTheVersionsAreInMemory() {
    SimulatedCluster small = new SimulatedCluster(directory, 1, 3, 1);
    small.limits = TestSettings.limits(1 << 20, 10, 100, 86_400_000L, 5_000, LENGTH / 4);
    startSplit(small);

    assertNull(cluster.set(0, KEY, "short").failure());
    awaitBlocks(0);
    edit(LENGTH - 1, "!");
    awaitBlocks(BLOCKS);
    write("DEL");

    awaitBlocks(0);
  }

  @Test
  void expiry_removesTheBlocks_alsoAfterARestart() {
    startSplit();
    write("PEXPIREAT " + (cluster.time.wallMillis() + 10_000));
    cluster.time.advanceMillis(100);

    restart(nodes.get(1));

    awaitBlocks(0);
    assertEquals(List.of(), cluster.values(0, KEY));
  }

  @Test
  void scanAndCount_seeOneKey_afterARestart() {
    startSplit();
    nodes.forEach(this::restart);
    cluster.time.advanceMillis(2_000);

    Result<Long> count =
        cluster.call(
            done -> nodes.get(0).node.coordinator().count(0, PartitionSet.ALL, done), "count");
    List<String> keys = new ArrayList<>();
    long cursor = 0;
    do {
      ScanRequest request = new ScanRequest(0, cursor, 0, 10, 50, true, PartitionSet.ALL);
      ScanPage page =
          cluster
              .<Result<ScanPage>>call(
                  done -> nodes.get(0).node.coordinator().scan(request, done), "scan")
              .value();
      page.keys().forEach(key -> keys.add(TestUpdates.text(key.bytes())));
      cursor = page.next();
    } while (cursor != 0);

    assertEquals(1, count.value());
    assertEquals(List.of(KEY), keys);
    assertNull(NodeProbe.treeDifference(nodes.stream().map(node -> node.node).toList()));
  }

  @Test
  void joiningNodes_getTheString_andFormerOwnersDropItsBlocks() {
    startSplit();
    List<Machine> former = nodes;

    for (int i = 0; i < 3; i++) {
      Machine newcomer = cluster.add();
      newcomer.start();
      cluster.await(() -> seatOf(newcomer) != null, "the newcomer");
      cluster
          .machine(0)
          .node
          .ring()
          .admin()
          .say(seatOf(newcomer).plan(MemberState.Status.MEMBER, 8), () -> {});
    }
    cluster.time.advanceMillis(500);
    cluster.machine(0).node.ring().admin().commit(() -> {});
    for (int i = 0; i < 100; i++) {
      edit(i * 100, "while it moves");
      cluster.time.advanceMillis(100);
    }

    List<Machine> owners = cluster.preferenceList(KEY).subList(0, 3);
    assertFalse(owners.containsAll(former));
    awaitExpected(owners);
    cluster.awaitLasting(
        () ->
            former.stream().allMatch(node -> owners.contains(node) || node.storedKeys().isEmpty()),
        "the drop");
  }

  /** -1 stands for the header. */
  @ParameterizedTest
  @ValueSource(ints = {-1, 0, 17, BLOCKS - 1})
  void salvage_dropsAStringThatHasLostARecord_andTheRefillBringsItBack(int block) {
    startSplit();
    Machine damaged = nodes.get(2);
    damaged.kill();

    lose(damaged, block < 0 ? HEAD : SplitRecords.placeOfBlock(HEAD, block));

    assertEquals(List.of(), damaged.storedKeys());
    damaged.start();
    cluster.awaitLasting(() -> !damaged.node.ring().state().has(Condition.SALVAGED), "the refill");
    assertTrue(holdsExpected(damaged));
  }

  @Test
  void salvage_keepsAStringWhoseRecordsAreAllThere() {
    startSplit();
    nodes.get(2).kill();

    lose(nodes.get(2), SplitRecords.placeOfBlock(HEAD, BLOCKS));

    assertTrue(holdsExpected(nodes.get(2)));
  }

  @Test
  void olderFiles_bringASalvagedStringBack_unlessTheyLackABlockToo() {
    startSplit();
    Machine damaged = nodes.get(2);
    damaged.kill();
    byte[] block = SplitRecords.placeOfBlock(HEAD, 3);
    Damage damage = new Damage(List.of(Salvages.FILE), List.of(), false);
    try (ProbedDisk whole = damaged.copyDisk();
        ProbedDisk broken = damaged.copyDisk()) {
      Salvages.lose(broken, NodeStore.ROWS, KeyRange.closed(block, block));
      lose(damaged, block);

      assertEquals(0, OlderRows.merge(damaged.disk, broken, damage, 1));
      assertEquals(1, OlderRows.merge(damaged.disk, whole, damage, 2));
    }

    assertTrue(holdsExpected(damaged));
  }

  @Test
  void scrub_findsABlockWithOtherBytes() {
    List<Throwable> failures = new ArrayList<>();
    SimulatedCluster watched = new SimulatedCluster(directory, 1, 3, 1);
    Machine damaged = watched.machine(2);
    damaged.onBroken = failures::add;
    startSplit(watched);
    try (WriteBatch batch = damaged.disk.newBatch()) {
      batch.put(NodeStore.ROWS, SplitRecords.placeOfBlock(HEAD, 9), new byte[BLOCK_BYTES]);
      damaged.disk.write(batch, Durability.SYNCED);
    }

    damaged.node.ring().scrub();

    cluster.await(() -> !failures.isEmpty(), "the finding");
    assertTrue(failures.get(0).getMessage().contains("checksum"), failures.toString());
  }

  @Test
  void linkedSite_getsEveryEdit_andEditsTheStringItself() {
    try (SimulatedSites sites = new SimulatedSites(directory, 1)) {
      cluster = sites.add(3, 1);
      SimulatedCluster west = sites.add(3, 1);
      sites.sync();
      nodes = cluster.preferenceList(KEY);
      assertNull(cluster.set(0, KEY, expected.toString()).failure());
      edit(BLOCK_BYTES, "east");
      edit(2 * BLOCK_BYTES, "east again");
      sites.sync();
      List<Machine> east = nodes;

      cluster = west;
      nodes = west.preferenceList(KEY);
      awaitExpected(nodes);
      edit(LENGTH, "west");
      write("PEXPIREAT " + (cluster.time.wallMillis() + 1_000_000));
      sites.sync();

      awaitExpected(east);
      awaitBlocks(BLOCKS + 1);
      assertEquals(nodes.get(2).row(KEY), east.get(2).row(KEY));
    }
  }

  private void startSplit() {
    startSplit(new SimulatedCluster(directory, 1, 3, 1));
  }

  private void startSplit(SimulatedCluster unstarted) {
    start(unstarted);
    edit(BLOCK_BYTES - 2, "across two blocks");
    awaitBlocks(BLOCKS);
  }

  private static void lose(Machine node, byte[] place) {
    Salvages.lose(node.disk, NodeStore.ROWS, KeyRange.closed(place, place));
    SalvageRecovery.run(node.disk);
  }

  private MemberState seatOf(Machine node) {
    return cluster.machine(0).node.ring().admin().seats().stream()
        .filter(seat -> seat.name().equals(node.name()))
        .findFirst()
        .orElse(null);
  }
}
