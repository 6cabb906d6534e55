package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.cartwheel.cluster.transport.tls.TlsMetrics;
import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.process.Server;
import io.cartwheel.server.settings.FileSettings;
import io.cartwheel.server.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An operator's work on three members and a gateway that run on the files of {@code init}. */
@Tag("slow")
@Timeout(180)
class InitializedClusterTest {
  private static final List<Server> servers = new ArrayList<>();

  @TempDir static Path out;

  private static int memberPort;
  private static int gatewayPort;
  private static String password;

  @BeforeAll
  @Timeout(180)
  static void startCluster() throws Exception {
    List<Integer> ports = Stream.generate(OneNode::freePort).distinct().limit(4).toList();
    memberPort = ports.get(0);
    gatewayPort = ports.get(3);
    init(
        "--members 127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d --gateways 127.0.0.1:%d --eventual visit:"
            .formatted(ports.toArray()));
    for (int port : ports) {
      start(port, port == gatewayPort ? "gateway.conf" : "cartwheel.conf");
    }
    await(() -> tool("ring oktostop").code() == 0);
    await(() -> HttpCall.get(gatewayPort + 2_000, "/health/ready").status() == 200);
  }

  @AfterAll
  static void stopCluster() {
    servers.parallelStream().forEach(Server::close);
  }

  @ParameterizedTest
  @CsvSource({
    "session:, '', consistency transactional",
    "page:, max-size 1mb, conflicts newest",
    "user:, db 0, db 0 consistency transactional"
  })
  void siblingsAtAGateway_areReported_andTheNamedCommandMakesThemReadable(
      String prefix, String settings, String cure) throws Exception {
    String key = prefix + "1";
    String set = "ring --wait keyspace set " + prefix;
    String lowered = tool(set + " conflicts siblings " + settings).text();
    assertTrue(lowered.contains("note: this keyspace is eventual, not transactional"), lowered);
    assertEquals(List.of(set + " " + cure), cures(importNothing()));

    try (NodeClient client = gateway()) {
      String token = client.text("GET", key, "CONTEXT");
      client.text("SET", key, "older", "CONTEXT", token);
      client.text("SET", key, "newer", "CONTEXT", token);
      assertEquals(3, client.items("GET", key, "CONTEXT").size());
      assertEquals(List.of(), cures(tool("doctor")), "this client has asked for siblings");

      assertEquals(3, client.items("GET", key).size());
      assertEquals(3, client.items("MGET", key).size());
      String metrics = HttpCall.get(gatewayPort + 2_000, "/metrics").body();
      assertTrue(
          metrics
              .lines()
              .anyMatch(
                  line -> line.matches("cartwheel_sibling_replies_total.*" + prefix + "\"} 2.0")),
          metrics);
      CliRun doctor = tool("doctor");
      assertTrue(
          doctor.out().contains(prefix + "' has answered 2 of its plain GETs"), doctor.out());
      assertEquals(List.of(set + " " + cure), cures(doctor));

      tool(cures(doctor).get(0)).text();

      if (cure.contains("newest")) {
        assertEquals(List.of("newer"), client.items("GET", key));
        assertEquals("6", client.text("APPEND", key, "!"));
      } else {
        assertTrue(client.text("RING", "POLICY", key).contains("conflicts=tokens"));
        assertEquals(3, client.items("GET", key).size(), "these were written with tokens");
      }
    }
    assertEquals(List.of(), cures(tool("doctor")));
    assertEquals(List.of(), cures(importNothing()));
  }

  void everyPrefix_takesConcurrentWritesWithTokensAtAGateway_andShowsBoth() throws Exception {
    try (NodeClient client = gateway()) {
      for (String key : List.of("visit:1", "other:1")) {
        String token = client.text("GET", key, "CONTEXT");
        client.text("SET", key, "older", "CONTEXT", token);
        client.text("SET", key, "newer", "CONTEXT", token);

        assertEquals(List.of("older", "newer"), client.items("GET", key).subList(1, 3));
        assertEquals("1", client.text("DEL", key));
        assertEquals("0", client.text("EXISTS", key));
      }
    }
  }

  @Test
  void doctorAtAGateway_withoutTheCa_saysHowToReachTheMembers() throws Exception {
    CliRun run =
        CliRun.of("doctor", "--url", "redis://default:" + password + "@127.0.0.1:" + gatewayPort);

    assertEquals(1, run.code(), run.out());
    assertTrue(run.err().matches("(?s).*is a gateway.*requires TLS.*admin.env.*"), run.err());
  }

  @Test
  void renewedCertificates_areLoaded_andAnAddedMemberJoins() throws Exception {
    init("--renew --days 800");
    long laterMillis = Instant.now().plus(Duration.ofDays(799)).toEpochMilli();
    for (Server server : servers) {
      await(() ->
          (Long) server.metrics().getGauges().get(TlsMetrics.EXPIRY).getValue() > laterMillis);
    }

    int port = OneNode.freePort();
    List<String> steps =
        found(" (ring (join|--wait) .*)", init("--add --members 127.0.0.1:" + port));
    start(port, "cartwheel.conf");
    await(() -> tool(steps.get(0)).code() == 0);
    tool(steps.get(1)).text();

    String report = tool("doctor").out();
    assertTrue(report.contains("4 of 4 nodes answered; gateways: 1"), report);
    assertFalse(
        Pattern.compile("(?m)^(members|settings|security) +[A-Z]").matcher(report).find(), report);
  }

  private static CliRun importNothing() throws Exception {
    // An RDB file without keys, whose checksum is turned off.
    byte[] empty = {'R', 'E', 'D', 'I', 'S', '0', '0', '0', '9', -1, 0, 0, 0, 0, 0, 0, 0, 0};
    CliRun run = tool("import " + Files.write(out.resolve("empty.rdb"), empty));
    assertEquals(0, run.code(), run.err());
    return run;
  }

  private static List<String> cures(CliRun run) {
    return found("merge siblings, run: cartwheel (.*)", run.out() + run.err());
  }

  private static List<String> found(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }

  private static String init(String options) throws Exception {
    return CliRun.of("init " + options, "--out", out).text();
  }

  private static CliRun tool(String words) throws Exception {
    String url = "rediss://default:" + password + "@127.0.0.1:" + memberPort;
    return CliRun.of(words, "--url", url, "--cacert", out.resolve("ca.crt"));
  }

  private static NodeClient gateway() throws IOException {
    return NodeClient.connect(new ServerUrl("127.0.0.1", gatewayPort, password));
  }

  /** The nodes share one heap, so they get the smallest engine and ring. */
  private static void start(int port, String file) {
    Map<String, String> texts =
        FileSettings.read(out.resolve("127.0.0.1-" + port).resolve(file), warning -> fail(warning));
    texts.putAll(Map.of("storage.engine", "memory", "node.loops", "1", "cluster.partitions", "16"));
    password = texts.get("requirepass");
    servers.add(Server.start(new Settings(texts), ""));
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    while (!condition.call()) {
      Thread.sleep(200);
    }
  }
}
