package io.cartwheel.conformance.operating;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.faults.KillTest;
import io.cartwheel.conformance.injection.RollingRestart;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Nodes are drained and restarted one after the other, and no request at the others may fail. */
@Tag("long")
@Tag("faults")
@Timeout(600)
class RollingRestartTest {
  private static final int WAIT_MILLIS = 60_000;
  private static final int EXIT_AFTER_SIGTERM = 143;

  @Test
  void sigterm_failsNoRequestAtOtherNodes() throws IOException {
    restartEach(node -> assertEquals(EXIT_AFTER_SIGTERM, node.stop()));
  }

  @Test
  void killOfADrainedNode_failsNoRequestAtOtherNodes() throws IOException {
    restartEach(node -> {
      assertEquals("+OK", node.ask("RING", "DRAIN"));
      node.kill();
    });
  }

  @Test
  void drainedNode_isLeftByBalancersSentinelsAndClusterClients() throws IOException {
    try (TestCluster cluster = TestCluster.startWithSentinels(3, KillTest.PATIENT)) {
      TestNode drained = cluster.node(0);
      TestNode other = cluster.node(1);
      drained.awaitSafeToStop();
      Await.until("it is the master", WAIT_MILLIS, () -> isMaster(drained, other));
      for (int i = 0; i < 30; i++) {
        other.ask("SET", "key" + i, "value");
      }

      assertEquals("+OK", drained.ask("RING", "DRAIN"));
      assertEquals(503, readiness(drained));
      assertEquals(200, readiness(other));
      assertFalse(hasSlots(drained, other));
      assertTrue(other.ask("RING", "OKTOSTOP").startsWith("-UNSAFE"));
      Await.until("another is the master", WAIT_MILLIS, () -> isMaster(other, other));
      assertEquals(0, keysAtClusterPort(drained));
      assertEquals(30, keysAtClusterPort(other) + keysAtClusterPort(cluster.node(2)));

      assertEquals("+OK", drained.ask("RING", "UNDRAIN"));
      assertEquals(200, readiness(drained));
      assertTrue(hasSlots(drained, other));
      other.awaitSafeToStop();
    }
  }

  private static void restartEach(Consumer<TestNode> stop) throws IOException {
    try (TestCluster cluster = TestCluster.start(3, KillTest.PATIENT)) {
      RollingRestart.underStrictLoad(cluster.nodes(), stop);
    }
  }

  /** By its id, because a port can equal the number of a slot. */
  private static boolean hasSlots(TestNode node, TestNode asked) {
    return asked.ask("CLUSTER", "SLOTS").contains(node.ask("CLUSTER", "MYID"));
  }

  private static boolean isMaster(TestNode node, TestNode asked) throws IOException {
    try (RawClient sentinel = new RawClient(asked.sentinelPort())) {
      return sentinel
          .ask("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster")
          .endsWith(" " + node.port());
    }
  }

  private static int keysAtClusterPort(TestNode node) throws IOException {
    try (RawClient client = new RawClient(node.clusterPort())) {
      return RawClient.elements(client.call("KEYS", "*")).size();
    }
  }

  private static int readiness(TestNode node) throws IOException {
    URI ready = URI.create("http://" + node.httpAddress() + "/health/ready");
    HttpURLConnection connection = (HttpURLConnection) ready.toURL().openConnection();
    try {
      return connection.getResponseCode();
    } finally {
      connection.disconnect();
    }
  }
}
