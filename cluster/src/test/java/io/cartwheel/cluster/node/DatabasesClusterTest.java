package io.cartwheel.cluster.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.ScanMessages;
import io.cartwheel.cluster.replica.RowProbe;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Coordinator.ScanPage;
import io.cartwheel.cluster.request.Coordinator.ScanRequest;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.KeyCount;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.cluster.ring.StorageKey;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keys of several databases in whole nodes, in virtual time. */
class DatabasesClusterTest {
  private static final Keyspace CACHE =
      new Keyspace("cache:", 1, 1, 1, Keyspace.Conflicts.NEWEST, 1_000, Keyspace.Fsync.NO);

  private SimulatedCluster cluster;

  @BeforeEach
  void start(@TempDir Path directory) {
    cluster =
        new SimulatedCluster(
            directory,
            1,
            3,
            2,
            new Keyspaces(List.of(SimulatedCluster.keyspace("", 3, 2, 2), CACHE)));
    cluster.startAll();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private static Key key(int database, String name) {
    return new Key(database, name.getBytes(UTF_8));
  }

  private Coordinator at(int node) {
    return cluster.machine(node).node.coordinator();
  }

  private void write(Key key, Update<byte[]> update) {
    assertNull(
        cluster
            .<Result<byte[]>>call(
                done -> at(0).write(WriteRequest.plain(List.of(key), update, 0), done), "write")
            .failure());
  }

  private List<Key> scan(int node, int database) {
    List<Key> keys = new ArrayList<>();
    long from = 0;
    do {
      ScanRequest request = new ScanRequest(database, from, 0, 2, 53, true, PartitionSet.ALL);
      ScanPage page =
          cluster.<Result<ScanPage>>call(done -> at(node).scan(request, done), "scan").value();
      keys.addAll(page.keys());
      from = page.next();
    } while (from != 0);
    return keys;
  }

  private List<KeyCount> counts() {
    return cluster
        .<Result<List<KeyCount>>>call(done -> at(0).countKeys(PartitionSet.ALL, done), "count")
        .value();
  }

  private String randomKey(int database) {
    byte[] key =
        cluster
            .<Result<byte[]>>call(
                done -> at(0).randomKey(database, PartitionSet.ALL, done), "random key")
            .value();
    return key == null ? null : new String(key, UTF_8);
  }

  @Test
  void countsScansAndRandomKeys_areByDatabase_alsoAfterARestart() {
    List<Key> keys = List.of(key(0, "{t}a"), key(1, "{t}a"), key(1, "{t}b"), key(300, "{t}c"));
    keys.forEach(key -> write(key, TestUpdates.set("v")));
    write(key(Database.SYSTEM, "{t}a"), TestUpdates.set("v"));

    for (int start = 0; start < 2; start++) {
      assertEquals(
          List.of(new KeyCount(0, 1, 0), new KeyCount(1, 2, 0), new KeyCount(300, 1, 0)), counts());
      assertEquals(keys.subList(1, 3).stream().sorted().toList(), scan(1, 1));
      assertEquals(keys.stream().sorted().toList(), scan(1, Database.ALL));
      assertEquals(List.of(), scan(1, 2));
      assertEquals("{t}c", randomKey(300));
      assertNull(randomKey(2));
      for (int node = 0; node < 3; node++) {
        cluster.machine(node).kill();
      }
      cluster.startAll();
    }
  }

  @Test
  void scan_readsNoTombstonesOfPartitionsWithoutLiveKeys() {
    for (int i = 0; i < 100; i++) {
      write(key(1, "k" + i), TestUpdates.set("v"));
      write(key(1, "k" + i), TestUpdates.delete());
    }
    write(key(1, "expired"), TestUpdates.setUntil(at(0).nowMillis() + 100, "v"));
    write(key(Database.SYSTEM, "k1"), TestUpdates.set("v"));
    cluster.time.advanceMillis(1_500);
    List<KeyedRow> sent = new ArrayList<>();
    cluster.onMessage =
        message -> {
          if (message instanceof ScanMessages.Scanned page) {
            sent.addAll(page.rows());
          }
        };

    assertEquals(List.of(), scan(1, Database.ALL));
    write(key(2, "k1"), TestUpdates.set("v"));
    assertEquals(List.of(), scan(1, 1));
    assertEquals(List.of(), sent);

    Key revived = key(1, "k7");
    write(revived, TestUpdates.set("v"));
    assertEquals(List.of(revived), scan(1, 1));
    assertEquals(
        List.of(revived.partition(SimulatedCluster.PARTITIONS)),
        sent.stream()
            .map(row -> row.entry().partition(SimulatedCluster.PARTITIONS))
            .distinct()
            .toList());
  }

  /** The replicas without live keys must still send their tombstones. */
  @Test
  void scan_doesNotShowADeletedKeyThatAStaleReplicaHolds() {
    Key key = key(1, "k");
    write(key, TestUpdates.set("v"));
    cluster.time.advanceMillis(500);
    cluster.machine(2).kill();
    write(key, TestUpdates.delete());
    cluster.machine(2).start();
    cluster.await(cluster::allSeeEachOther, "connections");

    assertEquals(List.of(), scan(2, 1));
  }

  @Test
  void keys_areRepairedAndExpire_inTheirOwnDatabase() {
    long soon = at(0).nowMillis() + 5_000;
    write(key(0, "k"), TestUpdates.set("lasts"));
    write(key(1, "k"), TestUpdates.setUntil(soon, "expires"));
    write(key(Database.SYSTEM, "k"), TestUpdates.set("lasts"));
    cluster.machine(2).kill();
    cluster.machine(2).loseDisk();
    cluster.machine(2).start();

    cluster.awaitLasting(
        () ->
            holdsValue(2, key(0, "k"))
                && holdsValue(2, key(1, "k"))
                && holdsValue(2, key(Database.SYSTEM, "k")),
        "refill");
    cluster.awaitLasting(() -> !holdsValue(2, key(1, "k")), "removal of the expired value");

    assertEquals(List.of(new KeyCount(0, 1, 0)), counts());
  }

  private boolean holdsValue(int node, Key key) {
    byte[] stored = cluster.machine(node).disk.get(NodeStore.ROWS, StorageKey.bytesOf(key));
    return RowProbe.row(stored).row().liveCount(0) > 0;
  }

  @Test
  void keyspaces_applyInEveryDatabaseButTheSystemOne() {
    assertEquals(CACHE, at(0).keyspaceOf(key(7, "cache:k")));
    assertEquals(
        new Keyspace("", 3, 2, 2, Keyspace.Conflicts.SIBLINGS, 0, Keyspace.Fsync.ALWAYS),
        at(0).keyspaceOf(key(Database.SYSTEM, "cache:k")));
  }
}
