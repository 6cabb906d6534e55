package io.cartwheel.conformance.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a node does with real sockets when it wakes or stops, without a library in between. */
@Tag("long")
@Tag("faults")
@Tag("safety")
@Timeout(300)
class SignalsTest {
  private static final int PIPELINE = 20;

  @Test
  void wakingNode_dropsAbandonedPipelines_andStoppingNode_movesItsClients() throws Exception {
    try (Rig rig = new Rig(FaultyCluster.prepare(3, "cluster.partitions=32"), false)) {
      rig.cluster.awaitSettled();
      checkPause(rig, rig.cluster.node(0), rig.cluster.node(1));
      List<TestNode> nodes = rig.masterFirst();
      checkStop(nodes.get(0), nodes.get(1));
    }
  }

  private static void checkPause(Rig rig, TestNode node, TestNode other) throws IOException {
    try (RawClient known = new RawClient(node.port())) {
      assertEquals("+OK", known.ask("SET", "a", "first"));
      node.pause();
      Await.until("the node is missed", 60_000, () -> FaultyCluster.reachable(other) == 2);
      // More than the node's socket takes, so the close arrives only once the node reads on.
      for (int i = 0; i < 300; i++) {
        known.send("SET", "a", "x".repeat(1_000));
      }
      try (RawClient notYetAccepted = new RawClient(node.port())) {
        notYetAccepted.send("DEL", "a");
      }
    }
    assertEquals("+OK", other.ask("SET", "a", "new"));

    rig.repair(node);

    assertEquals("$3 new", other.ask("GET", "a"));
  }

  private static void checkStop(TestNode node, TestNode other) throws Exception {
    try (RawClient sentinel = new RawClient(node.sentinelPort());
        RawClient plain = new RawClient(node.port());
        RawClient worker = new RawClient(node.port());
        RawClient clusterWorker = new RawClient(node.clusterPort())) {
      sentinel.call("SUBSCRIBE", "+switch-master");
      worker.send("BRPOP", "jobs", "0");
      clusterWorker.send("BRPOP", "jobs", "0");
      Await.until(
          "both block", 60_000, () -> node.ask("INFO", "clients").contains("blocked_clients:2"));
      CompletableFuture<Integer> answered =
          CompletableFuture.supplyAsync(() -> countUntilClosed(plain));
      Await.until("the client counts", 60_000, () -> other.ask("EXISTS", "n").equals(":1"));

      assertEquals(143, node.stop());

      assertTrue(sentinel.read().contains("mymaster 127.0.0.1 " + node.port()));
      String moved = clusterWorker.read().strip();
      assertTrue(moved.startsWith("-MOVED ") && !moved.endsWith(":" + node.clusterPort()), moved);
      assertThrows(IOException.class, worker::read);
      assertEquals(
          ":" + answered.get(), other.ask("INCRBY", "n", "0"), "all that has run is answered");
    }
  }

  /** Keeps a pipeline full, so that commands are on their way at the close. */
  private static int countUntilClosed(RawClient client) {
    int answered = 0;
    try {
      for (int sent = 0; ; sent++) {
        client.send("INCR", "n");
        if (sent >= PIPELINE) {
          assertEquals(":" + (answered + 1), RawClient.shown(client.read()));
          answered++;
        }
      }
    } catch (IOException closed) {
      return answered;
    }
  }
}
