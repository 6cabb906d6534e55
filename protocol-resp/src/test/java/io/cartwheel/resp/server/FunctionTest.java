package io.cartwheel.resp.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Where functions differ from Redis's; {@link ScriptDifferentialTest} has the rest. */
@Timeout(60)
class FunctionTest {
  private TestServer server;
  private RawClient client;

  @BeforeEach
  void start() throws IOException {
    server = new TestServer();
    client = server.client();
    client.socket.setSoTimeout(60_000);
  }

  @AfterEach
  void stop() throws IOException {
    client.close();
    server.close();
  }

  /** A library with one function, both of this name. */
  private static String library(String name, String topLevel, String body) {
    return "#!lua name=%s\n%s\nredis.register_function('%s', function(keys, args) %s end)"
        .formatted(name, topLevel, name, body);
  }

  private String load(String name, String topLevel, String body) throws IOException {
    return client.ask("FUNCTION", "LOAD", "REPLACE", library(name, topLevel, body));
  }

  @Test
  void everyCall_startsFromTheStateThatTheTopLevelLeaves() throws IOException {
    load("f", "local n, seen = 10, {}", "n = n + 1 seen[#seen + 1] = n return {n, #seen}");

    // Without keys, at a coordinator, and as a transaction.
    assertEquals("*2 :11 :1", client.ask("FCALL", "f", "0"));
    assertEquals("*2 :11 :1", client.ask("FCALL", "f", "1", "a"));
    assertEquals("*2 :11 :1", client.ask("FCALL", "f", "2", "a", "b"));
  }

  @Test
  void pipelinedCalls_runTheVersionThatWasLoadedBeforeThem() throws IOException {
    for (int i = 0; i < 3; i++) {
      client.call("FUNCTION", "LOAD", "REPLACE", library("f", "", "return " + i));
      client.call("FCALL", "f", "1", "k");
    }
    client.call("FUNCTION", "DELETE", "f").call("FCALL", "f", "0");

    for (int i = 0; i < 3; i++) {
      assertEquals(List.of("$1 f", ":" + i), List.of(client.reply(), client.reply()));
    }
    client.expect("+OK\r\n-ERR Function not found\r\n");
  }

  @Test
  void callOfAnUnknownFunction_asksTheOtherNodes() throws Exception {
    CompletableFuture<Runnable> read = new CompletableFuture<>();
    server.system.reads = read::complete;
    try (RawClient caller = server.client()) {
      caller.call("FCALL", "f", "0");
      Runnable answer = read.get(10, TimeUnit.SECONDS);

      load("f", "", "return 7");
      answer.run();

      assertEquals(":7", caller.reply());
    }
  }

  @Test
  void longFunction_isShown_andKilledWithItsWrites_butNotAsAScript() throws IOException {
    load("f", "", "redis.call('set', keys[1], 1) while true do end");
    client.call("FCALL", "f", "1", "k", "x");

    try (RawClient operator = server.client()) {
      while (!operator.ask("FUNCTION", "STATS").contains("duration_ms")) {
        LockSupport.parkNanos(1_000_000);
      }
      String stats = operator.ask("FUNCTION", "STATS");
      assertTrue(stats.contains("$4 name $1 f $7 command *5 $5 fcall $1 f $1 1 $1 k $1 x"), stats);
      assertTrue(operator.ask("SCRIPT", "KILL").startsWith("-BUSY"));
      assertEquals("+OK", operator.ask("FUNCTION", "KILL"));
    }

    assertEquals(
        "-ERR Script killed by user with FUNCTION KILL; nothing was written", client.reply());
    assertEquals(":0", client.ask("EXISTS", "k"));
  }

  @Test
  void topLevelBeyondItsBounds_isRefused_andKeepsTheOldVersion() throws IOException {
    load("f", "", "return 1");

    assertTrue(load("f", "while true do end", "").endsWith("FUNCTION LOAD timeout"));
    assertTrue(load("f", "local s = ('x'):rep(2e7)", "").contains("at the top level"));
    String verbose =
        "redis.register_function{function_name='g', callback=function() end,"
            + " description=('x'):rep(3e5)}";
    assertTrue(load("f", verbose, "").contains("names and descriptions"));
    assertEquals(":1", client.ask("FCALL", "f", "0"));
  }

  @Test
  void librariesBeyondTheBudget_areRefused_andEvictNone() throws IOException {
    String comment = "--" + "x".repeat(250_000);
    for (int i = 0; i < 33; i++) {
      load("f" + i, comment, "return 1");
    }

    assertTrue(load("more", comment, "").startsWith("-ERR all libraries together"));
    assertEquals("$2 f0", load("f0", comment, "return 2"));
    assertTrue(client.ask("INFO", "memory").contains("number_of_libraries:33\r"));
  }

  @Test
  void clusterPort_acceptsAChangeOncePerNode() throws IOException {
    InetSocketAddress anyPort = new InetSocketAddress(server.address.getAddress(), 0);
    try (RawClient cluster = new RawClient(server.server.listenForClusterClients(anyPort))) {
      for (int node = 0; node < 2; node++) {
        assertEquals("$1 f", cluster.ask("FUNCTION", "LOAD", library("f", "", "return 1")));
      }
      assertEquals(
          "+OK", cluster.ask("FUNCTION", "RESTORE", cluster.call("FUNCTION", "DUMP").bulk()));
      assertEquals(
          "-ERR Library 'f' already exists",
          cluster.ask("FUNCTION", "LOAD", library("f", "", "return 2")));
      for (int node = 0; node < 2; node++) {
        assertEquals("+OK", cluster.ask("FUNCTION", "DELETE", "f"));
      }
    }
  }
}
