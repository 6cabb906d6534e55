package io.cartwheel.conformance.faults;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.backup.BackupTool;
import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.injection.FileDamage;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Data directories that a node must not simply use: damaged beyond its own help, or outdated. */
@Tag("long")
@Tag("faults")
@Timeout(600)
class SalvageCommandTest {
  private static final int KEYS = 1_000;
  private static final int TIMEOUT_MILLIS = 120_000;

  private final SplittableRandom random = new SplittableRandom(1);

  @Test
  void onlyNode_stopsAtABadBlock_untilAnOperatorSalvagesIt() throws Exception {
    try (TestCluster cluster = TestCluster.start(1)) {
      TestNode node = fillAndStop(cluster);
      assertTrue(salvage(node).ok().text().contains("No damage found"));
      Path file = FileDamage.tableFilesWith("key:", node.dataDirectory()).get(0);
      FileDamage.FLIPPED_BIT.inflictOn(file, random);
      byte[] damaged = Files.readAllBytes(file);

      assertStops(node, file.toString(), "no second copy");
      BackupTool dryRun = salvage(node, "--dry-run");
      assertEquals(1, dryRun.exitCode());
      assertTrue(dryRun.text().contains("lost: keys in slots"), dryRun.text());
      assertArrayEquals(damaged, Files.readAllBytes(file));

      String report = salvage(node).ok().text();
      System.out.println(report);
      int left = keysAt(node.start().awaitServing());
      assertTrue(left > KEYS - 30 && left < KEYS, left + " keys are left");
      try (Stream<Path> files = Files.list(node.dataDirectory())) {
        assertTrue(files.anyMatch(one -> report.contains("stay in " + one + " ")), report);
      }
      assertTrue(salvage(node).text().contains("is open in another process"));
    }
  }

  @Test
  void damagedMetaOrManifest_stopsTheNode_untilAnOperatorSalvagesIt() throws Exception {
    try (TestCluster cluster = TestCluster.start(1)) {
      TestNode node = fillAndStop(cluster);
      Path meta = FileDamage.tableFilesWith("directory/", node.dataDirectory()).get(0);
      FileDamage.TRUNCATED.inflictOn(meta, random);

      assertStops(node, meta.toString(), "the table meta");
      assertTrue(salvage(node).ok().text().contains("starts as a new node"));
      assertEquals(KEYS, keysAt(node.start().awaitServing()));

      node.stop();
      Path data = node.dataDirectory().resolve("data");
      Path manifest = data.resolve(Files.readString(data.resolve("CURRENT")).strip());
      FileDamage.FLIPPED_BIT.inflictOn(manifest, random);
      assertStops(node, manifest.getFileName().toString());
      assertFalse(salvage(node).ok().text().contains("lost"));
      assertEquals(KEYS, keysAt(node.start().awaitServing()));

      node.stop();
      Files.move(node.dataDirectory().resolve("log"), cluster.directory().resolve("elsewhere"));
      BackupTool dryRun = salvage(node, "--dry-run");
      assertEquals(1, dryRun.exitCode());
      assertTrue(dryRun.text().contains("storage.rocksdb.wal-recovery"), dryRun.text());
    }
  }

  @Test
  void keepOlder_recoversTheRowsThatAllNodesHaveRemovedByThemselves() throws Exception {
    try (TestCluster cluster = TestCluster.start(2, "cartwheel.cluster.partitions=16")) {
      FaultyCluster.awaitWhole(cluster);
      fill(cluster.node(0), "key:");
      cluster.nodes().forEach(node -> assertEquals("+OK", node.ask("SAVE")));
      fill(cluster.node(0), "LATEST:");
      cluster.nodes().forEach(TestNode::stop);
      for (TestNode node : cluster.nodes()) {
        List<Path> files = FileDamage.tableFilesWith("LATEST:", node.dataDirectory());
        files.retainAll(FileDamage.filesOfRows(node.dataDirectory()));
        FileDamage.TRUNCATED.inflictOn(files.get(0), random);
        node.start();
      }
      Await.until(
          "a node finds no good copy",
          TIMEOUT_MILLIS,
          () -> cluster.nodes().stream().anyMatch(TestNode::hasEndedByItself));
      cluster.nodes().forEach(TestNode::stop);

      for (TestNode node : cluster.nodes()) {
        assertTrue(salvage(node, "--dry-run").text().contains("--keep-older would recover"));
        assertTrue(salvage(node, "--keep-older").ok().text().contains("Recovered"));
        node.start();
      }

      FaultyCluster.awaitWhole(cluster);
      assertEquals(KEYS, keysAt(cluster.node(0)));
    }
  }

  @Test
  void oldSnapshot_rejoinsByItself_butAMovedDirectoryIsTheOriginal() throws Exception {
    try (TestCluster cluster = TestCluster.start(3)) {
      FaultyCluster.awaitWhole(cluster);
      TestNode node = fillAndStop(cluster);
      Path snapshot = cluster.directory().resolve("snapshot");
      copy(node.dataDirectory(), snapshot);
      node.deleteData();
      copy(snapshot, node.dataDirectory());
      node.start();
      FaultyCluster.awaitWhole(cluster);
      assertEquals(":1", node.ask("DEL", "key:0"));
      node.stop();
      assertFalse(node.log().contains("old copy"), node.log());

      node.deleteData();
      copy(snapshot, node.dataDirectory());
      node.start();

      Await.quietly(
          "the copy rejoins",
          TIMEOUT_MILLIS,
          () -> node.log().contains("is an old copy of cluster"));
      FaultyCluster.awaitWhole(cluster);
      assertEquals(":0", node.ask("EXISTS", "key:0"));
      assertEquals(KEYS - 1, keysAt(node));
    }
  }

  private TestNode fillAndStop(TestCluster cluster) throws IOException {
    TestNode node = cluster.node(0);
    fill(node, "key:");
    node.stop();
    return node;
  }

  private void fill(TestNode node, String prefix) throws IOException {
    try (RawClient client = node.connect(TIMEOUT_MILLIS)) {
      for (int i = 0; i < KEYS; i++) {
        byte[] value = new byte[200];
        random.nextBytes(value);
        client.send("SET", prefix + i, HexFormat.of().formatHex(value));
      }
      for (int i = 0; i < KEYS; i++) {
        assertEquals("+OK\r\n", client.read());
      }
    }
  }

  /** Reads all rows, unless the node ends before. */
  private static void assertStops(TestNode node, String... words) {
    int earlier = node.log().length();
    node.start();
    Await.quietly(
        "the node stops",
        TIMEOUT_MILLIS,
        () -> !node.process().isAlive() || node.ask("KEYS", "none").isEmpty());
    assertEquals(1, node.awaitEnd());
    String last = node.log().substring(earlier).lines().reduce("", (before, line) -> line);
    System.out.println(last);
    Stream.concat(Stream.of(words), Stream.of("discarded nothing", "cartwheel salvage"))
        .forEach(word -> assertTrue(last.contains(word), last));
  }

  private static int keysAt(TestNode node) throws IOException {
    try (RawClient client = node.connect(TIMEOUT_MILLIS)) {
      return RawClient.elements(client.call("KEYS", "key:*")).size();
    }
  }

  private static BackupTool salvage(TestNode node, String... options) throws Exception {
    List<String> words =
        new ArrayList<>(List.of("salvage", "-Dcartwheel.node.data-dir=" + node.dataDirectory()));
    words.addAll(List.of(options));
    return BackupTool.runWith(Map.of(), words.toArray());
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }
}
