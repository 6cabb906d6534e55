package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertNull;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.kit.TestUpdate;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.replica.RowProbe;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.request.Coordinator.QueryRequest;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.version.VersionVector;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * For tests of one collection in a simulated cluster; nodes are numbered by its preference list.
 */
abstract class OneCollection {
  static final String KEY = "large";

  @TempDir Path directory;
  SimulatedCluster cluster;
  List<Machine> nodes;
  private final List<TestUpdate> updates = new ArrayList<>();

  void start(int size) {
    start(new SimulatedCluster(directory, 1, size, 1));
  }

  /** With so much memory for rows, and for all that waits. */
  void start(int size, long rowCacheBytes, long waitingBytes) {
    SimulatedCluster small = new SimulatedCluster(directory, 1, size, 1);
    small.limits =
        TestSettings.limits(1 << 20, 10, 100, 86_400_000L, 5_000, rowCacheBytes, 0, waitingBytes);
    start(small);
  }

  void start(SimulatedCluster unstarted) {
    cluster = unstarted;
    cluster.decoder = bytes -> updates.get(ByteBuffer.wrap(bytes).getInt());
    cluster.startAll();
    cluster.time.advanceMillis(2_000);
    nodes = cluster.preferenceList(KEY);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  boolean holds(int node, int field) {
    EntryId id = ElementId.of(TestUpdates.key(KEY), ElementKind.FIELD.stored(name(field)));
    return Element.isIn(
        RowProbe.row(id, place -> nodes.get(node).disk.get(NodeStore.ROWS, place)).row());
  }

  int stored(int node, Table table) {
    int count = 0;
    try (StorageIterator all = nodes.get(node).disk.iterate(table, null, null)) {
      while (all.next()) {
        count++;
      }
    }
    return count;
  }

  void fill(int from, int to) {
    for (int next = from; next < to; next += 1_000) {
      int first = next;
      write(key -> {
        IntStream.range(first, Math.min(to, first + 1_000))
            .forEach(i -> fields(key).put(new Element(name(i), new byte[20])));
      });
    }
  }

  void remove(int... fields) {
    write(key -> {
      for (int field : fields) {
        fields(key).remove(name(field));
      }
    });
  }

  long size(int node) {
    return query(node, key -> fields(key).size());
  }

  void write(Consumer<Draft> command) {
    write(0, command);
  }

  void write(int node, Consumer<Draft> command) {
    run(
        node,
        Kind.READ_MODIFY_WRITE,
        key -> {
          command.accept(key);
          return 0;
        });
  }

  /** What a query finds. */
  <T> T show(int node, Function<Draft, T> query) {
    AtomicReference<T> found = new AtomicReference<>();
    query(
        node,
        key -> {
          found.set(query.apply(key));
          return 0;
        });
    return found.get();
  }

  long query(int node, ToLongFunction<Draft> command) {
    return valueOf(attemptQuery(node, command));
  }

  long run(int node, Kind kind, ToLongFunction<Draft> command) {
    return valueOf(attempt(node, kind, command));
  }

  Result<byte[]> attemptQuery(int node, ToLongFunction<Draft> command) {
    QueryRequest<byte[]> request =
        new QueryRequest<>(
            List.of(TestUpdates.key(KEY)), update(command), QueryRequest.COORDINATOR);
    return cluster.call(done -> nodes.get(node).node.coordinator().query(request, done), "query");
  }

  private static long valueOf(Result<byte[]> result) {
    assertNull(result.failure());
    return ByteBuffer.wrap(result.value()).getLong();
  }

  Result<byte[]> attempt(int node, Kind kind, ToLongFunction<Draft> command) {
    return cluster.write(nodes.get(node).index, KEY, kind, update(command), VersionVector.EMPTY);
  }

  /** Begins a write at the first owner, and does not wait for its answer. */
  void begin(Consumer<Draft> command) {
    TestUpdate update =
        update(key -> {
          command.accept(key);
          return 0;
        });
    WriteRequest<byte[]> request =
        new WriteRequest<>(
            List.of(TestUpdates.key(KEY)), Kind.READ_MODIFY_WRITE, update, VersionVector.EMPTY, 0);
    nodes.get(0).node.coordinator().write(request, result -> {});
  }

  TestUpdate update(ToLongFunction<Draft> command) {
    int number = updates.size();
    updates.add(
        new TestUpdate.OfElements() {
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
    return updates.get(number);
  }

  static byte[] name(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  static Elements fields(Draft key) {
    return key.elements(ElementKind.FIELD);
  }
}
