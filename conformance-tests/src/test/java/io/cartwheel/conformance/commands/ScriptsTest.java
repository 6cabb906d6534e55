package io.cartwheel.conformance.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.SharedCluster;
import io.cartwheel.conformance.kit.TestCluster;
import java.io.IOException;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** What scripts need of several nodes. */
@ExtendWith(SharedCluster.class)
@Timeout(120)
class ScriptsTest {
  private final String key = "scripts:" + UUID.randomUUID();

  @Test
  void scriptLoadedAtOneNode_runsAtEach(TestCluster cluster) throws IOException {
    String sha;
    try (RawClient client = new RawClient(cluster.node(0).port())) {
      sha =
          client
              .call("SCRIPT", "LOAD", "return redis.call('rpush', KEYS[1], 'x') --" + key)
              .lines()
              .toList()
              .get(1);
    }

    for (int i = 0; i < cluster.size(); i++) {
      try (RawClient client = new RawClient(cluster.node(i).port())) {
        Await.until(
            "it has come", 30_000, () -> client.call("SCRIPT", "EXISTS", sha).contains(":1"));
        assertEquals(":" + (i + 1), client.ask("EVALSHA", sha, "1", key));
      }
    }
  }

  @Test
  void whoWaitsAtAnotherNode_getsOnlyWhatAFinishedScriptHasPushed(TestCluster cluster)
      throws IOException {
    String push = "redis.call('rpush', KEYS[1], ARGV[1]) return #string.rep('x', ARGV[1])";
    try (RawClient client = new RawClient(cluster.node(0).port());
        RawClient waiter = new RawClient(cluster.node(1).port())) {
      waiter.send("BLPOP", key, "0");

      assertTrue(client.ask("EVAL", push, "1", key, "1e9").endsWith("nothing was written"));
      assertEquals(":7", client.ask("EVAL", push, "1", key, "7"));

      assertTrue(waiter.read().endsWith("\r\n7\r\n"));
    }
  }
}
