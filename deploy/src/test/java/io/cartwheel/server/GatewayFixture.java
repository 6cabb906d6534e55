package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.doctor.Doctor;
import io.cartwheel.server.doctor.Finding;
import io.cartwheel.server.doctor.Survey;
import io.cartwheel.server.settings.SettingTable;
import io.cartwheel.server.support.Address;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.CertificateBuilder.KeyUsage;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** Members and gateways in this process, which talk over real sockets. */
@NullMarked
abstract class GatewayFixture {
  @TempDir Path directory;

  private final Deque<OneNode> nodes = new ArrayDeque<>();

  @AfterEach
  void stopNodes() {
    nodes.forEach(OneNode::close);
  }

  /** Each setting is {@code name=value}. */
  OneNode start(List<String> settings) {
    Map<String, String> texts =
        new HashMap<>(
            Map.of("node.loops", "1", "cluster.partitions", "8", "heartbeat.timeout", "10s"));
    settings.stream().map(text -> text.split("=", 2)).forEach(pair -> texts.put(pair[0], pair[1]));
    nodes.push(new OneNode(directory.resolve("node-" + nodes.size()), texts));
    return nodes.getFirst();
  }

  OneNode member(String... settings) throws Exception {
    return serving(start(List.of(settings)));
  }

  OneNode gateway(OneNode seed, String... settings) throws Exception {
    List<String> all =
        new ArrayList<>(List.of("node.role=gateway", "node.name=shop", seedsOf(seed)));
    all.addAll(List.of(settings));
    return serving(start(all));
  }

  static String seedsOf(OneNode node) {
    return "cluster.seeds=127.0.0.1:" + (node.port() + 10_000);
  }

  static OneNode serving(OneNode node) throws Exception {
    await(() -> HttpCall.get(node.httpPort(), "/health/ready").body(), "^ok");
    return node;
  }

  /** Returns the text of the reply, also of an error. */
  static String ask(OneNode node, String command) throws IOException {
    try (NodeClient client = NodeClient.connect(new ServerUrl("127.0.0.1", node.port(), null))) {
      return client.text(command.split(" ", -1));
    } catch (ErrorReplyException e) {
      return String.valueOf(e.getMessage());
    }
  }

  /** The doctor's findings about gateways, a line for each. */
  static String doctor(OneNode node) throws Exception {
    return doctor(node, "gateways");
  }

  static String doctor(OneNode node, String check) throws Exception {
    Survey survey =
        Survey.take(
            new Address("127.0.0.1", node.port()),
            address -> NodeClient.connect(new ServerUrl(address.host(), address.port(), null)));
    return Doctor.examine(survey, SettingTable.clusterWideNames())
        .getOrDefault(check, List.of())
        .stream()
        .map(Finding::problem)
        .collect(Collectors.joining("\n"));
  }

  static void await(Callable<String> text, String pattern) throws Exception {
    long startNanos = System.nanoTime();
    for (String last = text.call();
        !Pattern.compile(pattern).matcher(last).find();
        last = text.call()) {
      assertTrue(
          System.nanoTime() - startNanos < TimeUnit.SECONDS.toNanos(40),
          pattern + " is not in " + last);
      Thread.sleep(50);
    }
  }

  static void assertFinds(String pattern, String text) {
    assertTrue(Pattern.compile(pattern).matcher(text).find(), text);
  }

  static X509Bundle authority(String name) throws Exception {
    return new CertificateBuilder()
        .subject("CN=" + name)
        .notAfter(Instant.now().plus(Duration.ofDays(365)))
        .setIsCertificateAuthority(true)
        .setKeyUsage(true, KeyUsage.keyCertSign)
        .buildSelfSigned();
  }

  /** Writes a certificate with its key, and returns the two settings that name it. */
  String certificate(X509Bundle issuer, String host, int days) throws Exception {
    X509Bundle leaf =
        new CertificateBuilder()
            .subject("CN=node")
            .notAfter(Instant.now().plus(Duration.ofDays(days)))
            .addSanIpAddress(host)
            .buildIssuedBy(issuer);
    Path file = write(leaf.getCertificatePEM() + leaf.getPrivateKeyPEM());
    return "tls-cert-file " + file + " tls-key-file " + file;
  }

  /** Writes a file of CAs, and returns the setting that names it. */
  String trusting(X509Bundle... authorities) throws IOException {
    return "tls-ca-cert-file "
        + write(
            Stream.of(authorities)
                .map(X509Bundle::getCertificatePEM)
                .collect(Collectors.joining()));
  }

  private Path write(String pem) throws IOException {
    return Files.writeString(Files.createTempFile(directory, "tls", ".pem"), pem);
  }

  static void configure(OneNode node, String... settings) throws IOException {
    assertEquals("OK", ask(node, "CONFIG SET " + String.join(" ", settings)));
  }
}
