package io.cartwheel.conformance.operating;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.CertificateBuilder.KeyUsage;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.NullMarked;

/** The scale of the StatefulSet {@code db} and its namespace, as Kubernetes serves them. */
@NullMarked
final class MockKubernetes implements AutoCloseable {
  private static final String PATH = "/apis/apps/v1/namespaces/shop/statefulsets/db/scale";
  private static final String NAMESPACE_PATH = "/api/v1/namespaces/shop";

  private record Answer(int status, String body) {}

  /** What Kubernetes mounts in a pod. */
  final Path account;

  private final HttpsServer server;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicInteger questions = new AtomicInteger();
  private volatile String token = "pod-token";
  private volatile Answer answer = new Answer(503, "");
  private volatile Answer namespace = new Answer(200, "{\"metadata\":{\"name\":\"shop\"}}");
  private volatile CountDownLatch together = new CountDownLatch(0);

  private MockKubernetes(Path account, HttpsServer server) {
    this.account = account;
    this.server = server;
  }

  static MockKubernetes start(Path account) throws Exception {
    X509Bundle root =
        new CertificateBuilder()
            .subject("CN=kubernetes")
            .setIsCertificateAuthority(true)
            .setKeyUsage(true, KeyUsage.keyCertSign)
            .buildSelfSigned();
    X509Bundle leaf =
        new CertificateBuilder().subject("CN=api").addSanIpAddress("127.0.0.1").buildIssuedBy(root);
    Files.createDirectories(account);
    Files.writeString(account.resolve("ca.crt"), root.getCertificatePEM());
    Files.writeString(account.resolve("namespace"), "shop");
    Files.writeString(account.resolve("token"), "pod-token");
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(leaf.toKeyManagerFactory().getKeyManagers(), null, null);
    HttpsServer server =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    MockKubernetes api = new MockKubernetes(account, server);
    server.setHttpsConfigurator(new HttpsConfigurator(tls));
    server.setExecutor(api.threads);
    server.createContext("/", api::serve);
    server.start();
    return api;
  }

  int port() {
    return server.getAddress().getPort();
  }

  void scale(int replicas) {
    String spec = replicas == 0 ? "" : "\"replicas\":" + replicas;
    answer(200, "{\"kind\":\"Scale\",\"spec\":{" + spec + "},\"status\":{\"replicas\":9}}");
  }

  void answer(int status, String body) {
    answer = new Answer(status, body);
  }

  /** Gives the pods a token that states its expiry. Call it before a hook runs. */
  void issueToken(Instant expiry) throws IOException {
    byte[] claims = ("{\"exp\":" + expiry.getEpochSecond() + "}").getBytes(UTF_8);
    token = "e30." + Base64.getUrlEncoder().withoutPadding().encodeToString(claims) + ".signature";
    Files.writeString(account.resolve("token"), token);
  }

  /** How often the scale has been asked for. */
  int questions() {
    return questions.get();
  }

  void answerForNamespace(int status, String body) {
    namespace = new Answer(status, body);
  }

  /** Holds the next requests until so many have come, so that their hooks go on at one moment. */
  void answerTogether(int requests) {
    together = new CountDownLatch(requests);
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      together.countDown();
      together.await();
      String path = exchange.getRequestURI().getPath();
      boolean isRight =
          (path.equals(PATH) || path.equals(NAMESPACE_PATH))
              && ("Bearer " + token).equals(exchange.getRequestHeaders().getFirst("Authorization"));
      // Not 401 or 404, which a hook takes for permission.
      Answer now = !isRight ? new Answer(400, "") : path.equals(PATH) ? answer : namespace;
      questions.addAndGet(path.equals(PATH) ? 1 : 0);
      byte[] body = now.body.getBytes(UTF_8);
      exchange.sendResponseHeaders(now.status, body.length == 0 ? -1 : body.length);
      exchange.getResponseBody().write(body);
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
