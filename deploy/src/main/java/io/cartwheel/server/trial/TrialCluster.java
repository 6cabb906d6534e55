package io.cartwheel.server.trial;

import static java.util.stream.Collectors.joining;

import io.cartwheel.server.process.Server;
import io.cartwheel.server.settings.SettingSources;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.tls.CertificateAuthority;
import io.cartwheel.server.tls.CertificateAuthority.Issued;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * The nodes of a {@link TrialRun}, in this process: two members and a gateway with the recommended
 * setup's TLS, password and {@code transactional} keys.
 */
@NullMarked
final class TrialCluster implements AutoCloseable {
  /** Where nodes listen unless they are told otherwise; the loopback address may be IPv6's. */
  static final String HOST = "127.0.0.1";

  /** Keys with this prefix take the other path through a node. */
  static final String EVENTUAL_PREFIX = "eventual:";

  private static final Duration CERTIFICATE_LIFETIME = Duration.ofDays(1);

  private final Path directory;
  private final String secret = UUID.randomUUID().toString();
  private final String password = UUID.randomUUID().toString();
  private final List<Server> servers = new ArrayList<>();
  private final List<Integer> clientPorts = new ArrayList<>();

  TrialCluster(Path directory) {
    this.directory = directory;
  }

  /** Returns before the ring has formed. */
  void start() throws IOException {
    writeCertificates();
    List<Integer> peerPorts = List.of(freePort(), freePort());
    String seeds =
        peerPorts.stream().map(port -> "\"" + HOST + ":" + port + "\"").collect(joining(", "));
    for (int peerPort : peerPorts) {
      startNode(seeds, memberSettings(peerPort));
    }
    startNode(seeds, "node.role = gateway");
  }

  List<Integer> clientPorts() {
    return List.copyOf(clientPorts);
  }

  String password() {
    return password;
  }

  private void writeCertificates() throws IOException {
    Issued root = CertificateAuthority.newRoot("trial CA", CERTIFICATE_LIFETIME);
    Issued node = CertificateAuthority.of(root).issue("trial", List.of(HOST), CERTIFICATE_LIFETIME);
    Files.writeString(directory.resolve("ca.crt"), root.certificate());
    Files.writeString(directory.resolve("node.pem"), node.certificate() + node.key());
  }

  private void startNode(String seeds, String roleSettings) throws IOException {
    int port = freePort();
    Path file = directory.resolve("node-" + port + ".conf");
    Files.writeString(file, nodeSettings(seeds, port, roleSettings));
    SettingSources sources = new SettingSources();
    sources.addFile(file);
    sources.addEnvironment(Map.of());
    servers.add(Server.start(new Settings(sources.texts()), file.toString()));
    clientPorts.add(port);
  }

  private String nodeSettings(String seeds, int port, String roleSettings) {
    return """
    cartwheel {
      cluster { seeds = [%s], secret = "%s" }
      requirepass = "%s"
      resp { port = %d, cluster-port = 0 }
      tls-cluster = yes
      tls-cert-file = ${CARTWHEEL_CONFIG_DIR}/node.pem
      tls-key-file = ${CARTWHEEL_CONFIG_DIR}/node.pem
      tls-ca-cert-file = ${CARTWHEEL_CONFIG_DIR}/ca.crt
      %s
    }
    """
        .formatted(seeds, secret, password, port, roleSettings);
  }

  private static String memberSettings(int peerPort) {
    return """
    peer.port = %1$d
    node.data-dir = ${CARTWHEEL_CONFIG_DIR}/data-%1$d
    keyspaces {
      default { consistency = transactional, conflicts = newest }
      "%2$s" { consistency = eventual }
    }
    """
        .formatted(peerPort, EVENTUAL_PREFIX);
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  @Override
  public void close() {
    servers.reversed().forEach(Server::close);
  }
}
