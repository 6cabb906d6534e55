package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.storage.StorageEngine;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Write stalls of RocksDB itself, under real sockets and threads: its flushes are held up. */
@Tag("long")
@Tag("storage")
class RocksDbStallTest {
  private static final int NODES = NettyCluster.SIZE;
  private static final int KEYS = 30;

  @TempDir private Path directory;
  private NettyCluster cluster;

  /** Those whose RocksDB neither flushes nor compacts. */
  private final List<StorageEngine> held = new ArrayList<>();

  @BeforeEach
  void start() throws IOException {
    cluster = new NettyCluster(directory);
    // For busy machines.
    cluster.timeouts = TestSettings.timeouts(5_000, 500, 1_000, 200, 3_000);
    cluster.engineSettings = Map.of("log", "no", "memtable-size", "1 MiB", "memtables", "2");
    cluster.startAll();
  }

  @AfterEach
  void close() throws ReflectiveOperationException {
    letGo();
    cluster.close();
  }

  private void letGo() throws ReflectiveOperationException {
    for (StorageEngine engine : held) {
      onRocksDb(engine, "continueBackgroundWork");
    }
    held.clear();
  }

  @Test
  void stalledNode_isServedAroundAndSeenByAll() throws ReflectiveOperationException {
    setAll("old");
    stall(1);
    long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(4_500);
    for (int round = 0; System.nanoTime() < until; round++) {
      setAll("new" + round);
      for (int i = 0; i < KEYS; i++) {
        assertEquals(List.of("new" + round), cluster.values(i % NODES, "k" + i));
      }
      assertTrue(cluster.allSeeEachOther(), "round " + round);
    }
    assertTrue(stalledShards(1) > 0, "it was no stall");
  }

  @Test
  void stalledEverywhere_isBusyOnWritesWhileReadsGoOnUntilItEnds()
      throws ReflectiveOperationException {
    setAll("old");
    for (int node = 0; node < NODES; node++) {
      stall(node);
    }
    long begun = System.nanoTime();
    for (int round = 0; round < 5; round++) {
      for (int i = 0; i < KEYS; i++) {
        assertInstanceOf(Failure.Busy.class, cluster.set(i % NODES, "k" + i, "new").failure());
        assertEquals(List.of("old"), cluster.values(i % NODES, "k" + i));
      }
      assertTrue(cluster.allSeeEachOther(), "round " + round);
    }
    long millisEach = (System.nanoTime() - begun) / 1_000_000 / (5L * KEYS);
    assertTrue(millisEach < 100, millisEach + " ms for a refused write and a read");

    letGo();
    for (int i = 0; i < KEYS; i++) {
      int key = i;
      NettyCluster.await(
          () -> cluster.set(key % NODES, "k" + key, "after").failure() == null, "recovery");
      assertEquals(List.of("after"), cluster.values(key % NODES, "k" + key));
    }
  }

  /** Holds up the flushes of a node, and writes until all its shards say no. */
  private void stall(int index) throws ReflectiveOperationException {
    onRocksDb(cluster.engines[index], "pauseBackgroundWork");
    held.add(cluster.engines[index]);
    String value = "v".repeat(50_000);
    AtomicInteger ended = new AtomicInteger();
    int begun = 0;
    while (stalledShards(index) < 2) {
      assertTrue(begun < 1_000, "no stall");
      cluster.write(index, "fill" + begun, Kind.PLAIN, value, result -> ended.incrementAndGet());
      begun++;
      LockSupport.parkNanos(2_000_000);
    }
    int all = begun;
    NettyCluster.await(() -> ended.get() == all, "end of the writes that made it");
    for (int other = index + 1; other < NODES; other++) {
      int flushing = other;
      NettyCluster.await(
          () -> stalledShards(flushing) == 0, "end of what n" + other + " had to flush");
    }
  }

  private long stalledShards(int index) {
    return cluster.metrics[index].counter("storage.stalled").getCount();
  }

  /** By reflection: only the storage module may know which engine it is. */
  private static void onRocksDb(StorageEngine engine, String method)
      throws ReflectiveOperationException {
    Field field = engine.getClass().getDeclaredField("db");
    field.setAccessible(true);
    Object db = field.get(engine);
    db.getClass().getMethod(method).invoke(db);
  }

  private void setAll(String value) {
    for (int i = 0; i < KEYS; i++) {
      assertNull(cluster.set(i % NODES, "k" + i, value).failure(), "k" + i);
    }
  }
}
