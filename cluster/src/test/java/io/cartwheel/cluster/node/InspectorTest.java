package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.inspect.KeyCopy;
import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.kit.TestUpdate;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.ConflictPage;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.VersionVector;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InspectorTest {
  private static final Keyspaces KEYSPACES =
      new Keyspaces(
          List.of(
              SimulatedCluster.keyspace("", 3, 2, 2),
              new Keyspace(
                  "cache:", 3, 2, 2, Keyspace.Conflicts.NEWEST, 0, Keyspace.Fsync.EVERYSEC)));

  @TempDir Path directory;
  private SimulatedCluster cluster;

  private void start(int size) {
    cluster = new SimulatedCluster(directory, 1, size, 2, KEYSPACES);
    cluster.startAll();
    cluster.time.advanceMillis(1_000);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  /** Writes that have seen nothing, so that none replaces another. */
  private void writeConcurrently(Key key, TestUpdate... updates) {
    for (TestUpdate update : updates) {
      WriteRequest<byte[]> request =
          new WriteRequest<>(List.of(key), Kind.CONTEXT, update, VersionVector.EMPTY, 0);
      Result<byte[]> result =
          cluster.call(done -> cluster.machine(0).node.coordinator().write(request, done), "write");
      assertNull(result.failure());
    }
  }

  private List<Key> conflicts(String prefix, int count) {
    List<Key> keys = IntStream.range(0, count).mapToObj(i -> TestUpdates.key(prefix + i)).toList();
    keys.forEach(key -> writeConcurrently(key, TestUpdates.set("a"), TestUpdates.set("b")));
    return keys.stream().sorted().toList();
  }

  private Result<ConflictPage> page(int at, int database, long cursor, int limit) {
    return cluster.call(
        done -> cluster.machine(at).node.inspector().list(database, cursor, limit, done), "page");
  }

  private List<Key> listed(int database, int limit) {
    List<Key> keys = new ArrayList<>();
    for (long cursor = 0; cursor != ConflictPage.END; ) {
      ConflictPage page = page(0, database, cursor, limit).value();
      assertTrue(page.keys().size() <= limit && page.next() > cursor, page::toString);
      keys.addAll(page.keys());
      cursor = page.next();
    }
    return keys;
  }

  private long counted() {
    return IntStream.range(0, cluster.size())
        .mapToObj(cluster::machine)
        .filter(Machine::isRunning)
        .mapToLong(machine -> machine.node.inspector().conflictCount())
        .sum();
  }

  @Test
  void conflicts_areListedOnceAndCounted_untilTheyAreMerged() {
    start(4);
    List<Key> keys = conflicts("cart:", 20);
    cluster.set(0, "plain", "value");

    assertEquals(keys, listed(0, 3));
    assertEquals(new ConflictPage(keys, ConflictPage.END), page(3, 0, 0, 100).value());
    assertEquals(20, counted());

    keys.subList(0, 15).forEach(key -> cluster.set(0, key.toString(), "merged"));
    assertEquals(keys.subList(15, 20), listed(0, 3));
    assertEquals(5, counted());
  }

  @Test
  void whatReadersSeeAsOneValue_isNoConflict() {
    start(3);
    writeConcurrently(TestUpdates.key("equal"), TestUpdates.set("a"), TestUpdates.set("a"));
    writeConcurrently(TestUpdates.key("cache:1"), TestUpdates.set("a"), TestUpdates.set("b"));
    writeConcurrently(TestUpdates.key("deleted"), TestUpdates.set("a"), TestUpdates.of("DELEX"));

    assertEquals(List.of(), listed(Database.ALL, 10));
    assertEquals(0, counted());
  }

  @Test
  void conflict_endsWhenAllSiblingsButOneHaveExpired() {
    start(3);
    long now = cluster.time.wallMillis();
    writeConcurrently(
        TestUpdates.key("k"),
        TestUpdates.set("a"),
        TestUpdates.setUntil(now + 1_000, "b"),
        TestUpdates.setUntil(now + 3_000, "c"));

    cluster.time.advanceMillis(2_000);
    assertEquals(1, counted());
    cluster.time.advanceMillis(1_100);
    assertEquals(0, counted());
    assertEquals(List.of(), listed(0, 10));
  }

  @Test
  void databases_areListedApartOrTogether_withoutTheSystemDatabase() {
    start(3);
    for (int database : List.of(0, 5, Database.SYSTEM)) {
      Key key = new Key(database, TestUpdates.bytes("k"));
      writeConcurrently(key, TestUpdates.set("a"), TestUpdates.set("b"));
    }

    assertEquals(List.of(new Key(5, TestUpdates.bytes("k"))), listed(5, 10));
    assertEquals(2, listed(Database.ALL, 1).size());
    assertEquals(2, counted());
  }

  @Test
  void conflicts_areFoundAfterARestart_andWhileAnOwnerIsSilent() {
    start(3);
    List<Key> keys = conflicts("cart:", 12);
    cluster.await(
        () -> IntStream.range(0, 3).allMatch(i -> cluster.machine(i).row("cart:11").count() == 2),
        "last copy");
    IntStream.range(0, 3).forEach(i -> cluster.machine(i).kill());
    cluster.startAll();

    assertEquals(keys, listed(0, 100), "while the survey may still run");
    cluster.awaitLasting(() -> counted() == 12, "count");
    cluster.silence(1);
    assertEquals(keys, listed(0, 100));
  }

  @Test
  void listing_failsIfAPartitionHasNoReachableOwner() {
    start(4);
    IntStream.range(1, 4).forEach(i -> cluster.machine(i).kill());

    assertInstanceOf(Failure.NoQuorum.class, page(0, 0, 0, 10).failure());
  }

  @Test
  void conflictsBeyondTheBudget_areStillListed_andCountedOnceThereIsRoom() {
    cluster = new SimulatedCluster(directory, 1, 1, 1, KEYSPACES);
    NodeSettings.Limits usual = cluster.limits;
    cluster.limits =
        TestSettings.limits(
            usual.maxValueSizeBytes(),
            usual.vectorEntries(),
            usual.liveSiblings(),
            usual.tombstoneGraceMillis(),
            usual.clockToleranceMillis(),
            0,
            0,
            usual.waitingBytes());
    cluster.startAll();
    List<Key> keys = conflicts("k".repeat(16 << 10), 40);

    assertEquals(16, counted(), "as many as fit into 256 KB");
    assertEquals(keys, listed(0, 7));

    keys.subList(0, 34).forEach(key -> cluster.set(0, key.toString(), "merged"));
    cluster.awaitLasting(() -> counted() == 6, "count");
    cluster.time.advanceMillis(1_000);
    assertEquals(
        new ConflictPage(keys.subList(34, 40), ConflictPage.END), page(0, 0, 0, 10).value());
  }

  @Test
  void copiesOfAKey_showWhoHoldsWhat_andForWhom() {
    start(4);
    List<Machine> machines = cluster.preferenceList("k");
    Machine first = machines.get(0);
    Machine dead = machines.get(2);
    dead.kill();
    cluster.time.advanceMillis(2_000);
    cluster.set(first.index, "k", "v".repeat(1_000));
    cluster.time.advanceMillis(200);

    SortedMap<NodeName, KeyCopy> copies =
        cluster.call(done -> first.node.inspector().copiesOf(TestUpdates.key("k"), done), "copies");

    assertNull(copies.get(dead.name()));
    KeyCopy.Preview preview = copies.get(first.name()).previews().get(0);
    assertEquals(List.of(256, 1_000), List.of(preview.prefix().length, preview.length()));
    Machine fallback = machines.get(3);
    assertEquals(List.of(dead.name()), copies.get(fallback.name()).hintsFor());
    assertEquals(
        Map.of(dead.name(), 1L), cluster.call(fallback.node.inspector()::hintCounts, "hints"));
  }

  @Test
  void reports_comeFromTheNodesThatGiveOne() {
    start(3);
    for (int i : List.of(0, 2)) {
      cluster
          .machine(i)
          .node
          .inspector()
          .serve((name, reply) -> reply.accept(TestUpdates.bytes(name + i)));
    }

    SortedMap<NodeName, byte[]> reports =
        cluster.call(done -> cluster.machine(0).node.inspector().reports("r", done), "reports");

    assertEquals(List.of("r0", "r2"), reports.values().stream().map(TestUpdates::text).toList());
  }
}
