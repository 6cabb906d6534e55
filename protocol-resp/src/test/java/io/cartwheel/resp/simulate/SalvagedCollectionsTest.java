package io.cartwheel.resp.simulate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.DiskImage;
import io.cartwheel.cluster.kit.Salvages;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.replica.salvage.OlderRows;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.storage.Damage;
import io.cartwheel.storage.KeyRange;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageEngines;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A sorted set with many pages, on a node that has no peer to hide a wrong index. */
class SalvagedCollectionsTest {
  private static final int MEMBERS = 3_000;
  private static final byte[] HEAD = StorageKey.bytesOf(new Key("z".getBytes(UTF_8)));

  private Simulation simulation;
  private SimulatedNode node;

  @BeforeEach
  void start(@TempDir Path directory) {
    simulation = Simulation.prepare(new Setup(1, 1, 1, Set.of(), true), directory);
    node = simulation.nodes.get(0);
    node.makeFallible();
    node.start();
    simulation.awaitConvergence();
    List<Object> words = new ArrayList<>(List.of("ZADD", "z"));
    IntStream.range(0, MEMBERS).forEach(i -> words.addAll(List.of(i, i)));
    simulation.query(words.toArray());
    ask("ZREMRANGEBYSCORE", "z", 0, 9);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void lostPages_areRebuiltFromTheRows() {
    List<String> before = ask("ZRANGE", "z", 0, -1);
    List<byte[]> pages = keysOf(NodeStore.PAGES);

    salvage(NodeStore.PAGES, KeyRange.closed(pages.get(2), pages.get(3)));

    assertEquals(before, ask("ZRANGE", "z", 0, -1));
    assertEquals(List.of("1990"), ask("ZRANK", "z", 2_000));
    assertEquals(List.of("1"), ask("ZADD", "z", 5, 5));
    assertEquals(List.of("5", "10"), ask("ZRANGE", "z", 0, 1));
  }

  @Test
  void lostElements_leaveTheOthersWithARightIndex() {
    List<byte[]> rows = keysOf(NodeStore.ROWS);

    salvage(NodeStore.ROWS, KeyRange.closed(rows.get(100), rows.get(199)));

    List<Integer> members = ask("ZRANGE", "z", 0, -1).stream().map(Integer::valueOf).toList();
    assertEquals(List.of("" + members.size()), ask("ZCARD", "z"));
    assertEquals(members.stream().sorted().toList(), members);
    assertTrue(members.get(0) >= 10 && members.size() >= MEMBERS - 110, members.size() + " left");
    assertTrue(members.size() <= MEMBERS - 100, members.size() + " left");
  }

  @Test
  void lostHead_takesItsElementsAlong() {
    salvage(NodeStore.ROWS, KeyRange.closed(HEAD, HEAD));

    assertEquals(List.of("0"), ask("ZCARD", "z"));
    assertEquals(0, keysOf(NodeStore.ROWS).size() + keysOf(NodeStore.PAGES).size());
  }

  @Test
  void olderRows_returnBesideTheWritesSinceTheSalvage(@TempDir Path oldFiles) {
    ask("SET", "string", "old");
    ask("HSET", "untouched", "field", "old");
    ask("HSET", "packed", "field", "old");
    try (StorageEngine older =
        StorageEngines.open("memory", oldFiles, NodeStore.TABLES, Map.of())) {
      older.load(NodeStore.ROWS, entriesOf(NodeStore.ROWS));
      salvage(NodeStore.ROWS, KeyRange.ALL);
      ask("HSET", "packed", "later", "new");
      ask("ZADD", "z", -1, "new");

      assertTrue(mergeFrom(older) > MEMBERS - 10);

      assertEquals(List.of("old"), ask("GET", "string"));
      assertEquals(List.of("field", "old"), ask("HGETALL", "untouched"));
      assertEquals(List.of("old", "new"), ask("HMGET", "packed", "field", "later"));
      assertEquals(List.of("new", "10"), ask("ZRANGE", "z", 0, 1));
      assertEquals(List.of("" + (MEMBERS - 9)), ask("ZCARD", "z"));
      assertEquals(List.of("4"), ask("DBSIZE"));
      assertEquals(1, NodeStore.peek(node.disk()).salvages());

      ask("SET", "string", "new");
      ask("HSET", "packed", "field", "new");
      mergeFrom(older);

      assertEquals(List.of("new"), ask("GET", "string"));
      assertEquals(List.of("new", "new"), ask("HMGET", "packed", "field", "later"));
      assertEquals(List.of("1"), ask("HLEN", "untouched"));
    }
  }

  private long mergeFrom(StorageEngine older) {
    node.kill();
    List<Damage.Loss> all = List.of(new Damage.Loss(NodeStore.ROWS, KeyRange.ALL));
    long rows =
        OlderRows.merge(node.disk(), older, new Damage(List.of(Salvages.FILE), all, false), 1);
    Salvages.recoverAndAccept(node.disk());
    node.start();
    simulation.awaitConvergence();
    return rows;
  }

  /** As an operator does it, so that the node starts although it has no peer. */
  private void salvage(Table table, KeyRange range) {
    node.kill();
    Salvages.lose(node.disk(), table, range);
    Salvages.recoverAndAccept(node.disk());
    node.start();
    simulation.awaitConvergence();
  }

  private List<byte[]> keysOf(Table table) {
    return entriesOf(table).stream().map(WriteBatch.Operation::key).toList();
  }

  private List<WriteBatch.Operation> entriesOf(Table table) {
    return DiskImage.of(node.disk()).entries().stream()
        .filter(entry -> entry.table().equals(table))
        .toList();
  }

  private List<String> ask(Object... words) {
    return simulation.query(words).texts();
  }
}
