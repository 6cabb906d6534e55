package io.cartwheel.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.tls.ClientTls;
import io.cartwheel.server.tls.PemFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node's TLS port: who is admitted, and the limits that hold there as at the plain port. */
@Tag("long")
@Tag("security")
@Timeout(value = 90, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TlsPortTest {
  private static OpenSsl files;

  private final List<Socket> sockets = new ArrayList<>();
  private OneNode node;
  private OneNode.Connection admin;
  private int tlsPort;

  @BeforeAll
  static void makeFiles(@TempDir Path directory) throws Exception {
    files = OpenSsl.makeIn(directory);
  }

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    int port = OneNode.freePort();
    do {
      tlsPort = OneNode.freePort();
    } while (tlsPort == port);
    node =
        new OneNode(
            directory,
            Map.of(
                "resp.port",
                "" + port,
                "tls-port",
                "" + tlsPort,
                "tls-cert-file",
                files.path("node.crt"),
                "tls-key-file",
                files.path("node.key"),
                "tls-ca-cert-file",
                files.path("ca.crt")));
    admin = node.connectWhenServing();
  }

  @AfterEach
  void stop() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
    admin.close();
    node.close();
  }

  /** Presents the certificate of this name, or none for null. */
  private static SSLSocketFactory client(String name) throws IOException {
    return name == null
        ? ClientTls.of(pem("ca.crt"), null, null)
        : ClientTls.of(pem("ca.crt"), pem(name + ".crt"), pem(name + ".key"));
  }

  private static PemFile pem(String file) throws IOException {
    return PemFile.read("file", files.path(file));
  }

  private NodeClient connect(String name) throws IOException {
    return NodeClient.connect(new ServerUrl("127.0.0.1", tlsPort, null).withTls(client(name)));
  }

  private String ping(String name) throws IOException {
    try (NodeClient client = connect(name)) {
      return client.text("PING");
    }
  }

  private Socket plain() throws IOException {
    Socket socket = new Socket();
    sockets.add(socket);
    socket.setReceiveBufferSize(4096);
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), tlsPort));
    return socket;
  }

  private SSLSocket secure(Socket plain) throws IOException {
    SSLSocket socket = (SSLSocket) client("node").createSocket(plain, "127.0.0.1", tlsPort, false);
    // The garbage collector finalizes an unreachable SSLSocket, which ends its TLS session.
    sockets.add(socket);
    socket.startHandshake();
    return socket;
  }

  private long info(String field) throws IOException {
    try (NodeClient client =
        NodeClient.connect(new ServerUrl("127.0.0.1", node.httpPort() - 2_000, null))) {
      return client
          .text("INFO", "everything")
          .lines()
          .filter(line -> line.startsWith(field + ":"))
          .mapToLong(line -> Long.parseLong(line.substring(field.length() + 1)))
          .sum();
    }
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    while (!condition.call()) {
      Thread.sleep(20);
    }
  }

  /** OpenSSL's client presents whatever it is given; Java's would hold these back. */
  private boolean admitsRedisCli(String name) throws Exception {
    Process cli =
        new ProcessBuilder(
                "redis-cli",
                "-p",
                "" + tlsPort,
                "--tls",
                "--cacert",
                files.path("ca.crt"),
                "--cert",
                files.path(name + ".crt"),
                "--key",
                files.path(name + ".key"),
                "PING")
            .redirectErrorStream(true)
            .start();
    return new String(cli.getInputStream().readAllBytes(), US_ASCII).contains("PONG");
  }

  @Test
  void clientCertificates_areCheckedAsTheSettingSays() throws Exception {
    assertThrows(IOException.class, () -> ping(null));
    for (String auth : List.of("yes", "optional")) {
      assertEquals("+OK", admin.line("CONFIG SET tls-auth-clients " + auth));
      for (String good : List.of("node", "rsa", "edwards")) {
        assertTrue(admitsRedisCli(good), good);
      }
      for (String bad : List.of("expired", "self", "foreign", "leaf")) {
        assertFalse(admitsRedisCli(bad), bad);
      }
    }
    assertEquals("PONG", ping(null));
    assertEquals(9, info("tls_handshake_failures"));
  }

  @Test
  void newCertificate_isForNewConnections_andToolsCheckItsName() throws IOException {
    try (NodeClient before = connect("node")) {
      assertEquals(
          "+OK",
          admin.line(
              "CONFIG SET tls-cert-file "
                  + files.path("elsewhere.crt")
                  + " tls-key-file "
                  + files.path("elsewhere.key")));
      assertEquals("PONG", before.text("PING"));
      assertThrows(SSLException.class, () -> ping("node"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void eachVersion_canBeTheOnlyOne(String version) throws IOException {
    assertEquals("+OK", admin.line("CONFIG SET tls-protocols " + version));
    SSLSocket socket = secure(plain());
    socket.getOutputStream().write("PING\r\n".getBytes(US_ASCII));
    assertEquals("+PONG", new String(socket.getInputStream().readNBytes(5), US_ASCII));
    assertEquals(version, socket.getSession().getProtocol());
  }

  @Test
  void clientThatHasFinishedSending_getsItsReplies() throws IOException {
    SSLSocket socket = secure(plain());
    socket.getOutputStream().write("SET k v\r\nGET k\r\n".getBytes(US_ASCII));
    socket.shutdownOutput();
    assertEquals(
        "+OK\r\n$1\r\nv\r\n", new String(socket.getInputStream().readAllBytes(), US_ASCII));
  }

  @Test
  void clientBeyondMaxclients_readsWhy() throws IOException {
    assertEquals("+OK", admin.line("CONFIG SET maxclients 1"));
    assertTrue(
        new String(secure(plain()).getInputStream().readAllBytes(), US_ASCII)
            .startsWith("-ERR max number of clients"));
  }

  @Test
  void clientThatDoesNotRead_isSentLittle_andThenDisconnected() throws Exception {
    assertEquals("+OK", admin.line("CONFIG SET clients.stall-timeout 1s"));
    assertEquals(":1000000", admin.line("SETRANGE large 999999 x"));
    secure(plain()).getOutputStream().write("GET large\r\n".repeat(2_000).getBytes(US_ASCII));
    await(() -> info("client_output_buffer_limit_disconnections") == 1);
    long sent = info("total_net_output_bytes");
    assertTrue(sent < 30_000_000, sent + " bytes of 2 GB were encrypted");
  }

  @Test
  void halfARecord_countsAsClientMemory() throws Exception {
    for (int i = 0; i < 20; i++) {
      Socket plain = plain();
      secure(plain);
      // The header of a record of 16 KB, and most of it.
      plain.getOutputStream().write(new byte[] {23, 3, 3, 64, 0});
      plain.getOutputStream().write(new byte[16_000]);
    }
    await(() -> info("mem_clients_normal") >= 160_000);
  }

  @Test
  void stalledHandshakes_keepNobodyOut() throws IOException {
    for (int i = 0; i < 200; i++) {
      plain().getOutputStream().write(new byte[] {22, 3, 1, 2, 0});
    }
    assertEquals("PONG", ping("node"));
  }

  @Test
  void secrets_areNotLogged() throws IOException {
    assertEquals("+OK", admin.line("CONFIG SET slowlog-log-slower-than 0"));
    assertEquals(
        "+OK",
        admin.line(
            "CONFIG SET cluster.secret hunter1 cluster.old-secret hunter2 tls-key-file-pass hunter3"));
    try (NodeClient client = connect("node")) {
      String log = client.text("SLOWLOG", "GET");
      assertTrue(log.contains("cluster.secret") && !log.contains("hunter"), log);
    }
  }

  @Test
  void intermediateInTheCaFile_isSentToClients_alsoAfterAByteOrderMark() throws IOException {
    assertEquals(
        "+OK",
        admin.line(
            "CONFIG SET tls-cert-file %s tls-key-file %s tls-ca-cert-file %s"
                .formatted(
                    files.path("leaf.crt"), files.path("leaf.key"), files.path("joined.crt"))));

    assertEquals("PONG", ping("node"));
  }
}
