package io.cartwheel.conformance.operating;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.backup.BackupTool;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.LocalCluster;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCertificates;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.server.tls.LocalAuthority;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Gateways as real processes, and what operators see of them. */
@NullMarked
@Tag("slow")
@Timeout(300)
class GatewayProcessTest {
  private static final String SECRET = "cluster.secret=example";

  @TempDir Path directory;

  @Test
  void gatewayWithTls_servesUsers_andIsSeenByTheTools() throws Exception {
    LocalAuthority authority =
        TestCertificates.write(directory.resolve("tls"), List.of("localhost"));
    try (TestCluster cluster = TestCluster.prepare(1, SECRET)) {
      TestNode member = cluster.node(0).withTls(authority).start().awaitServing();
      TestNode gateway = cluster.add(SECRET, "node.name=shop").withTls(authority).startAsGateway();

      assertEquals("+OK", member.ask("ACL", "SETUSER", "ann", "on", ">pw", "~a*", "+@all"));
      try (RawClient client = gateway.connect(30_000)) {
        assertEquals("+OK", client.ask("AUTH", "ann", "pw"));
        assertEquals(":1", client.ask("EVAL", "return redis.call('HSET', 'a', 'f', 'v')", "0"));
        assertContains("-NOPERM", client.ask("GET", "b"));
        assertContains("redis_mode:standalone", client.ask("INFO", "everything"));
      }

      assertFalse(Files.exists(gateway.dataDirectory()));
      assertEquals("ok", get(gateway, "/health/ready").strip());
      assertContains("cartwheel_cluster_version", get(gateway, "/metrics"));
      assertContains("\"gateways\":[{\"name\":\"shop-", get(member, "/api/cluster"));
      for (TestNode asked : cluster.nodes()) {
        assertContains(
            "1 of 1 nodes answered; gateways: 1", runTool("doctor", "--port", asked.port()));
      }
      Path backups = directory.resolve("backups");
      BackupTool.succeed("backup", "create", backups, "--port", member.port());
      assertContains(
          "to a member, such as 127.0.0.1:" + member.port(),
          runTool("backup", "create", backups, "--port", gateway.port()));
      assertEquals(143, gateway.stop());
      assertFalse(gateway.log().contains(" ERROR "), gateway.log());
      Await.until("the lease ends", 30_000, () -> !member.ask("INFO", "gateways").contains("shop"));
    }
  }

  @Test
  void startingGateway_servesItsFirstClient() throws Exception {
    try (TestCluster cluster = TestCluster.start(1)) {
      TestNode gateway = cluster.add("node.role=gateway").start();
      Await.quietly("the port opens", 60_000, () -> gateway.ask("PING").equals("+PONG"));

      assertEquals("+OK", gateway.ask("SET", "k", "v"));
      assertContains("subscribe $4 news :1", gateway.ask("SUBSCRIBE", "news"));
    }
  }

  @Test
  void gatewayThatCannotConnect_saysWhy() throws Exception {
    try (TestCluster cluster = TestCluster.start(1, SECRET)) {
      String clientPort = "127.0.0.1:" + cluster.node(0).port();

      assertSays("cluster.secret of", cluster.add("cluster.secret=wrong"));
      assertSays(
          "no member at its seeds " + clientPort,
          cluster.add(SECRET, "cluster.seeds=" + clientPort));
      assertContains("give --seeds", runTool("gateway"));
    }
  }

  @Test
  void gatewayOfARebuiltCluster_startsAfresh() throws Exception {
    try (TestCluster cluster = TestCluster.start(1)) {
      TestNode member = cluster.node(0);
      TestNode gateway = cluster.add().startAsGateway();
      assertEquals("+OK", gateway.ask("ACL", "SETUSER", "former"));

      member.kill();
      member.deleteData();
      member.start();

      Await.until("the gateway serves", 120_000, () -> gateway.ask("SET", "k", "v").equals("+OK"));
      assertEquals("$1 v", member.ask("GET", "k"));
      cluster.nodes().forEach(node -> assertEquals("*1 $7 default", node.ask("ACL", "USERS")));
    }
  }

  @Test
  void check_judgesTheSettingsAsAGateways() throws Exception {
    assertContains("give --seeds", runTool("gateway", "--check"));
    assertContains(
        "The settings are valid", runTool("gateway", "--check", "--seeds", "127.0.0.1:1"));
  }

  @Test
  void localCluster_getsAGateway() throws Exception {
    List<Integer> ports = TestCluster.freePorts(2);
    try (LocalCluster local =
        new LocalCluster(
            List.of(
                "--nodes=1",
                "--dir=" + directory,
                "--port=" + ports.get(0),
                "--gateway=" + ports.get(1)))) {
      assertContains(
          "through the gateway:  redis-cli -p " + ports.get(1), local.awaitReady().output());
      try (RawClient node = new RawClient(ports.get(0));
          RawClient gateway = new RawClient(ports.get(1))) {
        assertEquals("+OK", gateway.ask("SET", "k", "v"));
        assertEquals("$1 v", node.ask("GET", "k"));
      }
    }
  }

  private static void assertSays(String reason, TestNode gateway) {
    gateway.with("node.role=gateway").start();
    Await.quietly(
        reason,
        60_000,
        () -> gateway.log().contains(reason) && get(gateway, "/health/ready").contains(reason));
    assertContains("-CLUSTERDOWN", gateway.ask("GET", "k"));
    gateway.kill();
  }

  private static String runTool(Object... arguments) throws Exception {
    return BackupTool.runWith(Map.of(), arguments).text();
  }

  private static String get(TestNode node, String path) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + node.httpAddress() + path)).build();
    return HttpClient.newHttpClient()
        .sendAsync(request, HttpResponse.BodyHandlers.ofString())
        .join()
        .body();
  }

  private static void assertContains(String part, String text) {
    assertTrue(text.contains(part), text);
  }
}
