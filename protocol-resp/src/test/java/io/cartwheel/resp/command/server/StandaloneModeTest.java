package io.cartwheel.resp.command.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.command.ServerMode;
import io.cartwheel.resp.fake.Console;
import io.cartwheel.resp.fake.RealRedis;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What StackExchange.Redis and RedisInsight ask to learn which kind of server they have met. */
class StandaloneModeTest {
  @Test
  void probes_areAnsweredAsByAStandaloneRedis(@TempDir Path directory) throws IOException {
    Console console = new Console();
    console.mode = ServerMode.STANDALONE;
    try (RealRedis redis = RealRedis.start(directory)) {
      for (String probe :
          List.of(
              "CLUSTER INFO",
              "CLUSTER NODES",
              "CLUSTER SLOTS",
              "CLUSTER SHARDS",
              "CLUSTER KEYSLOT k",
              "READONLY",
              "READWRITE",
              "ASKING",
              "ROLE",
              "INFO cluster",
              "CONFIG GET cluster-enabled")) {
        assertEquals(redis.run(probe.split(" ")), console.line(probe), probe);
      }
    }
    assertTrue(console.line("INFO server").contains("\r\nredis_mode:standalone\r\n"));
    assertTrue(console.line("INFO clients").contains("\r\ncluster_connections:0\r\n"));
  }
}
