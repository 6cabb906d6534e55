package io.cartwheel.resp.simulate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.DiskImage;
import io.cartwheel.cluster.kit.Salvages;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.storage.KeyRange;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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

  /** As an operator does it, so that the node starts although it has no peer. */
  private void salvage(Table table, KeyRange range) {
    node.kill();
    Salvages.lose(node.disk(), table, range);
    Salvages.recoverAndAccept(node.disk());
    node.start();
    simulation.awaitConvergence();
  }

  private List<byte[]> keysOf(Table table) {
    return DiskImage.of(node.disk()).entries().stream()
        .filter(entry -> entry.table().equals(table))
        .map(WriteBatch.Operation::key)
        .toList();
  }

  private List<String> ask(Object... words) {
    return simulation.query(words).texts();
  }
}
