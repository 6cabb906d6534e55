package io.cartwheel.conformance.operating;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.backup.BackupTool;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A member that leaves the ring, as its clients see it. */
@Tag("slow")
@Timeout(300)
class LeavingMemberTest {
  @Test
  void clients_reconnectOnceToTheSamePort_andFindAGateway() throws Exception {
    try (TestCluster cluster = TestCluster.start(4)) {
      TestNode leaver = cluster.node(3);
      assertEquals("+OK", leaver.ask("CONFIG", "SET", "timeout", "777"));
      try (RawClient worker = leaver.connect(120_000)) {
        worker.send("BRPOP", "jobs", "0");
        Await.until(
            "the leave is planned",
            60_000,
            () -> leaver.ask("RING", "LEAVE", "127.0.0.1:" + leaver.port()).equals("+OK"));
        BackupTool.succeed("ring", "--port", leaver.port(), "--wait", "commit");

        assertTrue(worker.isClosedByServer());
      }

      try (RawClient client = leaver.connect(120_000)) {
        assertContains("this is a gateway", client.ask("RING", "DRAIN"));
        assertContains("777", client.ask("CONFIG", "GET", "timeout"));
        Await.until("the gateway serves", 60_000, () -> leaver.ask("SET", "k", "v").equals("+OK"));
        assertFalse(cluster.node(0).ask("RING", "NODES").contains(":" + leaver.port()));
      }
      assertEquals(143, leaver.stop());
      assertFalse(leaver.log().contains(" ERROR "), leaver.log());

      leaver.start();
      Await.quietly("it serves again", 120_000, () -> leaver.ask("GET", "k").equals("$1 v"));
      assertContains("this is a gateway", leaver.ask("RING", "DRAIN"));
    }
  }

  private static void assertContains(String part, String text) {
    assertTrue(text.contains(part), text);
  }
}
