package io.cartwheel.conformance.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.bench.server.FreePorts;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.LocalCluster;
import io.cartwheel.conformance.kit.RealRedis;
import io.cartwheel.conformance.kit.RedisCli;
import io.cartwheel.server.tls.ClientTls;
import io.cartwheel.server.tls.LocalAuthority;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SslOptions;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import javax.net.ssl.HttpsURLConnection;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisClientConfig;

/**
 * Real clients and Cartwheel's tools against {@code cartwheel local --tls}. Its nodes have no plain
 * port, and require a certificate of every client.
 */
@Tag("long")
@Tag("security")
class LocalTlsTest {
  private static final String HOST = "127.0.0.1";

  @TempDir private static Path directory;
  private static LocalCluster cluster;
  private static LocalAuthority files;
  private static int port;

  @BeforeAll
  static void start() {
    port = FreePorts.lowRow(3).get(0);
    files = new LocalAuthority(directory.resolve("tls"));
    cluster =
        new LocalCluster(
            List.of("--tls", "--sentinel", "--port", "" + port, "--dir", directory.toString()));
    cluster.awaitReady();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private record Ended(int code, String output) {
    String ok() {
      assertEquals(0, code, output);
      return output;
    }
  }

  private static Ended run(Map<String, String> variables, List<String> command) throws Exception {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().putAll(variables);
    Process process = builder.start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    return new Ended(process.waitFor(), output);
  }

  private static Ended tool(Map<String, String> variables, String name, String... words)
      throws Exception {
    List<String> command =
        new ArrayList<>(List.of("../deploy/bin/cartwheel", name, "--port", "" + port));
    command.addAll(files.redisCliOptions());
    command.addAll(List.of(words));
    return run(variables, command);
  }

  private static String cli(int at, String... words) {
    List<String> all = new ArrayList<>(files.redisCliOptions());
    all.addAll(List.of(words));
    return RedisCli.run(at, all.toArray(String[]::new));
  }

  private static String runPrinted(String label, String more) throws Exception {
    String line =
        cluster.output().lines().filter(one -> one.startsWith(label)).findFirst().orElseThrow();
    return run(Map.of(), List.of("sh", "-c", line.substring(label.length()) + more)).ok();
  }

  /** Enough keys to reach every node in cluster mode. */
  private static void assertStores(
      String prefix, BiConsumer<String, String> set, UnaryOperator<String> get) {
    for (int i = 0; i < 30; i++) {
      set.accept(prefix + i, "value" + i);
      assertEquals("value" + i, get.apply(prefix + i));
    }
  }

  @Test
  void redisCli_worksAsPrinted() throws Exception {
    assertEquals("OK", runPrinted("connect to any node:", " SET cli 1"));
    assertEquals("1", cli(port + 1_001, "-c", "GET", "cli"));
    assertTrue(runPrinted("as a Redis Cluster:", "").contains(" keys in 3 masters"));
    assertTrue(runPrinted("through Sentinel:", "").startsWith(HOST));
  }

  @Test
  void clientWithoutTlsOrCertificate_isRefused() {
    assertEquals("ERR this port requires TLS", RedisCli.run(port, "PING"));
    assertTrue(
        RedisCli.run(port, "--tls", "--cacert", files.authority().toString(), "PING")
            .contains("rror"));
  }

  @Test
  void lettuce() {
    SslOptions tls =
        SslOptions.builder()
            .trustManager(files.authority().toFile())
            .keyManager(files.clientCertificate().toFile(), files.clientKey().toFile(), null)
            .build();
    try (RedisClient client =
        RedisClient.create(
            RedisURI.builder().withHost(HOST).withPort(port).withSsl(true).build())) {
      client.setOptions(ClientOptions.builder().sslOptions(tls).build());
      var commands = client.connect().sync();
      assertStores("lettuce:", commands::set, commands::get);
    }
    try (RedisClusterClient client =
        RedisClusterClient.create(
            RedisURI.builder().withHost(HOST).withPort(port + 1_000).withSsl(true).build())) {
      client.setOptions(ClusterClientOptions.builder().sslOptions(tls).build());
      var commands = client.connect().sync();
      assertStores("lettuce-cluster:", commands::set, commands::get);
    }
  }

  @Test
  @SuppressWarnings("deprecation") // The options that replace a socket factory take no PEM files.
  void jedis() throws IOException {
    JedisClientConfig tls =
        DefaultJedisClientConfig.builder()
            .ssl(true)
            .sslSocketFactory(files.client())
            .timeoutMillis(30_000)
            .build();
    try (Jedis client = new Jedis(new HostAndPort(HOST, port), tls)) {
      assertStores("jedis:", client::set, client::get);
    }
    try (var client =
        redis.clients.jedis.RedisClusterClient.builder()
            .nodes(Set.of(new HostAndPort(HOST, port + 1_000)))
            .clientConfig(tls)
            .build()) {
      assertStores("jedis-cluster:", client::set, client::get);
    }
  }

  @Test
  void ioredis() throws Exception {
    assertWorksInAllModes("node", "src/test/node/tls.js");
  }

  @Test
  void redisPy() throws Exception {
    assertWorksInAllModes("/usr/bin/python3", "src/test/python/redis_py_tls.py");
  }

  private static void assertWorksInAllModes(String interpreter, String script) throws Exception {
    List<String> command =
        List.of(
            interpreter,
            script,
            files.directory().toString(),
            "" + port,
            "" + (port + 1_000),
            "" + (port + 20_000));
    assertEquals("plain\ncluster\nsentinel", run(Map.of(), command).ok());
  }

  @Test
  void console_readsKeys_withoutAClientCertificate() throws IOException {
    cli(port, "SET", "shown", "secure");
    HttpsURLConnection request =
        (HttpsURLConnection)
            URI.create("https://" + HOST + ":" + (port + 2_000) + "/api/key?key=shown")
                .toURL()
                .openConnection();
    request.setSSLSocketFactory(ClientTls.trustingAlso(Files.readString(files.authority()), ""));
    try (InputStream body = request.getInputStream()) {
      assertTrue(
          new String(body.readAllBytes(), UTF_8)
              .contains(Base64.getEncoder().encodeToString("secure".getBytes(UTF_8))));
    }
  }

  @Test
  void doctor_reachesEveryNode_asAUser() throws Exception {
    assertEquals("OK", cli(port, "ACL", "SETUSER", "operator", "on", ">pw", "~*", "+@all"));
    Await.until(
        "every node knows the user",
        30_000,
        () ->
            cli(port + 1, "ACL", "USERS").contains("operator")
                && cli(port + 2, "ACL", "USERS").contains("operator"));
    String report = tool(Map.of("REDISCLI_AUTH", "pw"), "doctor", "--user", "operator").output;
    assertTrue(
        report.contains("3 of 3 nodes answered") && report.contains("security     ok"), report);
    assertTrue(
        tool(Map.of("REDISCLI_AUTH", "wrong"), "ring", "--user", "operator", "status")
            .output
            .contains("WRONGPASS"));
  }

  @Test
  void tool_saysWhyItDoesNotTrustTheNode() throws Exception {
    Ended ended =
        run(
            Map.of(),
            List.of("../deploy/bin/cartwheel", "ring", "--tls", "--port", "" + port, "status"));
    assertEquals(1, ended.code);
    assertTrue(ended.output.matches(".*not issued by a trusted CA.*--cacert.*"), ended.output);
  }

  @Test
  void importAndExport_needNoPlainPort() throws Exception {
    try (RealRedis source = RealRedis.start(Files.createDirectory(directory.resolve("redis")))) {
      RedisCli.run(source.port(), "SET", "imported", "yes");
      tool(Map.of(), "import", "--once", "redis://" + HOST + ":" + source.port()).ok();
    }
    assertEquals("yes", cli(port, "GET", "imported"));
    Path dump = directory.resolve("dump.rdb");
    tool(Map.of(), "export", "--match", "imported", dump.toString()).ok();
    assertTrue(new String(Files.readAllBytes(dump), UTF_8).contains("imported"));
  }
}
