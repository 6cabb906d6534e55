package io.cartwheel.conformance.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checkpoints are started beside the cluster that they were taken of. */
@Tag("long")
@Tag("faults")
@Timeout(180)
class RestoreDrillTest {
  private static String ask(TestNode node, String... command) {
    try (RawClient client = new RawClient(node.port())) {
      return client.ask(command);
    } catch (IOException e) {
      return e.toString();
    }
  }

  private static void awaitState(TestNode node, String state) {
    Await.until(state, 60_000, () -> ask(node, "INFO", "ring").contains(state));
  }

  private static TestCluster named() {
    TestCluster cluster = TestCluster.prepare(3);
    for (int i = 0; i < 3; i++) {
      cluster.node(i).with("cartwheel.node.name=n" + i);
    }
    return cluster;
  }

  private static void start(TestCluster cluster) {
    cluster.nodes().forEach(TestNode::start);
    cluster.nodes().forEach(node -> awaitState(node, "state:ok"));
  }

  private static Path checkpoint(TestNode node) throws IOException {
    assertEquals("+OK", ask(node, "SAVE"));
    try (Stream<Path> copies = Files.list(node.dataDirectory().resolve("checkpoints"))) {
      return copies.findFirst().orElseThrow();
    }
  }

  @Test
  void flushInTheCopy_leavesTheOriginalAlone() throws IOException {
    try (TestCluster original = named()) {
      start(original);
      assertEquals("+OK", ask(original.node(0), "SET", "k", "v"));
      try (TestCluster drill = named()) {
        for (int i = 0; i < 3; i++) {
          Files.move(checkpoint(original.node(i)), drill.node(i).dataDirectory());
        }
        original.node(2).end();
        start(drill);
        assertEquals("$1 v", ask(drill.node(2), "GET", "k"));
        assertEquals("+OK", ask(drill.node(2), "FLUSHALL"));
        assertTrue(ask(original.node(0), "INFO", "ring").contains("members_reachable:2"));
      }
      assertEquals("$1 v", ask(original.node(0), "GET", "k"));
    }
  }

  @Test
  void singleCopy_rejoinsBySetting_unlessItIsTooOld() throws IOException {
    try (TestCluster cluster = named()) {
      start(cluster);
      assertEquals("+OK", ask(cluster.node(0), "SET", "k", "v"));
      TestNode node = cluster.node(2);
      Path copy = checkpoint(node);
      node.end();
      assertEquals(":1", ask(cluster.node(0), "DEL", "k"));

      node.with("cartwheel.node.data-dir=" + copy).start();
      awaitState(node, "cluster.rejoin is not set");
      assertTrue(ask(node, "CLUSTER", "INFO").contains("cluster_state:fail"));
      node.end();

      node.with("cartwheel.cluster.rejoin=yes", "cartwheel.tombstone.grace=1s").start();
      assertNotEquals(0, node.awaitEnd());
      assertTrue(node.log().contains("older than tombstone.grace"), node.log());

      node.with("cartwheel.tombstone.grace=1d").start();
      awaitState(node, "state:ok");
      assertEquals(":0", ask(node, "EXISTS", "k"));
    }
  }
}
