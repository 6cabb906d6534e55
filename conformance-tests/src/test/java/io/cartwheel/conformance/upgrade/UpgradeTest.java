package io.cartwheel.conformance.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.node.Node;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.conformance.faults.KillTest;
import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.conformance.workload.Load;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageEngines;
import io.cartwheel.storage.StorageIterator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades a cluster from this build to the {@link NextRelease}, while clients write and read. */
@Timeout(600)
@Tag("slow")
class UpgradeTest {
  private static final int CURRENT = DataFormat.SUPPORTED.newest();
  private static final int NEXT = CURRENT + 1;
  private static final int OPERATIONS = 200;
  private static final int OLD_HINT_BYTES = 12;
  private static final int NEW_HINT_BYTES = 10;

  @TempDir private Path nextRelease;

  private final List<Load> loads = new ArrayList<>();
  private TestCluster cluster;

  @Test
  void patch_appliesToTheSources() throws IOException {
    assertFalse(NextRelease.sources().isEmpty());
  }

  @Test
  @Tag("long")
  @Tag("upgrade")
  void upgradeRollbackAndFinalize_failNoRequestAtTheOtherNodes() throws IOException {
    NextRelease.compile(nextRelease);
    try (TestCluster started = TestCluster.start(3, KillTest.PATIENT)) {
      cluster = started;
      FaultyCluster.awaitWhole(cluster);
      restartUnderLoad(upgraded(0));
      restartUnderLoad(upgraded(1));
      PreviousRelease.awaitStatus(cluster, status(CURRENT, "mixed"));
      assertTrue(ask(0, "RING", "UPGRADE", "FINALIZE").contains("upgrade them"));
      restartUnderLoad(upgraded(2));
      PreviousRelease.awaitStatus(cluster, status(CURRENT, "ready"));
      assertTrue(ask(0, "INFO", "ring").contains("upgrade_pending:1"));
      assertEquals(Set.of(OLD_HINT_BYTES), stopWithHints());
      cluster.node(0).start();
      cluster.node(2).start();
      FaultyCluster.awaitWhole(cluster);

      restartUnderLoad(cluster.node(1).withOwnClasses());
      PreviousRelease.awaitStatus(cluster, status(CURRENT, "mixed"));
      restartUnderLoad(upgraded(1));

      Load load = startLoad(cluster.nodes());
      assertEquals("+OK", ask(1, "RING", "UPGRADE", "FINALIZE"));
      finish(load);
      PreviousRelease.awaitStatus(cluster, status(NEXT, "finalized"));
      assertEquals(Set.of(NEW_HINT_BYTES), stopWithHints());

      assertOldBuildRefusesToStart(cluster.node(0));
      upgraded(0).start();
      assertOldBuildCannotJoin(cluster.node(2));
      upgraded(2).start();
      FaultyCluster.awaitWhole(cluster);
      PreviousRelease.awaitStatus(cluster, status(NEXT, "finalized"));
      for (TestNode node : cluster.nodes()) {
        assertFalse(node.log().contains("it sent a message of type"), node.log());
        for (Load earlier : loads) {
          assertEquals(List.of(), earlier.check(node.port()));
        }
      }
    } finally {
      loads.forEach(Load::close);
    }
  }

  private static String status(int active, String state) {
    return "version=" + active + " state=" + state + " target=" + NEXT;
  }

  private TestNode upgraded(int index) {
    return cluster.node(index).withClasses(nextRelease);
  }

  /** The steps of the manual. */
  private void restartUnderLoad(TestNode node) throws IOException {
    int index = cluster.nodes().indexOf(node);
    Await.until("it is safe to stop", 60_000, () -> ask(index, "RING", "OKTOSTOP").equals("+OK"));
    Load load = startLoad(cluster.nodes().stream().filter(other -> other != node).toList());
    node.stop();
    load.awaitMore(OPERATIONS);
    node.start();
    FaultyCluster.awaitWhole(cluster);
    finish(load);
  }

  private Load startLoad(List<TestNode> at) {
    int[] ports = at.stream().mapToInt(TestNode::port).toArray();
    Load load = new Load();
    loads.add(load);
    load.plain("plain" + loads.size() + ":", ports).increments(counter(), ports);
    load.awaitMore(OPERATIONS);
    return load;
  }

  private void finish(Load load) {
    load.awaitMore(OPERATIONS);
    load.stop();
    assertEquals(List.of(), load.complaints());
    assertEquals(0, load.uncertainIncrements(counter()));
  }

  private String counter() {
    return "counter" + loads.size();
  }

  /** Stops node 2, and then node 0 with hints for it. Returns the lengths of the stored hints. */
  private Set<Integer> stopWithHints() throws IOException {
    cluster.node(2).stop();
    for (int i = 0; i < 50; i++) {
      assertEquals("+OK", ask(0, "SET", "hinted" + i, "value"));
    }
    cluster.node(0).stop();
    Set<Integer> lengths = new TreeSet<>();
    Path directory = cluster.node(0).dataDirectory();
    try (StorageEngine engine = StorageEngines.open("rocksdb", directory, Node.TABLES, Map.of());
        StorageIterator hints = engine.iterate(NodeStore.HINTS, null, null)) {
      while (hints.next()) {
        lengths.add(hints.value().length);
      }
    }
    return lengths;
  }

  private static void assertOldBuildRefusesToStart(TestNode node) throws IOException {
    Map<Path, String> before = files(node.dataDirectory());
    assertEquals(1, node.withOwnClasses().start().awaitEnd());
    assertTrue(node.log().contains("start a release that supports version " + NEXT), node.log());
    assertEquals(before, files(node.dataDirectory()));
  }

  private void assertOldBuildCannotJoin(TestNode node) {
    node.deleteData();
    node.withOwnClasses().start();
    int index = cluster.nodes().indexOf(node);
    Await.quietly(
        "the old build says why it cannot join",
        60_000,
        () ->
            ask(index, "INFO", "ring").contains("supports " + DataFormat.SUPPORTED + "; upgrade "));
    node.stop();
  }

  private static Map<Path, String> files(Path directory) throws IOException {
    Map<Path, String> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path file : all.toList()) {
        files.put(file, Files.size(file) + " " + Files.getLastModifiedTime(file));
      }
    }
    return files;
  }

  private String ask(int node, String... words) throws IOException {
    try (RawClient client = new RawClient(cluster.node(node).port())) {
      return client.ask(words);
    }
  }
}
