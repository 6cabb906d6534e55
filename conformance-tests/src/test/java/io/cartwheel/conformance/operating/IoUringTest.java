package io.cartwheel.conformance.operating;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cartwheel.conformance.faults.KillTest;
import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import io.netty.channel.uring.IoUring;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Nodes with {@code node.io = io_uring}. */
@Timeout(90)
@Tag("long")
@Tag("compatibility")
class IoUringTest {
  private static final String SETTING = "cartwheel.node.io=io_uring";

  /** More than a socket holds. */
  private static final String LARGE = "0123456789abcde".repeat(500_000);

  @Test
  void threeNodes_serveSmallAndLargeValuesOverAKillAndAReturn() throws IOException {
    assumeTrue(IoUring.isAvailable(), "io_uring is not tested: this machine has none");
    try (TestCluster cluster = TestCluster.prepare(3, KillTest.PATIENT)) {
      cluster.nodes().forEach(node -> node.with(SETTING).start());
      cluster.nodes().forEach(TestNode::awaitServing);
      FaultyCluster.awaitReachable(cluster, 3);
      TestNode victim = cluster.node(2);
      assertTrue(ask(victim, "INFO", "server").contains("multiplexing_api:io_uring"));
      assertEquals("OK", ask(victim, "SET", "small", "before"));
      assertEquals("OK", ask(victim, "SET", "large", LARGE));

      victim.kill();
      assertEquals("before", ask(cluster.node(0), "GET", "small"));
      assertEquals("OK", ask(cluster.node(1), "SET", "small", "meanwhile"));
      victim.start().awaitServing();
      FaultyCluster.awaitReachable(cluster, 3);

      for (TestNode node : cluster.nodes()) {
        assertEquals("meanwhile", ask(node, "GET", "small"));
        assertTrue(LARGE.equals(ask(node, "GET", "large")), "the large value differs");
      }
    }
  }

  @Test
  void whereItDoesNotWork_theStartEndsWithTheReason() {
    try (TestCluster cluster = TestCluster.prepare(1, SETTING)) {
      TestNode node = cluster.node(0).withJvmOption("-Dio.netty.transport.noNative=true").start();

      assertNotEquals(0, node.awaitEnd());
      assertTrue(node.log().contains("io_uring does not work on this machine: Native"), node.log());
    }
  }

  private static String ask(TestNode node, String... words) throws IOException {
    try (RawClient client = new RawClient(node.port())) {
      return RawClient.text(client.call(words));
    }
  }
}
