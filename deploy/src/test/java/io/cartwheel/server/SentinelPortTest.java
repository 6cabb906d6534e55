package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.process.SentinelPort;
import io.cartwheel.server.process.Server;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SentinelPortTest {
  @Test
  @Timeout(60)
  void eachPort_presentsItsOwnKindOfServer_andTheSentinelGivesNoAccessToData(
      @TempDir Path directory) throws IOException {
    int port = OneNode.freePort();
    int sentinelPort = port + 3_000;
    Settings settings =
        new Settings(
            Map.of(
                "resp.port", Integer.toString(port),
                "resp.mode", "standalone",
                "sentinel.port", Integer.toString(sentinelPort),
                "sentinel.master-name", "shop",
                "requirepass", "secret",
                "storage.engine", "memory",
                "node.data-dir", directory.toString()));
    Server server = Server.start(settings, "");
    try (server;
        NodeClient plain = connect(port, "secret");
        NodeClient cluster = connect(port + 1_000, "secret");
        NodeClient sentinel = connect(sentinelPort, null)) {
      while (!plain.text("INFO", "ring").contains("state:ok")) {
        LockSupport.parkNanos(10_000_000);
      }
      assertTrue(plain.text("HELLO").contains("mode\nstandalone"));
      assertTrue(cluster.text("HELLO").contains("mode\ncluster"));
      assertTrue(cluster.text("CLUSTER", "INFO").contains("cluster_state:ok"));
      assertTrue(sentinel.text("HELLO").contains("mode\nsentinel"));
      assertTrue(sentinel.text("INFO", "server").contains("redis_mode:sentinel"));
      assertEquals(List.of("sentinel", "shop"), sentinel.items("ROLE"));
      assertEquals("OK", sentinel.text("CLIENT", "TRACKING", "ON", "OPTIN"));
      assertEquals(
          List.of("127.0.0.1", Integer.toString(port)),
          sentinel.items("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "shop"));
      assertEquals(List.of(), sentinel.items("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "other"));
      assertTrue(sentinel.text("SENTINEL", "MASTERS").contains("flags\nmaster\n"));

      assertRefused("ERR unknown command", plain, "SENTINEL MASTERS");
      assertRefused("ERR No such master", sentinel, "SENTINEL REPLICAS other");
      assertRefused("NOPERM", sentinel, "SENTINEL FAILOVER shop");
      for (String command : List.of("GET k", "PUBLISH c m", "CONFIG GET *", "CLIENT PAUSE 9")) {
        assertRefused("ERR unknown", sentinel, command);
      }
      sentinel.text("PSUBSCRIBE", "*");
      assertEquals("0", plain.text("PUBLISH", "+switch-master", "forged"));
    }
  }

  private static NodeClient connect(int port, String password) throws IOException {
    return NodeClient.connect(new ServerUrl("127.0.0.1", port, password));
  }

  private static void assertRefused(String error, NodeClient client, String command) {
    String message =
        assertThrows(ErrorReplyException.class, () -> client.text(command.split(" "))).getMessage();
    assertTrue(message.startsWith(error), message);
  }

  @ParameterizedTest
  @CsvSource({"sentinel.port,7379", "sentinel.master-name,my master", "sentinel.announce,host"})
  void wrongSetting_isNamed(String name, String value) {
    UserError error =
        assertThrows(UserError.class, () -> SentinelPort.check(new Settings(Map.of(name, value))));
    assertTrue(error.getMessage().startsWith("setting cartwheel." + name + " is '" + value));
  }
}
