package io.cartwheel.conformance.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.SharedCluster;
import io.cartwheel.conformance.kit.TestCluster;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Fields expire at real nodes without a command on the hash. */
@ExtendWith(SharedCluster.class)
@Timeout(120)
@Tag("engines")
class FieldExpiryTest {
  @Test
  void hashWhoseLastFieldExpires_isGone_andAnotherStays(TestCluster cluster) throws IOException {
    try (RawClient writer = new RawClient(cluster.node(0).port());
        RawClient reader = new RawClient(cluster.node(1).port(), 60_000)) {
      assertEquals(":2", writer.ask("HSET", "fields:some", "brief", "1", "lasting", "2"));
      assertEquals("*1 :1", writer.ask("HPEXPIRE", "fields:some", "200", "FIELDS", "1", "brief"));
      assertEquals(
          ":1", writer.ask("HSETEX", "fields:all", "PX", "300", "FIELDS", "2", "a", "1", "b", "2"));

      Await.quietly(
          "the hash is gone", 60_000, () -> reader.ask("EXISTS", "fields:all").equals(":0"));

      // The write that removes it may still be on its way to the replicas that KEYS asks.
      Await.quietly(
          "it is not listed",
          60_000,
          () -> reader.ask("KEYS", "fields:*").equals("*1 $11 fields:some"));
      assertEquals("*1 $7 lasting", reader.ask("HKEYS", "fields:some"));
      assertTrue(
          reader
              .ask("RING", "EXPLAIN", "fields:some", "lasting")
              .contains("type=hash hidden-types= versions=1"));
      assertEquals(":1", writer.ask("DEL", "fields:some", "fields:all"));
    }
  }
}
