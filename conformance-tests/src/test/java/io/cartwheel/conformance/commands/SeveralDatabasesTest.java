package io.cartwheel.conformance.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.SharedCluster;
import io.cartwheel.conformance.kit.TestCluster;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** What passes between nodes keeps the same name in two databases apart. */
@ExtendWith(SharedCluster.class)
@Timeout(120)
class SeveralDatabasesTest {
  private static RawClient connect(TestCluster cluster, int node, int database) throws IOException {
    RawClient client = new RawClient(cluster.node(node).port());
    client.ask("HELLO", "3");
    assertEquals("+OK", client.ask("SELECT", Integer.toString(database)));
    return client;
  }

  @Test
  void blockedClient_isServedOnlyFromItsDatabase_alsoByAMove(TestCluster cluster) throws Exception {
    try (RawClient waiter = connect(cluster, 0, 12);
        RawClient pusher = connect(cluster, 1, 13)) {
      waiter.send("BLPOP", "databases:queue", "0");
      assertEquals(":1", pusher.ask("RPUSH", "databases:queue", "first"));
      assertEquals(":2", pusher.ask("LPUSH", "databases:queue", "second"));

      assertEquals(":1", pusher.ask("MOVE", "databases:queue", "12"));

      assertEquals("*2 $15 databases:queue $6 second", RawClient.shown(waiter.read()));
      assertEquals("$5 first", waiter.ask("LPOP", "databases:queue"));
    }
  }

  @Test
  void trackedKey_isInvalidatedByAFlushOfItsDatabase(TestCluster cluster) throws Exception {
    try (RawClient reader = connect(cluster, 0, 14);
        RawClient writer = connect(cluster, 2, 14)) {
      writer.ask("SET", "databases:tracked", "v");
      reader.ask("CLIENT", "TRACKING", "ON");
      assertEquals("$1 v", reader.ask("GET", "databases:tracked"));
      assertTrue(writer.ask("RING", "EXPLAIN", "databases:tracked").contains("string"));
      String where = writer.ask("RING", "WHERE", "databases:tracked");

      assertEquals("+OK", writer.ask("FLUSHDB"));

      assertTrue(RawClient.shown(reader.read()).startsWith(">2 $10 invalidate"));
      writer.ask("SELECT", "0");
      assertNotEquals(where, writer.ask("RING", "WHERE", "databases:tracked"));
    }
  }
}
