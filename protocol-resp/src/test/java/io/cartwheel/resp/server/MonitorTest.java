package io.cartwheel.resp.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.metrics.SlowLog;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients may see of each other's commands: MONITOR and SLOWLOG. */
class MonitorTest {
  private TestServer server;
  private RawClient watcher;
  private RawClient client;

  @BeforeEach
  void start() throws IOException {
    server = new TestServer();
    watcher = server.client();
    client = server.client();
  }

  @AfterEach
  void stop() throws IOException {
    watcher.close();
    client.close();
    server.close();
  }

  /** The next line, without the time and the address, which are checked here. */
  private String line(RawClient from) throws IOException {
    String line = watcher.line();
    String before = " [0 127.0.0.1:" + from.socket.getLocalPort() + "] ";
    assertTrue(line.matches("\\+\\d{10}\\.\\d{6} \\[0 .*") && line.contains(before), line);
    return line.substring(line.indexOf(before) + before.length());
  }

  @Test
  void monitor_showsCommandsAsRedisQuotesThem() throws IOException {
    watcher.send("MONITOR\r\n").expect("+OK\r\n");
    client.call("set", "k", "a\"\\\r\n\t\u0007\b\u00ff\u0000 ~").expect("+OK\r\n");
    client.send("NOSUCH\r\nGET\r\nCONFIG GET maxclients\r\nGET k\r\n");
    assertEquals("\"set\" \"k\" \"a\\\"\\\\\\r\\n\\t\\a\\b\\xff\\x00 ~\"", line(client));
    assertEquals("\"GET\" \"k\"", line(client), "neither refused nor administrators' commands");
  }

  @Test
  void readsOfAPipeline_areShownBeforeTheTransactionThatFollows() throws IOException {
    watcher.send("MONITOR\r\n").expect("+OK\r\n");
    client.send("GET a\r\nGET b\r\nMULTI\r\nDISCARD\r\n");

    assertEquals("\"GET\" \"a\"", line(client));
    assertEquals("\"GET\" \"b\"", line(client));
    assertEquals("\"MULTI\"", line(client));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void commandsOfAScript_areShownOnce_withTheirDatabase(boolean isInMulti) throws IOException {
    watcher.send("MONITOR\r\n").expect("+OK\r\n");
    String eval =
        "EVAL \"redis.call('incr', KEYS[1]) redis.call('select', 2) redis.call('get', 'b')\" 1 a\r\n";
    client.send(isInMulti ? "MULTI\r\n" + eval + "EXEC\r\n" : eval);
    client.expect(isInMulti ? "+OK\r\n+QUEUED\r\n*1\r\n$-1\r\n" : "$-1\r\n");
    client.send("PING\r\n");

    List<String> inner = new ArrayList<>();
    for (String line = watcher.line(); !line.endsWith("\"PING\""); line = watcher.line()) {
      if (line.contains(" lua] ")) {
        inner.add(line.substring(line.indexOf('[')).replace("\"", ""));
      }
    }
    assertEquals(List.of("[0 lua] incr a", "[0 lua] select 2", "[2 lua] get b"), inner);
  }

  @Test
  void passwords_areHidden() throws IOException {
    server.config.password = "sesame";
    client.send("AUTH sesame\r\n").expect("+OK\r\n");
    watcher.send("AUTH sesame\r\nMONITOR\r\n").expect("+OK\r\n+OK\r\n");
    server.config.slowLogMicros = 0;
    client.send("AUTH default sesame\r\nHELLO 2 SETNAME auth AUTH default sesame\r\n");
    assertEquals("\"AUTH\" \"(redacted)\" \"(redacted)\"", line(client));
    assertEquals(
        "\"HELLO\" \"2\" \"SETNAME\" \"auth\" \"AUTH\" \"(redacted)\" \"(redacted)\"",
        line(client));
    client.call(
        "CONFIG", "SET", "maxclients", "1", "REQUIREPASS", "sesame", "masterauth", "sesame");
    SlowLog log = server.server.services().frontMetrics().slowLog;
    TestServer.await(() -> log.size() == 3);
    for (SlowLog.Entry entry : log.latest(3)) {
      List<String> words =
          entry.words().stream().map(w -> new String(w, StandardCharsets.UTF_8)).toList();
      assertTrue(words.contains("(redacted)") && !words.contains("sesame"), words.toString());
    }
  }

  @Test
  void lines_comeAfterMonitorsReply_andBetweenOthers() throws IOException {
    watcher.send("HOLD a\r\nMONITOR\r\nHOLD b\r\n");
    server.awaitHeld(2);
    client.send("ECHO early\r\n").expect("$5\r\nearly\r\n");
    server.answer(0, "1");
    watcher.expect("$1\r\n1\r\n+OK\r\n");
    client.send("ECHO late\r\n").expect("$4\r\nlate\r\n");
    assertEquals("\"ECHO\" \"late\"", line(client));
    server.answer(0, "2");
    watcher.expect("$1\r\n2\r\n");
    watcher.send("MONITOR\r\nECHO me\r\n").expect("$2\r\nme\r\n");
    assertEquals("\"ECHO\" \"me\"", line(watcher), "and no second OK");
  }

  @Test
  void reset_endsIt() throws IOException {
    watcher.send("MONITOR\r\nCLIENT INFO\r\n").expect("+OK\r\n");
    assertTrue(watcher.bulk().contains(" flags=O "));
    assertEquals("\"CLIENT\" \"INFO\"", line(watcher));
    watcher.send("RESET\r\n").expect("+RESET\r\n");
    client.send("ECHO x\r\n").expect("$1\r\nx\r\n");
    watcher.send("CLIENT INFO\r\n");
    assertTrue(watcher.bulk().contains(" flags=N "));
  }

  @Test
  void aWatcher_isNeverIdle() throws IOException {
    watcher.send("MONITOR\r\n").expect("+OK\r\n");
    client.send("PING\r\n").expect("+PONG\r\n");
    server.config.idleTimeoutMillis = 100;
    client.expectClosed();
    try (RawClient other = server.client()) {
      other.send("ECHO x\r\n").expect("$1\r\nx\r\n").expectClosed();
      assertEquals("\"PING\"", line(client));
      assertEquals("\"ECHO\" \"x\"", line(other));
    }
  }

  @Test
  void aWatcherThatDoesNotRead_isDisconnected() throws IOException {
    try (RawClient deaf = new RawClient(server.address, InetAddress.getLoopbackAddress(), 8192)) {
      server.config.clientsMaxMemoryBytes = 8 << 20;
      deaf.send("MONITOR\r\n").expect("+OK\r\n");
      String word = "x".repeat(60_000);
      var closed = server.server.services().frontMetrics().connectionsClosedOutput;
      for (int i = 0; i < 1_000 && closed.getCount() == 0; i++) {
        client.call("ECHO", word).expect("$60000\r\n" + word + "\r\n");
      }
      assertEquals(1, closed.getCount());
      TestServer.await(() -> server.server.services().clients().count() == 2);
    }
  }

  @Test
  void slowCommands_areKeptFromTheTimeThatIsSet() throws IOException {
    server.config.slowLogMicros = 20_000;
    server.config.latencyThresholdMillis = 20;
    client.send("CLIENT SETNAME me\r\nPING\r\nHOLD k\r\n").expect("+OK\r\n+PONG\r\n");
    server.awaitHeld(1);
    long begun = System.nanoTime();
    TestServer.await(() -> System.nanoTime() - begun > 30_000_000);
    server.answer(0, "x");
    client.expect("$1\r\nx\r\n");
    var metrics = server.server.services().frontMetrics();
    SlowLog.Entry slow = metrics.slowLog.latest(1).get(0);
    assertEquals("HOLD", new String(slow.words().get(0), StandardCharsets.UTF_8));
    assertEquals("me", slow.clientName());
    assertTrue(slow.micros() >= 20_000 && slow.client().startsWith("127.0.0.1:"));
    assertTrue(
        metrics.latencyEvents.all().stream().anyMatch(event -> event.name().equals("command")));
    server.config.slowLogMicros = -1;
    metrics.slowLog.clear();
    client.send("PING\r\n").expect("+PONG\r\n");
    assertEquals(0, metrics.slowLog.size());
  }
}
