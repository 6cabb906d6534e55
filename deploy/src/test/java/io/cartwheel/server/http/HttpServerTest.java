package io.cartwheel.server.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HttpServerTest {
  private final CompletableFuture<Response> slowAnswer = new CompletableFuture<>();
  private final Semaphore slowRequests = new Semaphore(0);
  private HttpServer server;
  private InetSocketAddress address;

  private void start(int maxConnections, Duration timeout) throws IOException {
    server = new HttpServer(this::handle, maxConnections, timeout);
    address = server.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null);
  }

  private CompletableFuture<Response> handle(Request request) {
    if (request.path().equals("/slow")) {
      slowRequests.release();
      return slowAnswer;
    }
    return CompletableFuture.completedFuture(Response.text(200, "<" + request.path() + ">"));
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private Socket send(String text) throws IOException {
    Socket socket = new Socket(address.getAddress(), address.getPort());
    socket.setSoTimeout(20_000);
    socket.getOutputStream().write(text.getBytes(ISO_8859_1));
    return socket;
  }

  private static String readAndClose(Socket socket) throws IOException {
    try (socket) {
      return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
    }
  }

  @Test
  void connection_servesOneRequestAfterAnother_andHeadWithoutABody() throws Exception {
    start(4, Duration.ofMinutes(1));
    Socket socket = send("HEAD /first HTTP/1.1\r\n\r\n");
    StringBuilder head = new StringBuilder();
    while (!head.toString().endsWith("\r\n\r\n")) {
      head.append((char) socket.getInputStream().readNBytes(1)[0]);
    }
    int length = HttpConnection.MAX_BODY_BYTES;
    String post =
        "POST /long HTTP/1.1\r\nContent-Length: " + length + "\r\n\r\n" + "x".repeat(length);

    socket.getOutputStream().write(post.getBytes(ISO_8859_1));
    socket.shutdownOutput();

    String answer = readAndClose(socket);
    assertTrue(answer.startsWith("HTTP/1.1 200") && answer.endsWith("</long>\n"), answer);
  }

  @Test
  void pipelinedRequest_isDropped_andTheConnectionCloses() throws Exception {
    start(4, Duration.ofMinutes(1));

    String answer = readAndClose(send("GET /a HTTP/1.1\r\n\r\nGET /b HTTP/1.1\r\n\r\n"));

    assertTrue(answer.contains("connection: close") && answer.endsWith("</a>\n"), answer);
  }

  @Test
  void invalidOrOversizedRequests_areRefused() throws IOException {
    start(4, Duration.ofMinutes(1));
    String tooLong = "Content-Length: " + (HttpConnection.MAX_BODY_BYTES + 1);

    assertStatus(400, "*1\r\n$4\r\nPING\r\n");
    assertStatus(400, "GET /?key=%zz HTTP/1.1\r\nConnection: close\r\n\r\n");
    assertStatus(413, "POST / HTTP/1.1\r\nConnection: close\r\n" + tooLong + "\r\n\r\n");
  }

  private void assertStatus(int status, String request) throws IOException {
    String answer = readAndClose(send(request));
    assertTrue(answer.startsWith("HTTP/1.1 " + status), answer);
  }

  @Test
  void clientThatNeverFinishesItsRequest_isDisconnected() throws IOException {
    start(4, Duration.ofMillis(100));

    assertEquals("", readAndClose(send("GET / HTTP/1.1\r\nHost: loc")));
  }

  @Test
  void atTheLimit_theLongestIdleConnectionMakesRoom_butNoBusyOne() throws Exception {
    start(2, Duration.ofMinutes(1));
    Socket busy = send("GET /slow HTTP/1.1\r\nConnection: close\r\n\r\n");
    slowRequests.acquire();
    Socket idle = send("");

    Socket secondBusy = send("GET /slow HTTP/1.1\r\nConnection: close\r\n\r\n");
    assertEquals("", readAndClose(idle));
    slowRequests.acquire();
    assertEquals("", readAndClose(send("")), "nobody is idle");

    slowAnswer.complete(Response.text(200, "done"));
    assertTrue(readAndClose(busy).endsWith("done\n"));
    assertTrue(readAndClose(secondBusy).endsWith("done\n"));
  }
}
