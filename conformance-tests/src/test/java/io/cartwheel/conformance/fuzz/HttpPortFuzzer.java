package io.cartwheel.conformance.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.code_intelligence.jazzer.api.BugDetectors;
import io.cartwheel.conformance.bench.server.FreePorts;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.server.Main;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;

/**
 * A Jazzer target: what a client sends to the HTTP port of a node in this process. The node must
 * end every connection, report no internal error, and serve no key to a client without the
 * password.
 */
public final class HttpPortFuzzer {
  private static final String HEADERS =
      " HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer password\r\n";
  private static final String VALUE = "confidential";

  /** As the console sends it. */
  private static final String ENCODED_VALUE =
      Base64.getEncoder().encodeToString(VALUE.getBytes(ISO_8859_1));

  private static int port;

  private HttpPortFuzzer() {}

  public static void fuzzerInitialize(String[] corpus) throws Exception {
    int resp = FreePorts.row(1).get(0);
    port = resp + 2_000;
    Object _ = BugDetectors.allowNetworkConnections((host, to) -> to == resp || to == port);
    Path data = Files.createTempDirectory(Path.of(corpus[0]).getParent(), "node");
    Main.main(
        new String[] {
          "server",
          "-Dresp.port=" + resp,
          "-Dnode.data-dir=" + data,
          "-Dnode.loops=1",
          "-Dstorage.engine=memory",
          "-Drequirepass=password"
        });
    Await.until(
        "the node serves", 120_000, () -> exchange(port, get("/health/ready")).contains(" 200 "));
    exchange(
        resp,
        "AUTH password\r\nSET s "
            + VALUE
            + "\r\nSET m v\r\nHSET h f v\r\nRPUSH l a b\r\nZADD z 1 m\r\nSADD e m\r\nXADD x * f v\r\n");
    Await.until(
        "the value is served with the password",
        120_000,
        () -> exchange(port, get("/api/key?key=s")).contains(ENCODED_VALUE));
    Seeds.write(
        corpus[0],
        HttpPortFuzzer::fuzzerTestOneInput,
        get("/health/live"),
        get("/metrics"),
        get("/"),
        get("/assets/main.js"),
        get("/api/session"),
        get("/api/cluster"),
        get("/api/doctor"),
        get("/api/ring"),
        get("/api/hotkeys"),
        get("/api/slowlog"),
        get("/api/keys?db=0&text=s*&type=string&cursor=0"),
        get("/api/conflicts?db=0&cursor=0"),
        get("/api/key?db=0&key=s"),
        get("/api/key?db=0&key=%68&cursor=0"),
        get("/api/key?key=x&cursor=0-0"),
        get("/api/key?key=l&cursor=1"),
        get("/api/key?key=z"),
        get("/api/key?key=e"),
        get("/api/replicas?db=0&key=s"),
        "GET /api/key?key=s HTTP/1.0\r\nHost: [::1]:1\r\nAuthorization: Basic ZGVmYXVsdDp4\r\n\r\n",
        merge(
            "{\"key\":\"bQ==\",\"database\":0,\"token\":\"AQ\",\"expiryMillis\":-1,\"value\":\"dg==\"}"),
        merge("{\"key\":\"bQ==\",\"token\":\"AQ\",\"expiryMillis\":-1,\"keep\":0}"),
        "POST /api/merge"
            + HEADERS
            + "Content-Type: application/json\r\nOrigin: http://localhost\r\nExpect: 100-continue\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n");
  }

  private static String get(String target) {
    return "GET " + target + HEADERS + "\r\n";
  }

  private static String merge(String body) {
    return "POST /api/merge"
        + HEADERS
        + "Content-Type: application/json\r\nContent-Length: "
        + body.length()
        + "\r\n\r\n"
        + body;
  }

  public static void fuzzerTestOneInput(byte[] input) throws IOException {
    String request = new String(input, ISO_8859_1);
    String response = exchange(port, request);
    if (response.startsWith("HTTP/1.1 500")) {
      throw new AssertionError("an internal error; the node's log has its cause");
    }
    if (response.contains(ENCODED_VALUE)
        && !request.contains(ENCODED_VALUE)
        && !request.contains("password")) {
      throw new AssertionError("a value was served without the password");
    }
  }

  /** Waits for the end of the response; Jazzer reports it if that never comes. */
  private static String exchange(int to, String request) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), to)) {
      try {
        socket.getOutputStream().write(request.getBytes(ISO_8859_1));
        socket.shutdownOutput();
        return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
      } catch (SocketException reset) {
        return "";
      }
    }
  }
}
