package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.tls.CertificateAuthority;
import io.cartwheel.server.tls.CertificateAuthority.Issued;
import io.cartwheel.server.tls.ClientTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The names that a tool accepts from a server which it has learned of through another one. */
@Timeout(60)
class ServerNameTest {
  private static final Duration LIFETIME = Duration.ofDays(1);

  @ParameterizedTest
  @CsvSource({
    "localhost, localhost, 0",
    "localhost, seed.invalid, 1",
    "127.0.0.1, seed.invalid, 0",
    "127.0.0.1, 127.0.0.1, 1"
  })
  void eitherName_isAccepted_andTheLikelierOneAtOnce(String host, String certified, int failures)
      throws Exception {
    Issued ca = CertificateAuthority.newRoot("CA", LIFETIME);
    Issued node = CertificateAuthority.of(ca).issue("node", List.of(certified), LIFETIME);
    SSLSocketFactory tls =
        ClientTls.trustingAlso(ca.certificate(), node.certificate() + node.key());
    ServerUrl seed = ServerUrl.parse("rediss://seed.invalid").withTls(tls);

    try (ServerSocket listener = new ServerSocket(0, 2, InetAddress.getByName(host))) {
      FutureTask<Integer> failed = new FutureTask<>(() -> failuresBeforeAHandshake(listener, tls));
      new Thread(failed).start();
      try (RedisConnection connection =
          RedisConnection.connect(seed.at(host, listener.getLocalPort()), 30_000)) {
        assertEquals(failures, failed.get(), connection.url().toString());
      }
    }
  }

  private static int failuresBeforeAHandshake(ServerSocket listener, SSLSocketFactory tls)
      throws IOException {
    int failures = 0;
    while (true) {
      Socket plain = listener.accept();
      try (SSLSocket socket = (SSLSocket) tls.createSocket(plain, null, true)) {
        socket.startHandshake();
        return failures;
      } catch (IOException e) {
        failures++;
      }
    }
  }
}
