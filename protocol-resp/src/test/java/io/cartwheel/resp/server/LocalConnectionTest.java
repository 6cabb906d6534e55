package io.cartwheel.resp.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.acl.Account;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LocalConnectionTest {
  private TestServer server;

  @BeforeEach
  void start() throws IOException {
    server = new TestServer();
    server.config.password = "secret";
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private LocalConnection connect() throws IOException {
    InetSocketAddress client = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    return server.server.connect(
        new LocalClient(Account.NODE, "job", client, /* isProfiled= */ true), 10_000);
  }

  private static void exchange(LocalConnection connection, String request, String reply)
      throws IOException {
    connection.output().write(request.getBytes(ISO_8859_1));
    assertEquals(reply, new String(connection.input().readNBytes(reply.length()), ISO_8859_1));
  }

  @Test
  void needsNoPassword_andCarriesMoreThanItsBuffersHold() throws IOException {
    String value = "0123456789".repeat(70_000);
    try (LocalConnection connection = connect()) {
      exchange(
          connection,
          RawClient.array("SET", "k", value) + "GET k\r\nACL WHOAMI\r\n",
          "+OK\r\n$700000\r\n" + value + "\r\n$6\r\n(node)\r\n");
    }
    TestServer.await(() -> server.server.services().clients().count() == 0);
  }

  @Test
  void unreadReplies_stayInTheSession_whereTheyCount() throws IOException {
    try (LocalConnection connection = connect()) {
      connection.output().write("BIG 2000000\r\n".getBytes(ISO_8859_1));

      TestServer.await(() -> available(connection) == 256 << 10);
      assertTrue(server.server.services().clients().memoryBytes() > 1_000_000);
    }
  }

  private static int available(LocalConnection connection) {
    try {
      return connection.input().available();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void closedByTheNode_deliversTheLastReply_andFreesItsPlace() throws IOException {
    server.config.maxClients = 1;
    try (LocalConnection connection = connect()) {
      assertThrows(ConnectException.class, this::connect);

      exchange(connection, "QUIT\r\n", "+OK\r\n");

      assertEquals(-1, connection.input().read());
      assertThrows(IOException.class, () -> connection.output().write(new byte[1]));
    }
    TestServer.await(() -> server.server.services().clients().count() == 0);
  }
}
