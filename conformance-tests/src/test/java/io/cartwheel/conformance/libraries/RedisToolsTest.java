package io.cartwheel.conformance.libraries;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RedisCli;
import io.cartwheel.conformance.kit.SharedCluster;
import io.cartwheel.conformance.kit.TestCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The programs with which people watch and measure a Redis. No node answers them with an error. */
@ExtendWith(SharedCluster.class)
@Timeout(120)
@Tag("long")
@Tag("compatibility")
class RedisToolsTest {
  private static final Path EXPORTER = Path.of("/usr/bin/prometheus-redis-exporter");

  private final TestCluster cluster;
  private final List<String> errorsBefore;
  private final Path output;
  private Process tool;

  RedisToolsTest(TestCluster cluster, @TempDir Path directory) {
    this.cluster = cluster;
    this.errorsBefore = errors();
    this.output = directory.resolve("output");
  }

  @AfterEach
  void end() {
    if (tool != null) {
      tool.destroyForcibly().onExit().join();
    }
  }

  @Test
  void exporter_scrapesANodeWithoutErrors() throws IOException {
    assumeTrue(Files.isExecutable(EXPORTER), "no " + EXPORTER);
    int port = cluster.node(0).port();
    assertEquals("OK", RedisCli.run(port, "SET", "exported:1", "v"));
    String address = "127.0.0.1:" + TestCluster.freePorts(1).get(0);
    start(
        EXPORTER
            + " -export-client-list -include-config-metrics -count-keys exported:*"
            + " -redis.addr 127.0.0.1:"
            + port
            + " -web.listen-address "
            + address);
    Await.quietly("the exporter listens", 20_000, () -> fetch(address + "/health").equals("ok"));

    String metrics = fetch(address + "/metrics");

    for (String expected :
        List.of(
            "up 1",
            "exporter_last_scrape_error{err=\"\"} 0",
            "cluster_state 1",
            "cluster_slots_ok 16384",
            "commands_total{cmd=\"set\"}",
            "config_maxclients ",
            "connected_clients_details{",
            "db_keys{db=\"db0\"}",
            "keys_count{db=\"db0\",key=\"exported:*\"} 1",
            "latency_percentiles_usec{",
            "memory_used_bytes ",
            "slowlog_length ")) {
      assertTrue(metrics.contains("\nredis_" + expected), expected + " is not in\n" + metrics);
    }
    assertEquals(
        List.of(),
        Files.readAllLines(output).stream().filter(line -> !line.contains("level=info")).toList());
    assertEquals(errorsBefore, errors());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "-3 -P 8", "--cluster", "--cluster -3 -P 8"})
  void benchmark_runsItsTestsOfStrings(String options) throws Exception {
    start(
        "redis-benchmark --csv -n 240 -c 6 -t set,get,incr,mset -p "
            + cluster.node(0).port()
            + " "
            + options);

    int status = tool.waitFor();

    String printed = Files.readString(output);
    assertEquals(0, status, printed);
    assertEquals(4, printed.lines().filter(line -> line.matches("\"[A-Z].*")).count(), printed);
    assertEquals(options.contains("--cluster"), printed.contains("has 3 master nodes"), printed);
    assertFalse(printed.matches("(?is).*(warn|error).*"), printed);
    assertEquals(errorsBefore, errors());
  }

  private void start(String commandLine) throws IOException {
    tool =
        new ProcessBuilder(commandLine.split(" "))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
  }

  private List<String> errors() {
    return cluster.nodes().stream()
        .map(node -> RedisCli.run(node.port(), "INFO", "errorstats"))
        .toList();
  }

  private static String fetch(String page) throws IOException {
    try (InputStream body = URI.create("http://" + page).toURL().openStream()) {
      return new String(body.readAllBytes(), UTF_8);
    }
  }
}
