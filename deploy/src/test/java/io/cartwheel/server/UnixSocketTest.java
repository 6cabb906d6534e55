package io.cartwheel.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.security.auth.module.UnixSystem;
import io.cartwheel.cluster.transport.loop.Io;
import io.cartwheel.server.process.UnixSocket;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@NullMarked
@Tag("slow")
@Timeout(120)
class UnixSocketTest {
  @TempDir Path directory;

  static Stream<Io> available() {
    return Stream.of(Io.values()).filter(Io::isAvailable);
  }

  @ParameterizedTest
  @MethodSource("available")
  void socket_replacesAStaleOne_serves_andIsRemovedAtTheStop(Io io) throws IOException {
    Path path = directory.resolve("s");
    listenAt(path).close();
    Map<String, String> settings =
        Map.of("unixsocket", path.toString(), "unixsocketperm", "0760", "node.io", io.text());

    try (OneNode node = new OneNode(directory.resolve("data"), settings);
        OneNode.Connection tcp = node.connectWhenServing()) {
      assertEquals("rwxrw----", rightsOf(path));
      assertEquals("+OK\r\n$1\r\nv\r\n+OK\r\n", exchange(io, path, "SET k v\r\nGET k\r\n"));
      String client = exchange(io, path, "CLIENT INFO\r\n");
      assertTrue(client.contains(" addr=" + path + ":0 laddr=" + path + ":0 "), client);
      assertTrue(client.contains(" flags=U "), client);
      assertEquals("*2 $14 unixsocketperm $3 760", tcp.line("CONFIG GET unixsocketperm"));
      assertEquals("+OK", tcp.line("CONFIG SET requirepass sesame"));
      assertTrue(exchange(io, path, "GET k\r\n").startsWith("-NOAUTH"));
    }

    assertFalse(Files.exists(path));
  }

  @Test
  void socket_isOutOfReach_untilItHasItsGroupAndRights() throws IOException {
    Path path = directory.resolve("s");
    Path taken = Files.createDirectory(directory.resolve(".0"));
    long group = assignableGroup();
    Settings settings =
        new Settings(Map.of("unixsocket", path.toString(), "unixsocketgroup", "" + group));

    try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      UnixSocket.of(settings)
          .listen(staged -> {
            server.bind(UnixDomainSocketAddress.of(staged));
            assertEquals("rwx------", rightsOf(staged.getParent()));
            assertFalse(Files.exists(path));
          });
      SocketChannel.open(UnixDomainSocketAddress.of(path)).close();
    }

    assertEquals("rw-rw----", rightsOf(path));
    assertEquals((int) group, Files.getAttribute(path, "unix:gid"));
    try (Stream<Path> files = Files.list(directory)) {
      assertEquals(List.of(taken, path), files.sorted().toList());
    }
  }

  /** Another group than the primary one, if this user may assign any. */
  private static long assignableGroup() {
    UnixSystem user = new UnixSystem();
    LongStream allowed = user.getUid() == 0 ? LongStream.of(1) : LongStream.of(user.getGroups());
    return allowed.filter(group -> group != user.getGid()).findFirst().orElse(user.getGid());
  }

  private static String rightsOf(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }

  @Test
  void pathThatIsTaken_isRefused_andLeftAlone() throws IOException {
    Path file = Files.writeString(directory.resolve("file"), "text");
    Path live = directory.resolve("live");
    try (ServerSocketChannel other = listenAt(live)) {
      assertRefused("unixsocket", file, "is no socket");
      assertRefused("unixsocket", live, "another process listens there");
      SocketChannel.open(other.getLocalAddress()).close();
    }
    assertEquals("text", Files.readString(file));
  }

  @Test
  void wrongSettings_areRefused() {
    assertRefused("unixsocket", directory.resolve("missing/s"), "its directory is missing");
    assertRefused("unixsocket", directory.resolve("s".repeat(100)), "at most 103 bytes");
    assertRefused("unixsocketperm", "680", "octal digits");
    Settings unknownGroup =
        new Settings(Map.of("unixsocket", "/s", "unixsocketgroup", "no-such-group"));
    UserError error = assertThrows(UserError.class, () -> UnixSocket.of(unknownGroup));
    assertTrue(error.getMessage().contains("a group of this machine"), error.getMessage());
  }

  private void assertRefused(String setting, Object value, String reason) {
    Path data = directory.resolve("data");
    UserError error =
        assertThrows(UserError.class, () -> new OneNode(data, Map.of(setting, value.toString())));
    assertTrue(error.getMessage().contains(reason), error.getMessage());
    assertFalse(Files.exists(data));
  }

  private static ServerSocketChannel listenAt(Path path) throws IOException {
    return ServerSocketChannel.open(StandardProtocolFamily.UNIX)
        .bind(UnixDomainSocketAddress.of(path));
  }

  /** Sends commands and QUIT, and returns all replies. */
  private static String exchange(Io io, Path path, String commands) throws IOException {
    try (SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
      client.write(UTF_8.encode(commands + "QUIT\r\n"));
      // Netty supports half-closed Unix sockets only with epoll.
      if (io == Io.EPOLL) {
        client.shutdownOutput();
      }
      return new String(Channels.newInputStream(client).readAllBytes(), UTF_8);
    }
  }
}
