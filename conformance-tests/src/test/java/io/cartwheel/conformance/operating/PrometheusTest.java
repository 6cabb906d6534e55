package io.cartwheel.conformance.operating;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.LocalCluster;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * A real Prometheus scrapes three members and a gateway, with the shipped alert rules and
 * dashboard.
 */
@Tag("long")
@Tag("console")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PrometheusTest {
  private static final Path MONITORING = LocalCluster.CHECKOUT.resolve("deploy/monitoring");
  private static final String PASSWORD = "scrape-me";

  private static TestCluster cluster;
  private static TestNode gateway;
  private static Process prometheus;
  private static String prometheusAddress;

  @BeforeAll
  static void start() throws IOException {
    cluster =
        TestCluster.start(3, "cartwheel.log.format=json", "cartwheel.requirepass=" + PASSWORD);
    for (TestNode node : cluster.nodes()) {
      try (RawClient client = new RawClient(node.port())) {
        client.call("AUTH", PASSWORD);
        client.call("SET", "key", "value");
        client.call("INCR", "key");
        client.call("CLIENT", "ID");
      }
    }
    gateway = cluster.add("node.role=gateway", "cartwheel.requirepass=" + PASSWORD).start();
    Path config = cluster.directory().resolve("prometheus.yml");
    Files.writeString(
        config,
        """
        global: {scrape_interval: 1s, evaluation_interval: 1s}
        rule_files: [%s]
        scrape_configs:
          - job_name: cartwheel
            basic_auth: {username: default, password: %s}
            static_configs:
              - targets: %s
                labels: {ring: shop}
        """
            .formatted(
                MONITORING.resolve("alerts.yml"),
                PASSWORD,
                cluster.nodes().stream().map(node -> "'" + node.httpAddress() + "'").toList()));
    prometheusAddress = "127.0.0.1:" + TestCluster.freePorts(1).get(0);
    prometheus =
        new ProcessBuilder(
                "prometheus",
                "--config.file=" + config,
                "--storage.tsdb.path=" + cluster.directory().resolve("tsdb"),
                "--web.listen-address=" + prometheusAddress,
                "--log.level=warn")
            .redirectErrorStream(true)
            .redirectOutput(Path.of("target", "prometheus.log").toFile())
            .start();
    Await.until("four ready nodes", 90_000, () -> query("cartwheel_ready == 1").size() == 4);
  }

  @AfterAll
  static void stop() throws InterruptedException {
    if (prometheus != null) {
      prometheus.destroyForcibly().waitFor();
    }
    cluster.close();
  }

  private static String fetch(String address, String path) throws IOException {
    try (InputStream in = URI.create("http://" + address + path).toURL().openStream()) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  private static List<JsonElement> query(String expression) throws IOException {
    String path = "/api/v1/query?query=" + URLEncoder.encode(expression, UTF_8);
    JsonObject answer = JsonParser.parseString(fetch(prometheusAddress, path)).getAsJsonObject();
    return answer.getAsJsonObject("data").getAsJsonArray("result").asList();
  }

  private static void assertPromtoolAccepts(String input, String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of("promtool"));
    command.addAll(List.of(arguments));
    Process promtool = new ProcessBuilder(command).redirectErrorStream(true).start();
    try (OutputStream in = promtool.getOutputStream()) {
      in.write(input.getBytes(UTF_8));
    }
    String output = new String(promtool.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, promtool.waitFor(), output);
  }

  @Test
  void promtool_acceptsMetricsAndRules() throws Exception {
    assertPromtoolAccepts(fetch(cluster.node(0).httpAddress(), "/metrics"), "check", "metrics");
    assertPromtoolAccepts("", "check", "rules", MONITORING.resolve("alerts.yml").toString());
    assertPromtoolAccepts("", "test", "rules", "src/test/resources/alerts-test.yml");
  }

  @Test
  void everyQueryOfTheDashboard_returnsData_ofTheChosenClusterAlone() throws IOException {
    String dashboard =
        Files.readString(MONITORING.resolve("dashboard.json"))
            .replace("$job", "cartwheel")
            .replace("$namespace", "")
            .replace("$ring", "shop")
            .replace("$instance", ".*")
            .replace("$__rate_interval", "1m");
    List<String> expressions = new ArrayList<>();
    for (JsonElement panel :
        JsonParser.parseString(dashboard).getAsJsonObject().getAsJsonArray("panels")) {
      if (panel.getAsJsonObject().has("targets")) {
        for (JsonElement target : panel.getAsJsonObject().getAsJsonArray("targets")) {
          expressions.add(target.getAsJsonObject().get("expr").getAsString());
        }
      }
    }

    assertFalse(expressions.isEmpty());
    for (String expression : expressions) {
      Await.quietly(expression, 30_000, () -> !query(expression).isEmpty());
      for (String other :
          List.of(
              expression.replace("ring=\"shop\"", "ring=\"staging\""),
              expression.replace("namespace=\"\"", "namespace=\"staging\""))) {
        assertEquals(List.of(), query(other), "another cluster's panel shows this one");
      }
    }
  }

  @Test
  void drainedNode_raisesNoCriticalAlert() throws IOException {
    String pending = "ALERTS{alertname='CartwheelLeftDrained', alertstate='pending'}";

    ring("DRAIN");
    try {
      Await.until("a pending warning", 60_000, () -> query(pending).size() == 1);
      assertEquals(List.of(), query("ALERTS{alertname='CartwheelNotReady'}"));
    } finally {
      ring("UNDRAIN");
    }
  }

  private static void ring(String subcommand) throws IOException {
    try (RawClient client = new RawClient(cluster.node(1).port())) {
      client.call("AUTH", PASSWORD);
      assertEquals("+OK", client.ask("RING", subcommand));
    }
  }

  @Test
  void everyLineOfTheLog_isJson() {
    // The JVM writes its own warnings, which begin with its uptime in brackets.
    List<String> lines =
        cluster.node(0).log().lines().filter(line -> !line.startsWith("[")).toList();

    assertTrue(lines.stream().anyMatch(line -> line.contains("serving")), lines::toString);
    for (String line : lines) {
      assertTrue(assertDoesNotThrow(() -> JsonParser.parseString(line), line).isJsonObject(), line);
    }
  }

  @Test
  @Order(Integer.MAX_VALUE - 1)
  void killedNode_firesAnAlert_thatEndsWithItsReturn() throws IOException {
    String firing = "ALERTS{alertstate='firing'}";
    assertEquals(List.of(), query(firing));
    TestNode victim = cluster.node(2);

    victim.kill();
    Await.until("an alert", 120_000, () -> !query(firing).isEmpty());

    JsonObject labels = query(firing).get(0).getAsJsonObject().getAsJsonObject("metric");
    assertEquals("CartwheelNodeDown", labels.get("alertname").getAsString());
    assertEquals(victim.httpAddress(), labels.get("instance").getAsString());
    assertEquals(3, query("ALERTS{alertname='CartwheelMembersUnreachable'}").size());
    assertEquals("ok\n", fetch(cluster.node(0).httpAddress(), "/health/ready"));

    victim.start().awaitServing();
    Await.until("the alert's end", 60_000, () -> query(firing).isEmpty());
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void gateway_raisesNoAlertWhileHealthy_andOneWithoutALease() throws IOException {
    String instance = "instance='" + gateway.httpAddress() + "'";
    Await.until(
        "enough samples for a trend",
        60_000,
        () -> !query("count_over_time(cartwheel_ready{" + instance + "}[1m]) > 5").isEmpty());
    Await.until(
        "no alert is even pending", 60_000, () -> query("ALERTS{" + instance + "}").isEmpty());

    cluster.nodes().subList(0, 3).forEach(TestNode::kill);

    String firing = "ALERTS{" + instance + ", alertstate='firing'}";
    Await.until("an alert", 120_000, () -> !query(firing).isEmpty());
    assertEquals(
        List.of("CartwheelGatewayWithoutLease"),
        query(firing).stream()
            .map(alert ->
                alert.getAsJsonObject().getAsJsonObject("metric").get("alertname").getAsString())
            .toList());
  }
}
