package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.replica.RowProbe;
import io.cartwheel.cluster.replica.rows.disk.SplitRecords;
import io.cartwheel.cluster.version.BlockLayout;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.VersionVector;
import io.cartwheel.storage.StorageIterator;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** For tests of one large string in a simulated cluster. */
abstract class EditedStrings {
  static final String KEY = "large";
  static final int BLOCK_BYTES = BlockLayout.DEFAULT.blockBytes();
  static final int BLOCKS = 64;
  static final int LENGTH = BLOCKS * BLOCK_BYTES;

  @TempDir Path directory;
  SimulatedCluster cluster;

  /** By the key's preference list. */
  List<Machine> nodes;

  /** What the key should hold. */
  final StringBuilder expected = new StringBuilder("x".repeat(LENGTH));

  /** Starts the cluster, and sets the key with a plain write. */
  void start(SimulatedCluster unstarted) {
    cluster = unstarted;
    cluster.startAll();
    cluster.time.advanceMillis(2_000);
    nodes = cluster.preferenceList(KEY);
    assertNull(cluster.set(nodes.get(0).index, KEY, expected.toString()).failure());
    cluster.time.advanceMillis(100);
  }

  void start(int size) {
    start(new SimulatedCluster(directory, 1, size, 1));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  void edit(int offset, String text) {
    write("SETRANGE " + offset + " " + text);
    expected.append("\0".repeat(Math.max(0, offset + text.length() - expected.length())));
    expected.replace(offset, offset + text.length(), text);
  }

  void write(String update) {
    assertNull(
        cluster
            .write(
                nodes.get(0).index,
                KEY,
                Kind.READ_MODIFY_WRITE,
                TestUpdates.of(update),
                VersionVector.EMPTY)
            .failure());
  }

  boolean holdsExpected(Machine node) {
    Row row = node.row(KEY);
    return row.count() == 1
        && row.sibling(0).form() == Sibling.Form.VALUE
        && TestUpdates.text(row.sibling(0).value()).contentEquals(expected);
  }

  void awaitExpected(List<Machine> owners) {
    cluster.awaitLasting(() -> owners.stream().allMatch(this::holdsExpected), "equal bytes");
  }

  void awaitBlocks(int count) {
    cluster.awaitLasting(
        () -> nodes.stream().allMatch(node -> blocksAt(node) == count), count + " blocks");
  }

  void assertReadAt(Machine node) {
    assertEquals(List.of(expected.toString()), cluster.values(node.index, KEY));
  }

  static int blocksAt(Machine node) {
    int blocks = 0;
    try (StorageIterator records = node.disk.iterate(RowProbe.ROWS, null, null)) {
      while (records.next()) {
        blocks += SplitRecords.isBlock(records.key()) ? 1 : 0;
      }
    }
    return blocks;
  }

  void restart(Machine node) {
    node.kill();
    node.start();
    cluster.await(cluster::allSeeEachOther, "connections");
  }
}
