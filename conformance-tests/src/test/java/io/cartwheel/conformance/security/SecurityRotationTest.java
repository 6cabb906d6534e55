package io.cartwheel.conformance.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RedisCli;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.tls.LocalAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The procedures of the manual's security page, one after the other on a cluster under load. The
 * nodes reach each other, and clients reach their TLS ports, only through recording proxies.
 */
@Tag("long")
@Tag("security")
class SecurityRotationTest {
  /** In every key and every value. */
  private static final String MARKER = "confidential";

  private static final int TLS_OFFSET = 4_000;

  /** A busy test machine must not make a node seem dead, which would end its links. */
  private final TestCluster cluster =
      TestCluster.prepare(3, "cluster.secret=first", "heartbeat.timeout=10s", "node.loops=2");

  private final LocalAuthority first = new LocalAuthority(cluster.directory().resolve("first"));
  private final LocalAuthority second = new LocalAuthority(cluster.directory().resolve("second"));
  private final Path inUse = cluster.directory().resolve("node.pem");
  private final Path trusted = cluster.directory().resolve("trusted.pem");
  private final List<RecordingProxy> peerProxies = new ArrayList<>();
  private final List<RecordingProxy> clientProxies = new ArrayList<>();
  private final List<Writer> writers = new ArrayList<>();
  private volatile boolean isOver;

  @AfterEach
  void stop() throws IOException {
    isOver = true;
    cluster.close();
    for (int i = 0; i < peerProxies.size(); i++) {
      peerProxies.get(i).close();
      clientProxies.get(i).close();
    }
  }

  @Test
  void switchToTlsAndRotations_failNoRequest_andEndNoConnection() throws Exception {
    start();
    assertTlsClientsAreToldTlsPorts();
    long connects = sum("transport_connects");
    assertTrue(capture(peerProxies).contains(MARKER), "the proxies see the nodes' traffic");

    setOnEach("tls-cluster", "yes");
    assertEquals(6, sum("transport_peers_tls"));
    assertNothingIsReadable();

    // A new CA: trust both, replace the certificate, trust only the new one.
    write(trusted, first.authority(), second.authority());
    setOnEach("tls-ca-cert-file", trusted.toString());
    write(inUse, second.nodeCertificate(), second.nodeKey());
    for (TestNode node : cluster.nodes()) {
      Await.until("the node reloads its files by itself", 60_000, () -> answers(node, second));
    }
    setOnEach("tls-ca-cert-file", second.authority().toString());

    assertEquals("OK", set(cluster.node(0), "cluster.secret", "second"));
    assertTrue(set(cluster.node(0), "cluster.old-secret", "").contains("would lose"));
    setOnEach("cluster.secret", "second");
    setOnEach("cluster.old-secret", "");
    assertEquals(0, sum("transport_old_secret"));

    assertNothingIsReadable();
    isOver = true;
    writers.forEach(writer -> writer.end.join());
    assertEquals(connects, sum("transport_connects"));

    for (RecordingProxy proxy : peerProxies) {
      proxy.cut();
    }
    Await.until(
        "new links, with the new secret and certificate",
        60_000,
        () -> sum("transport_connects") >= connects + 6 && sum("transport_peers_tls") == 6);
  }

  private void start() throws IOException {
    first.prepare();
    second.prepare();
    write(inUse, first.nodeCertificate(), first.nodeKey());
    write(trusted, first.authority());
    for (TestNode node : cluster.nodes()) {
      peerProxies.add(new RecordingProxy(node.port() + 10_000));
      clientProxies.add(new RecordingProxy(node.port() + TLS_OFFSET));
    }
    List<String> peers = peerProxies.stream().map(proxy -> "127.0.0.1:" + proxy.port()).toList();
    for (int i = 0; i < cluster.size(); i++) {
      TestNode node = cluster.node(i);
      node.with(
          "cartwheel.cluster.seeds=" + String.join(",", peers),
          "peer.announce=" + peers.get(i),
          "tls-port=" + (node.port() + TLS_OFFSET),
          "sentinel.port=" + node.sentinelPort(),
          "sentinel.tls=yes");
      node.with("tls-cert-file=" + inUse, "tls-key-file=" + inUse, "tls-ca-cert-file=" + trusted)
          .start();
    }
    cluster.nodes().forEach(TestNode::awaitServing);
    FaultyCluster.awaitReachable(cluster, 3);
    for (RecordingProxy proxy : clientProxies) {
      writers.add(new Writer(connect(proxy.port(), first), MARKER + proxy.port()));
    }
  }

  private void assertTlsClientsAreToldTlsPorts() throws IOException {
    TestNode asked = cluster.node(0);
    try (NodeClient tls = connect(asked.port() + TLS_OFFSET, first);
        NodeClient sentinel = connect(asked.sentinelPort(), first)) {
      for (TestNode node : cluster.nodes()) {
        int tlsClusterPort = node.clusterPort() + TLS_OFFSET;
        assertTrue(
            RedisCli.run(asked.port(), "CLUSTER", "NODES")
                .contains(":" + node.clusterPort() + "@"));
        assertTrue(tls.text("CLUSTER", "NODES").contains(":" + tlsClusterPort + "@"));
        assertTrue(tls.items("CLUSTER", "SLOTS").contains("" + tlsClusterPort));
        assertTrue(tls.text("CLUSTER", "SHARDS").contains("tls-port\n" + tlsClusterPort));
        assertTrue(
            tls.text("RING", "NODES").contains("resp=127.0.0.1:" + (node.port() + TLS_OFFSET)));
      }
      // The first node is not the master if it was the last to serve.
      List<String> tlsPorts =
          cluster.nodes().stream().map(node -> "127.0.0.1\n" + (node.port() + TLS_OFFSET)).toList();
      Await.until(
          "Sentinel names a TLS port",
          30_000,
          () ->
              tlsPorts.contains(sentinel.text("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster")));
    }
  }

  private void assertNothingIsReadable() {
    for (List<RecordingProxy> proxies : List.of(peerProxies, clientProxies)) {
      String captured = capture(proxies);
      assertTrue(captured.length() > 1_000, "the proxies see traffic");
      assertFalse(captured.contains(MARKER));
    }
  }

  /** What passes while each writer does some more rounds. */
  private String capture(List<RecordingProxy> proxies) {
    proxies.forEach(RecordingProxy::take);
    awaitRounds();
    return proxies.stream().map(RecordingProxy::take).collect(Collectors.joining());
  }

  private void awaitRounds() {
    for (Writer writer : writers) {
      long goal = writer.rounds.get() + 1;
      Await.quietly("more writes", 60_000, () -> writer.rounds.get() > goal || writer.end.isDone());
      writer.end.getNow(null);
    }
  }

  private void setOnEach(String name, String value) {
    for (TestNode node : cluster.nodes()) {
      assertEquals("OK", set(node, name, value));
      awaitRounds();
    }
  }

  private static String set(TestNode node, String name, String value) {
    return RedisCli.run(node.port(), "CONFIG", "SET", name, value);
  }

  private long sum(String field) {
    return cluster.nodes().stream()
        .flatMap(node -> RedisCli.run(node.port(), "INFO", "ring").lines())
        .filter(line -> line.startsWith(field + ":"))
        .mapToLong(line -> Long.parseLong(line.substring(field.length() + 1)))
        .sum();
  }

  private static void write(Path file, Path... parts) throws IOException {
    StringBuilder text = new StringBuilder();
    for (Path part : parts) {
      text.append(Files.readString(part));
    }
    Files.writeString(file, text);
  }

  private static NodeClient connect(int port, LocalAuthority files) throws IOException {
    return NodeClient.connect(new ServerUrl("127.0.0.1", port, null).withTls(files.client()));
  }

  private static boolean answers(TestNode node, LocalAuthority files) throws IOException {
    try (NodeClient client = connect(node.port() + TLS_OFFSET, files)) {
      return client.text("PING").equals("PONG");
    }
  }

  /** Writes, reads and runs transactions on one connection; any error ends it. */
  private final class Writer {
    private final AtomicLong rounds = new AtomicLong();
    private final CompletableFuture<Void> end;

    Writer(NodeClient client, String name) {
      end = CompletableFuture.runAsync(() -> write(client, name), task -> new Thread(task).start());
    }

    private void write(NodeClient client, String name) {
      try (client) {
        for (long n = 1; !isOver; n = rounds.incrementAndGet() + 1) {
          String key = name + ":" + n % 100;
          String value = MARKER.repeat(n % 20 == 0 ? 6_000 : 1) + n;
          assertEquals("OK", client.text("SET", key, value));
          assertEquals(value, client.text("GET", key));
          client.text("MULTI");
          client.text("INCR", name + ":count");
          client.text("RPUSH", name + ":list", MARKER);
          assertEquals(List.of("" + n, "" + n), client.items("EXEC"));
        }
      } catch (IOException e) {
        throw new AssertionError(e);
      }
    }
  }
}
