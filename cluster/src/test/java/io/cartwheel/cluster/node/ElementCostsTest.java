package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.cluster.kit.Wire;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.WriteBatch;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What is sent and stored for a large collection follows what changes in it, not its size. */
@Tag("simulation")
@Tag("slow")
class ElementCostsTest extends OneCollection {
  private static final int FIELDS = Tier.size(6_000, 25_000, 100_000);

  private long sentBytes;

  @Test
  void oneField_travelsAlone_andDeleteIsOneWriteWhoseSpaceGoesLater() {
    start(3);
    fill(0, FIELDS);

    assertSends(1_000, "a write", () -> fill(7, 8));
    assertSends(300, "a size", () -> assertEquals(FIELDS, size(0)));
    assertSends(1_000, "a delete", () -> write(Draft::delete));

    assertEquals(0, size(1));
    assertTrue(stored(0, NodeStore.ROWS) > FIELDS / 2);
    cluster.time.advanceMillis(FIELDS / 10);
    for (int node = 0; node < 3; node++) {
      assertEquals(1, stored(node, NodeStore.ROWS));
      assertEquals(1, stored(node, NodeStore.PAGES));
    }
  }

  @Test
  void exchange_findsAFewFieldsByTheirRanges() {
    start(3);
    fill(0, FIELDS);
    cluster.time.advanceMillis(100);
    nodes.get(2).kill();
    fill(FIELDS, FIELDS + 2);
    remove(5);
    cluster.time.advanceMillis(2_000);
    loseHints(nodes.get(0));

    assertSends(
        60_000,
        "the repair",
        () -> {
          nodes.get(2).start();
          cluster.time.advanceMillis(3_000);
        });

    assertEquals(
        List.of(true, true, false),
        Stream.of(FIELDS, FIELDS + 1, 5).map(field -> holds(2, field)).toList());
  }

  @Test
  void aFirstOwnerThatLacksAll_neverAnswersFromAPart() {
    start(4);
    fill(0, FIELDS);
    cluster.time.advanceMillis(100);
    nodes.get(0).kill();
    nodes.get(0).loseDisk();
    nodes.get(0).start();

    for (int i = 0; i < 100; i++) {
      assertEquals(FIELDS, size(1 + i % 3));
      cluster.time.advanceMillis(20);
    }
  }

  @Test
  void aFallbackAsTheOtherReplica_isNotComparedAgainForEachWrite() {
    start(4);
    fill(0, FIELDS);
    nodes.get(1).kill();
    nodes.get(2).kill();
    fill(FIELDS, FIELDS + 500);
    fill(1, 2);

    assertSends(1_000, "a write", () -> fill(2, 3));
    assertEquals(FIELDS + 500, size(3));
  }

  @Test
  void aQueueThatIsNeverEmpty_leavesNoTombstonesBehind() {
    start(3);
    fill(0, 20);
    for (int round = 1; round < 150; round++) {
      fill(20 * round, 20 * round + 20);
      remove(IntStream.range(20 * round - 20, 20 * round).toArray());
      cluster.time.advanceMillis(100);
    }

    assertEquals(20, size(0));
    for (int node = 0; node < 3; node++) {
      assertTrue(stored(node, NodeStore.ROWS) < 1_000, stored(node, NodeStore.ROWS) + " rows");
    }
  }

  @Test
  void aLongQueueThatIsEmptied_isNotSweptWhileNothingCanGo() {
    start(1);
    for (int i = 0; i < FIELDS; i += 20) {
      fill(i, i + 20);
    }
    int walks = nodes.get(0).disk.walks.get();

    for (int i = 0; i < FIELDS - 20; i += 20) {
      remove(IntStream.range(i, i + 20).toArray());
      cluster.time.advanceMillis(40_000 / FIELDS);
    }

    assertEquals(walks, nodes.get(0).disk.walks.get());
  }

  @Test
  void aColdQueue_isReadAheadOfItsPops_byEachReplica() {
    start(3);
    write(key -> {
      for (int i = 0; i < 3_000; i++) {
        key.elements(ElementKind.ITEM).put(new Element(name(i), new byte[20]));
      }
    });
    cluster.time.advanceMillis(2_000);
    nodes.forEach(Machine::kill);
    nodes.forEach(Machine::start);
    cluster.time.advanceMillis(2_000);
    int before = nodes.get(2).disk.gets.get();

    for (int i = 0; i < 600; i++) {
      write(key -> {
        Elements items = key.elements(ElementKind.ITEM);
        items.remove(items.byName().at(0).name());
      });
    }

    int gets = nodes.get(2).disk.gets.get() - before;
    assertTrue(gets < 100, gets + " rows and pages were searched for one by one");
  }

  @Test
  void thePassOverAllRows_leavesOutACollectionInWhichAllLives() {
    start(1);
    fill(0, FIELDS);
    int walks = nodes.get(0).disk.walks.get();

    cluster.time.advanceMillis(20_000);
    int more = nodes.get(0).disk.walks.get() - walks;
    assertTrue(more > 0 && more <= 4, more + " walks");

    cluster.time.advanceMillis(60_000);
    assertEquals(walks + more, nodes.get(0).disk.walks.get());
  }

  @Test
  void aCommandThatThrows_changesNothing_andStopsNoNode() {
    start(3);
    fill(0, 3);

    Result<byte[]> result =
        attempt(
            1,
            Kind.READ_MODIFY_WRITE,
            key -> {
              key.delete();
              throw new IllegalStateException("on purpose");
            });

    assertEquals(new Failure.Defect(), result.failure());
    assertEquals(3, size(0));
  }

  private void assertSends(long mostBytes, String what, Runnable action) {
    cluster.time.advanceMillis(100);
    sentBytes = 0;
    cluster.onMessage =
        message -> sentBytes += message instanceof Control ? 0 : Wire.bytes(message).length;
    action.run();
    System.out.println(
        what + " among " + FIELDS + " fields: " + sentBytes + " bytes between nodes");
    assertTrue(sentBytes <= mostBytes, what + ": " + sentBytes + " bytes");
  }

  private void loseHints(Machine machine) {
    machine.kill();
    try (WriteBatch batch = machine.disk.newBatch();
        StorageIterator hints = machine.disk.iterate(NodeStore.HINTS, null, null)) {
      while (hints.next()) {
        batch.delete(NodeStore.HINTS, hints.key());
      }
      machine.disk.write(batch, Durability.BUFFERED);
    }
    machine.start();
    cluster.time.advanceMillis(2_000);
  }

  @Test
  void longNames_areRepairedInShortMessages_andCountedBeforeTheyAreRead() {
    start(3);
    nodes.get(0).kill();
    cluster.time.advanceMillis(2_000);
    for (int i = 0; i < 12; i++) {
      Element field = new Element(Arrays.copyOf(name(i), 200_000), new byte[1]);
      run(1, Kind.READ_MODIFY_WRITE, key -> key.elements(ElementKind.FIELD).put(field) ? 1 : 0);
    }
    loseHints(nodes.get(1));
    cluster.onMessage = message -> assertTrue(Wire.bytes(message).length < 1 << 20);

    nodes.get(0).start();

    cluster.awaitLasting(() -> stored(0, NodeStore.ROWS) == 13, "repair");
    assertEquals(
        2,
        query(1, key -> key.elements(ElementKind.FIELD).byName().fitting(0, 12, false, 500_000)));
  }
}
