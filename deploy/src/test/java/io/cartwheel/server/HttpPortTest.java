package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Health, metrics, and the settings of the port. */
class HttpPortTest {
  private static final Pattern METRIC_NAME = Pattern.compile("\\b(cartwheel|jvm|process)_\\w+");

  @TempDir Path directory;

  @Test
  void metrics_haveConventionalNames_andAllThatDashboardAndAlertsUse() throws IOException {
    String metrics;
    try (OneNode node = new OneNode(directory);
        OneNode.Connection client = node.connectWhenServing()) {
      client.line("SET k a");
      client.line("INCR k");
      metrics = HttpCall.get(node.httpPort(), "/metrics").body();
    }

    for (String line :
        List.of(
            "cartwheel_command_calls_total{command=\"set\"} 1.0",
            "cartwheel_command_latency_seconds_bucket{command=\"set\",le=\"+Inf\"} 1",
            "cartwheel_errors_total{code=\"ERR\"} 1.0",
            "cartwheel_ready 1.0",
            "cartwheel_conflicting_keys 0.0",
            "# TYPE cartwheel_transport_sent_bytes_total counter",
            "# TYPE cartwheel_clock_ahead_seconds gauge")) {
      assertTrue(metrics.lines().anyMatch(line::equals), line);
    }
    for (String file : List.of("alerts.yml", "dashboard.json")) {
      List<String> used = names(Files.readString(Path.of("monitoring", file)));
      List<String> exported = names(metrics.replaceAll("(?m)^#.*", ""));
      assertFalse(used.isEmpty());
      assertEquals(
          List.of(), used.stream().filter(name -> !exported.contains(name)).toList(), file);
    }
  }

  private static List<String> names(String text) {
    return METRIC_NAME.matcher(text).results().map(MatchResult::group).distinct().toList();
  }

  @Test
  void nodeThatWaitsForItsSeeds_isLiveButNotReady_andGuardsAllElse() throws IOException {
    String seed = "127.0.0.1:" + (OneNode.freePort() + 10_000);
    Map<String, String> settings =
        Map.of("cluster.seeds", seed, "requirepass", "secret", "http.hosts", "a.test, b.test");
    try (OneNode node = new OneNode(directory, settings)) {
      int port = node.httpPort();
      String password = "Authorization: Bearer secret";

      assertEquals("ok\n", HttpCall.get(port, "/health/live", "Host: unknown.test").body());
      HttpCall ready = HttpCall.get(port, "/health/ready");
      assertEquals(503, ready.status());
      assertTrue(ready.body().contains(seed), ready.body());
      assertTrue(HttpCall.get(port, "/metrics").body().contains("\ncartwheel_ready 0.0\n"));
      assertEquals(401, HttpCall.get(port, "/api/session").status());
      assertEquals(401, HttpCall.get(port, "/", "Authorization: Bearer wrong").status());
      assertEquals(200, HttpCall.get(port, "/").status());
      assertEquals(200, HttpCall.get(port, "/", password, "Host: b.test").status());
      assertEquals(403, HttpCall.get(port, "/", password, "Host: unknown.test").status());
      assertTrue(HttpCall.get(port, "/api/cluster", password).body().contains("\"critical\""));
      assertTrue(HttpCall.get(port, "/api/keys", password).body().startsWith("CLUSTERDOWN"));
    }
  }

  @Test
  void takenPort_stopsTheStartOnlyIfItWasSet() throws IOException {
    int port = OneNode.freePort();
    try (ServerSocket taken = new ServerSocket(port + 2_000, 1, InetAddress.getLoopbackAddress())) {
      Map<String, String> explicit = Map.of("http.port", Integer.toString(taken.getLocalPort()));
      UserError error = assertThrows(UserError.class, () -> new OneNode(directory, explicit));
      assertTrue(error.getMessage().contains("cartwheel.http.port"), error.getMessage());

      try (OneNode node = new OneNode(directory, Map.of("resp.port", Integer.toString(port)));
          OneNode.Connection client = node.connect()) {
        assertEquals("+PONG", client.line("PING"));
      }
    }
  }

  @Test
  void defaultPort_givesWayToTheNodesOtherPorts() {
    assertEquals(8379, new Settings(Map.of()).httpPort());
    assertEquals(0, new Settings(Map.of("peer.port", "8379")).httpPort());
    assertEquals(0, new Settings(Map.of("resp.port", "64000", "peer.port", "7")).httpPort());
  }
}
