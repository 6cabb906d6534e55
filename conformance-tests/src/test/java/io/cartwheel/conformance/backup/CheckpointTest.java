package io.cartwheel.conformance.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** BGSAVE, LASTSAVE and SHUTDOWN, and what the copies are good for. */
@Timeout(180)
@Tag("engines")
@Tag("long")
@Tag("faults")
class CheckpointTest {
  private static List<Path> copies(TestNode node) {
    Path directory = node.dataDirectory().resolve("checkpoints");
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> found = Files.list(directory)) {
      // One that is not yet complete has another name.
      return found.filter(copy -> copy.getFileName().toString().matches("\\d+")).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void copiesOfAllNodes_areTheClusterAsItWas() throws IOException {
    try (TestCluster cluster = TestCluster.start(3)) {
      try (RawClient client = new RawClient(cluster.node(0).port())) {
        for (int i = 0; i < 100; i++) {
          assertEquals("+OK", client.ask("SET", "saved:" + i, "before"));
        }
        long before = Long.parseLong(client.ask("LASTSAVE").substring(1));
        assertEquals("+Background saving started", client.ask("BGSAVE"));
        Await.until(
            "a copy of each node",
            60_000,
            () -> cluster.nodes().stream().allMatch(node -> copies(node).size() == 1));
        Await.until(
            "LASTSAVE moves on",
            10_000,
            () -> Long.parseLong(client.ask("LASTSAVE").substring(1)) > before);
        for (int i = 0; i < 100; i++) {
          assertEquals("+OK", client.ask("SET", "saved:" + i, "after"));
        }
      }
      for (TestNode node : cluster.nodes()) {
        try (RawClient client = new RawClient(node.port())) {
          client.send("SHUTDOWN", "NOSAVE");
          assertTrue(client.isClosedByServer());
        }
        assertEquals(0, node.awaitEnd(), node.log());
      }
      for (TestNode node : cluster.nodes()) {
        node.with("cartwheel.node.data-dir=" + copies(node).get(0)).start();
      }
      cluster.nodes().forEach(TestNode::awaitServing);
      try (RawClient client = new RawClient(cluster.node(1).port())) {
        for (int i = 0; i < 100; i++) {
          assertEquals("$6 before", client.ask("GET", "saved:" + i));
        }
      }
    }
  }
}
