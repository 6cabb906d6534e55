package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.message.ExchangeMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.ReadMessages;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.ring.Keyspaces;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A small collection is one record, and nothing but the disk shows which form a replica has. */
class PackedCollectionsTest extends OneCollection {
  private static final int LIMIT = Pack.Limits.DEFAULTS.elements();

  @Test
  void everyKind_isOneRecordUpToTheLimit_alsoAfterARestart() {
    start(1);
    for (ElementKind kind : ElementKind.values()) {
      write(key -> {
        key.delete();
        for (int i = 0; i < LIMIT; i++) {
          key.elements(kind).put(new Element(name(i), new byte[20]));
        }
      });
      assertPacked(0);

      restart(0, Pack.Limits.DEFAULTS);

      assertEquals(LIMIT, query(0, key -> key.elements(kind).byName().range(0, 99).size()));
    }
  }

  @Test
  void oneElementMore_orALongValue_unpacksIt() {
    start(1);
    fill(0, LIMIT);
    fill(LIMIT, LIMIT + 1);
    assertEquals(1 + LIMIT + 1, stored(0, NodeStore.ROWS));
    restart(0, Pack.Limits.DEFAULTS);
    assertEquals(LIMIT + 1, readAll(0));

    write(Draft::delete);
    cluster.time.advanceMillis(200);
    fill(0, 2);
    cluster.time.advanceMillis(200);
    assertPacked(0);
    write(key -> fields(key).put(new Element(name(0), new byte[Pack.Limits.DEFAULTS.bytes()])));
    assertEquals(1 + 2, stored(0, NodeStore.ROWS));
    assertEquals(2, readAll(0));
  }

  @Test
  void unpackedSmallCollection_isReadAsItIs_andPackedByAWrite() {
    start(1);
    restart(0, Pack.Limits.NONE);
    fill(0, 3);
    restart(0, Pack.Limits.DEFAULTS);
    assertEquals(3, readAll(0));
    assertEquals(1 + 3, stored(0, NodeStore.ROWS));

    fill(3, 4);
    cluster.time.advanceMillis(100);

    assertPacked(0);
    restart(0, Pack.Limits.DEFAULTS);
    assertEquals(4, readAll(0));
  }

  @Test
  void coldPack_isReadOnceByEachReplica_forAQueryOrAWrite() {
    start(3);
    fill(0, 3);
    for (Runnable command :
        List.<Runnable>of(() -> assertEquals(3, readAll(0)), () -> fill(1, 2))) {
      cluster.time.advanceMillis(2_000);
      nodes.forEach(Machine::kill);
      nodes.forEach(Machine::start);
      cluster.time.advanceMillis(2_000);
      nodes.forEach(node -> node.disk.isCold = true);
      nodes.forEach(node -> node.disk.coldGets.set(0));

      command.run();
      cluster.time.advanceMillis(50);

      List<Integer> reads = nodes.stream().map(node -> node.disk.coldGets.get()).toList();
      assertEquals(1, Collections.max(reads), "reads by node: " + reads);
    }
  }

  @Test
  void lowerLimit_leavesAPackReadable_untilAWriteUnpacksIt() {
    start(1);
    fill(0, LIMIT);
    restart(0, Pack.Limits.NONE);
    assertEquals(LIMIT, readAll(0));
    assertPacked(0);

    remove(0);

    assertEquals(1 + LIMIT, stored(0, NodeStore.ROWS));
    assertEquals(LIMIT - 1, readAll(0));
  }

  @Test
  void delete_emptiesThePackInItsOwnCommit_andASnapshotStillShowsAll() {
    start(1);
    fill(0, 5);
    long snapshot = query(0, Draft::snapshot);
    int walks = nodes.get(0).disk.walks.get();

    write(Draft::delete);

    assertFalse(holds(0, 0));
    assertEquals(walks, nodes.get(0).disk.walks.get());
    assertEquals(
        5,
        query(
            0,
            key -> {
              Draft old = key.ofSnapshot(snapshot, key.execution().nowMillis());
              return fields(old).byName().range(0, 9).size();
            }));
  }

  @Test
  void collectionThatOutgrowsItsPackWhileTheEngineStalls_isStoredWhole() {
    start(1);
    fill(0, LIMIT - 1);
    nodes.get(0).setDiskStalled(true);
    for (int field : new int[] {LIMIT - 1, LIMIT}) {
      begin(key -> fields(key).put(new Element(name(field), new byte[1])));
      cluster.time.advanceMillis(5);
    }
    nodes.get(0).setDiskStalled(false);
    cluster.time.advanceMillis(100);

    restart(0, Pack.Limits.DEFAULTS);

    assertEquals(LIMIT + 1, readAll(0));
  }

  @Test
  void replicasOfDifferentForms_compareAsEqual() {
    start(3);
    restart(1, Pack.Limits.NONE);
    fill(0, 5);
    remove(2);
    cluster.time.advanceMillis(100);
    assertPacked(0);
    assertEquals(1 + 5, stored(1, NodeStore.ROWS));
    List<Message> repairs = new ArrayList<>();
    cluster.onMessage =
        message -> {
          if (message instanceof ReadMessages.CompareElements
              || message instanceof ExchangeMessages.CompareRows) {
            repairs.add(message);
          }
        };

    restart(0, Pack.Limits.DEFAULTS);
    restart(1, Pack.Limits.NONE);

    IntStream.range(0, 3).forEach(node -> assertEquals(4, readAll(node)));
    assertEquals(List.of(), repairs);
  }

  @Test
  void twoPacksThatTogetherExceedTheLimit_mergeIntoOneUnpackedCollection() {
    SimulatedCluster either =
        new SimulatedCluster(
            directory, 1, 2, 1, new Keyspaces(List.of(SimulatedCluster.keyspace("", 2, 1, 1))));
    start(either);
    fill(0, 2);
    cluster.time.advanceMillis(100);
    for (int side = 0; side < 2; side++) {
      nodes.forEach(PackedCollectionsTest::killIfRunning);
      nodes.get(side).start();
      cluster.time.advanceMillis(5_000);
      int removed = side;
      int first = 100 * (1 + side);
      write(
          side,
          key -> {
            fields(key).remove(name(removed));
            for (int i = first; i < first + LIMIT - 2; i++) {
              fields(key).put(new Element(name(i), new byte[1]));
            }
          });
      assertPacked(side);
    }

    nodes.get(0).start();
    cluster.time.advanceMillis(5_000);

    for (int node = 0; node < 2; node++) {
      assertEquals(1 + 2 + 2 * (LIMIT - 2), stored(node, NodeStore.ROWS));
      assertEquals(2L * (LIMIT - 2), readAll(node));
      assertTrue(holds(node, 100) && holds(node, 200) && !holds(node, 0) && !holds(node, 1));
    }
  }

  private static void killIfRunning(Machine node) {
    if (node.isRunning()) {
      node.kill();
    }
  }

  private void restart(int node, Pack.Limits limits) {
    nodes.get(node).kill();
    cluster.limits = cluster.limits.withPacking(limits);
    nodes.get(node).start();
    cluster.time.advanceMillis(2_000);
  }

  private long readAll(int node) {
    return query(node, key -> fields(key).byName().range(0, Integer.MAX_VALUE).size());
  }

  private void assertPacked(int node) {
    assertEquals(1, stored(node, NodeStore.ROWS));
    assertEquals(0, stored(node, NodeStore.PAGES));
  }
}
