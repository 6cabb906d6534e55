package io.cartwheel.server.backup.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Against a server on loopback, with made-up credentials and no instance metadata. */
class BucketTest {
  private static final Map<String, String> PROPERTIES =
      Map.of(
          "aws.accessKeyId", "sample",
          "aws.secretAccessKey", "sample",
          "aws.disableEc2Metadata", "true",
          "aws.configFile", "/dev/null",
          "aws.sharedCredentialsFile", "/dev/null");

  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final List<Integer> refusals = new CopyOnWriteArrayList<>();
  private HttpServer server;
  private String address;

  @BeforeEach
  void start() throws IOException {
    PROPERTIES.forEach(System::setProperty);
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          exchange.getRequestBody().readAllBytes();
          requests.add(
              exchange.getRequestURI()
                  + " "
                  + exchange.getRequestHeaders().getFirst("Proxy-Authorization"));
          exchange.sendResponseHeaders(refusals.isEmpty() ? 200 : refusals.removeFirst(), -1);
          exchange.close();
        });
    server.start();
    address = "127.0.0.1:" + server.getAddress().getPort();
  }

  @AfterEach
  void stop() {
    server.stop(0);
    PROPERTIES.keySet().forEach(System::clearProperty);
  }

  private void upload(Map<String, String> environment) throws IOException {
    S3Location location = S3Location.parse("s3://bucket", "http://" + address, "us-east-1");
    try (Bucket bucket = Bucket.connect(location, note -> {}, environment)) {
      bucket.put("file", new byte[10]);
    }
  }

  @Test
  void requestTimeout_isRetried() throws IOException {
    refusals.add(408);

    upload(Map.of());

    assertEquals(List.of("/bucket/file null", "/bucket/file null"), requests);
  }

  @Test
  void proxy_getsTheWholeUrl_andItsPassword() throws IOException {
    upload(Map.of("http_proxy", "http://a:b%40@" + address));

    assertEquals(List.of("http://" + address + "/bucket/file Basic YTpiQA=="), requests);
  }

  @Test
  void proxy_isChosenByScheme_exceptForListedDomains() throws IOException {
    ProxyRules rules =
        ProxyRules.of(Map.of("HTTPS_PROXY", address, "NO_PROXY", ".inside.test, s3.test:9000"));

    assertNotNull(rules.routeTo(URI.create("https://s3.test")));
    assertNotNull(rules.routeTo(URI.create("https://notinside.test")));
    assertNull(rules.routeTo(URI.create("http://s3.test")));
    assertNull(rules.routeTo(URI.create("https://s3.test:9000")));
    assertNull(rules.routeTo(URI.create("https://a.inside.test")));
  }

  @Test
  void unusableVariable_isNamed_withoutItsPassword() {
    for (String name : List.of("HTTPS_PROXY", "AWS_CA_BUNDLE")) {
      Map<String, String> environment =
          Map.of(name, name.equals("HTTPS_PROXY") ? "http://a:secret @b" : "/none");
      String message = assertThrows(IOException.class, () -> upload(environment)).getMessage();

      assertTrue(message.contains(name), message);
      assertFalse(message.contains("secret"), message);
    }
    assertEquals(List.of(), requests);
  }
}
