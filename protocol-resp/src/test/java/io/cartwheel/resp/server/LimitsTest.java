package io.cartwheel.resp.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cartwheel.cluster.transport.loop.Io;
import io.cartwheel.resp.command.OutputLimits;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The finer points of Redis's limits; that each of them holds is in {@link RespServerTest}. */
class LimitsTest {
  private static final List<Path> SOCKET_TABLES =
      List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"));

  private TestServer server;

  @BeforeEach
  void start() throws IOException {
    server = new TestServer();
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void protoMaxBulkLen_holdsAtOnce_alsoForStringsThatGrow() throws IOException {
    String tooLong = "-ERR string exceeds maximum allowed size (proto-max-bulk-len)\r\n";
    try (RawClient client = served()) {
      server.config.protoMaxBulkLenBytes = 100;

      client.send("SETRANGE k 99 x\r\n").expect(":100\r\n");
      client.send("SETRANGE k 100 x\r\nAPPEND k x\r\n").expect(tooLong + tooLong);
      client
          .send("SETBIT k 800 1\r\n")
          .expect("-ERR bit offset is not an integer or out of range\r\n");
      client.send("*1\r\n$101\r\n").expect("-ERR Protocol error: invalid bulk length\r\n");
      client.expectClosed();
    }
  }

  @Test
  void timeout_sparesWhoSendsSlowly_butNotWhoStopsInMidCommand() throws IOException {
    int valueBytes = 100_000;
    String begin = "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$" + valueBytes + "\r\n";
    try (RawClient slow = served().send(begin);
        RawClient stopped = served().send(begin)) {
      server.config.idleTimeoutMillis = 1000;
      int[] sentBytes = {0};

      TestServer.await(() -> {
        try {
          slow.send("x");
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
        sentBytes[0]++;
        return clients() < 2;
      });

      stopped.expectClosed();
      slow.send("x".repeat(valueBytes - sentBytes[0]) + "\r\n").expect("+OK\r\n");
    }
  }

  @Test
  void softOutputLimit_disconnectsWhoStaysPastIt_notBeforeItsSeconds() throws IOException {
    server.config.outputLimits = OutputLimits.DEFAULT.with("normal 0 1mb 1");
    try (RawClient deaf = new RawClient(server.address, InetAddress.getLoopbackAddress(), 8192)) {
      long startNanos = System.nanoTime();
      deaf.send("BIG 20000000\r\n").expect("$20000000\r\n");

      TestServer.await(() -> clients() == 0);

      assertTrue(System.nanoTime() - startNanos >= TimeUnit.SECONDS.toNanos(1));
      assertEquals(1, server.server.services().frontMetrics().connectionsClosedOutput.getCount());
    }
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"EPOLL", "NIO"})
  void stallTimeout_sparesASlowReader_whoseSocketNeverBecomesWritable(Io io) throws Exception {
    assumeTrue(io.isAvailable(), "only Linux has it");
    try (TestServer node = new TestServer(io);
        RawClient slow = new RawClient(node.address, InetAddress.getLoopbackAddress(), 8192);
        RawClient deaf = new RawClient(node.address, InetAddress.getLoopbackAddress(), 8192)) {
      node.config.stallTimeoutMillis = 3000;
      InputStream replies = slow.send("BIG 20000000\r\n").socket.getInputStream();
      deaf.send("BIG 20000000\r\n");

      for (int i = 0; i < 120; i++) {
        replies.skipNBytes(1000);
        Thread.sleep(50);
      }

      TestServer.await(() -> node.server.services().clients().count() < 2);
      replies.skipNBytes(19_000_000);
      assertEquals(1, node.server.services().frontMetrics().connectionsClosedOutput.getCount());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 77})
  void tcpKeepalive_setsTheKernelsTimer(int seconds) throws IOException {
    assumeTrue(Files.exists(SOCKET_TABLES.get(0)), "only Linux shows it");
    server.config.keepAliveSeconds = seconds;
    try (RawClient client = server.client()) {
      TestServer.await(() -> clients() == 1);

      String[] timer = timerOf(client).split(":", -1);

      assertEquals(seconds == 0 ? "00" : "02", timer[0]);
      assertEquals(seconds, Long.parseLong(timer[1], 16) / 100.0, 20);
    }
  }

  /** Of the server's end: the kind of timer, and the hundredths of a second left; see proc(5). */
  private String timerOf(RawClient client) throws IOException {
    Pattern row =
        Pattern.compile(
            String.format(
                ":%04X \\w+:%04X 01 \\S+ (\\S+)",
                server.address.getPort(), client.socket.getLocalPort()));
    for (Path table : SOCKET_TABLES) {
      Matcher found = row.matcher(Files.readString(table));
      if (found.find()) {
        return found.group(1);
      }
    }
    throw new AssertionError("no socket " + row);
  }

  private RawClient served() throws IOException {
    return server.client().send("PING\r\n").expect("+PONG\r\n");
  }

  private int clients() {
    return server.server.services().clients().count();
  }
}
