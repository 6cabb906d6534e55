package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.kit.Wire;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.message.Message.Write.Kind;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.replica.RowProbe;
import io.cartwheel.cluster.replica.rows.NodeStore;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.version.VersionVector;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is sent and stored for a large collection follows what changes in it, not its size. */
class ElementCostsTest {
  private static final String KEY = "large";
  private static final int FIELDS = Boolean.getBoolean("cartwheel.long") ? 100_000 : 6_000;

  @TempDir Path directory;
  private SimulatedCluster cluster;
  private List<Machine> nodes;
  private final List<Update> updates = new ArrayList<>();
  private long sentBytes;

  private void start(int size) {
    cluster = new SimulatedCluster(directory, 1, size, 1);
    cluster.decoder = bytes -> updates.get(ByteBuffer.wrap(bytes).getInt());
    cluster.onMessage =
        message -> sentBytes += message instanceof Control ? 0 : Wire.bytes(message).length;
    cluster.startAll();
    cluster.time.advanceMillis(2_000);
    nodes = cluster.preferenceList(KEY);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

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

  private boolean holds(int node, int field) {
    EntryId id = ElementId.of(TestUpdates.key(KEY), ElementKind.FIELD.stored(name(field)));
    return Element.isIn(
        RowProbe.row(nodes.get(node).disk.get(NodeStore.ROWS, RowProbe.rowKey(id))).row());
  }

  private int stored(int node, Table table) {
    int count = 0;
    try (StorageIterator all = nodes.get(node).disk.iterate(table, null, null)) {
      while (all.next()) {
        count++;
      }
    }
    return count;
  }

  private void fill(int from, int to) {
    for (int next = from; next < to; next += 1_000) {
      int first = next;
      write(
          key -> {
            IntStream.range(first, Math.min(to, first + 1_000))
                .forEach(
                    i -> key.elements(ElementKind.FIELD).put(new Element(name(i), new byte[20])));
          });
    }
  }

  private void remove(int... fields) {
    write(
        key -> {
          for (int field : fields) {
            key.elements(ElementKind.FIELD).remove(name(field));
          }
        });
  }

  private long size(int node) {
    return run(node, Kind.QUERY, key -> key.elements(ElementKind.FIELD).size());
  }

  private void write(Consumer<Draft> command) {
    run(
        0,
        Kind.READ_MODIFY_WRITE,
        key -> {
          command.accept(key);
          return 0;
        });
  }

  private long run(int node, Kind kind, ToLongFunction<Draft> command) {
    Result<byte[]> result = attempt(node, kind, command);
    assertNull(result.failure());
    return ByteBuffer.wrap(result.value()).getLong();
  }

  private Result<byte[]> attempt(int node, Kind kind, ToLongFunction<Draft> command) {
    int number = updates.size();
    updates.add(
        new Update.OfElements() {
          @Override
          public byte[] run(List<Draft> keys, List<Event> events) {
            return ByteBuffer.allocate(Long.BYTES)
                .putLong(command.applyAsLong(keys.get(0)))
                .array();
          }

          @Override
          public byte[] encode() {
            return name(number);
          }
        });
    return cluster.write(
        nodes.get(node).index, KEY, kind, updates.get(number), VersionVector.EMPTY);
  }

  private static byte[] name(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  @Test
  void longNames_areRepairedInShortMessages_andCountedBeforeTheyAreRead() {
    start(3);
    nodes.get(0).kill();
    cluster.time.advanceMillis(2_000);
    for (int i = 0; i < 12; i++) {
      Element field = new Element(Arrays.copyOf(name(i), 200_000), new byte[1]);
      run(
          1,
          Kind.READ_MODIFY_WRITE,
          key -> key.elements(ElementKind.FIELD).put(field) == null ? 1 : 0);
    }
    loseHints(nodes.get(1));
    cluster.onMessage = message -> assertTrue(Wire.bytes(message).length < 1 << 20);

    nodes.get(0).start();

    cluster.awaitLasting(() -> stored(0, NodeStore.ROWS) == 13, "repair");
    assertEquals(
        2,
        run(
            1,
            Kind.QUERY,
            key -> key.elements(ElementKind.FIELD).byName().fitting(0, 12, false, 500_000)));
  }
}
