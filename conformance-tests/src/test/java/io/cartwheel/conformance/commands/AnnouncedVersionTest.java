package io.cartwheel.conformance.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.SharedCluster;
import io.cartwheel.conformance.kit.TestCluster;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The setting {@code resp.redis-version} reaches every place where a program looks for it. */
@Timeout(120)
@Tag("long")
@Tag("compatibility")
@NullMarked
class AnnouncedVersionTest {
  private static final String VERSIONS = "{redis.REDIS_VERSION, redis.REDIS_VERSION_NUM}";
  private static final String LIBRARY =
      "#!lua name=lib\nlocal v = "
          + VERSIONS
          + " redis.register_function('f', function() return v end)";

  @Test
  void membersVersion_isAnnouncedByItsGateway_inInfoHelloAndScripts() throws IOException {
    try (TestCluster cluster = SharedCluster.start(1);
        RawClient member = new RawClient(cluster.node(0).port());
        RawClient gateway = new RawClient(SharedCluster.addGateway(cluster).port())) {
      assertTrue(gateway.ask("INFO", "server").contains("redis_version:7.4.0"));
      gateway.ask("FUNCTION", "LOAD", LIBRARY);

      assertEquals("+OK", member.ask("CONFIG", "SET", "resp.redis-version", "8.2.1"));

      Await.until(
          "the gateway inherits the version",
          30_000,
          () -> gateway.ask("INFO", "server").contains("redis_version:8.2.1"));
      String expected = "*2 $5 8.2.1 :" + 0x080201;
      for (RawClient client : new RawClient[] {member, gateway}) {
        assertTrue(client.ask("HELLO", "2").contains("version $5 8.2.1"));
        assertEquals(expected, client.ask("EVAL", "return " + VERSIONS, "0"));
        assertEquals(expected, client.ask("EVAL", "return " + VERSIONS, "1", "k"));
        assertEquals(expected, client.ask("FCALL", "f", "0"));
      }
    }
  }
}
