package io.cartwheel.resp.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.fake.ManualClock;
import io.cartwheel.resp.server.control.Pause;
import java.io.IOException;
import java.net.SocketTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** CLIENT PAUSE and UNPAUSE. */
class PauseTest {
  private TestServer server;
  private RawClient admin;
  private RawClient client;

  @BeforeEach
  void start() throws IOException {
    server = new TestServer();
    admin = server.client().send("PING\r\n").expect("+PONG\r\n");
    client = server.client();
  }

  @AfterEach
  void stop() throws IOException {
    admin.close();
    client.close();
    server.close();
  }

  private void awaitBlocked(int count) {
    TestServer.await(() -> server.server.services().clients().blocked() == count);
  }

  @Test
  void write_holdsWrites_andWhateverFollowsThem() throws IOException {
    admin.send("CLIENT PAUSE 100000 WRITE\r\nGET k\r\n").expect("+OK\r\n$-1\r\n");
    client.send("GET k\r\nNOSUCH\r\nSET k v\r\nGET k\r\n").expect("$-1\r\n-ERR unknown command");
    client.line();
    awaitBlocked(1);
    admin.send("CLIENT LIST ID 2\r\nGET k\r\n");
    assertTrue(admin.bulk().contains(" flags=b "));
    admin.expect("$-1\r\n");
    admin.send("CLIENT UNPAUSE\r\n").expect("+OK\r\n");
    client.expect("+OK\r\n$1\r\nv\r\n");
    awaitBlocked(0);
  }

  @Test
  void write_queuesATransaction_andHoldsItsExecOnlyIfItWrites() throws IOException {
    admin.send("CLIENT PAUSE 100000 WRITE\r\n").expect("+OK\r\n");
    client.send("MULTI\r\nPING\r\nGET k\r\nEXEC\r\n");
    client.expect("+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n+PONG\r\n$-1\r\n");
    client.send("MULTI\r\nSET k dropped\r\nDISCARD\r\n").expect("+OK\r\n+QUEUED\r\n+OK\r\n");

    client.send("MULTI\r\nSET k v\r\nEXEC\r\n").expect("+OK\r\n+QUEUED\r\n");
    awaitBlocked(1);
    admin.send("GET k\r\nCLIENT UNPAUSE\r\n").expect("$-1\r\n+OK\r\n");
    client.expect("*1\r\n+OK\r\n");
  }

  @Test
  void write_letsScriptsRunThatDeclareNoWrites() throws IOException {
    String script = "#!lua flags=no-writes\nreturn 7";
    admin.send("CLIENT PAUSE 100000 WRITE\r\n").expect("+OK\r\n");

    String sha = client.call("SCRIPT", "LOAD", script).bulk();
    client.call("EVAL", script, "0").expect(":7\r\n");
    client
        .send("MULTI\r\nEVALSHA " + sha + " 0\r\nEXEC\r\n")
        .expect("+OK\r\n+QUEUED\r\n*1\r\n:7\r\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"PFCOUNT k", "PUBLISH c m", "SPUBLISH c m", "EVAL \"return 0\" 0"})
  void write_alsoHoldsWhatRedisMayReplicate(String command) throws IOException {
    admin.send("CLIENT PAUSE 100000 WRITE\r\n").expect("+OK\r\n");
    client.send(command + "\r\n");
    awaitBlocked(1);
    admin.send("CLIENT UNPAUSE\r\n").expect("+OK\r\n");
    client.expect(":0\r\n");
  }

  @Test
  void all_holdsEverything_untilItIsOver() throws IOException {
    admin.send("CLIENT PAUSE 300\r\nPING\r\n").expect("+OK\r\n");
    client.send("PING\r\n");
    awaitBlocked(2);
    client.expect("+PONG\r\n");
    admin.expect("+PONG\r\n");
  }

  @Test
  void whoeverIsGone_isNotWaitedFor_andItsCommandNeverBegins() throws IOException {
    admin.send("CLIENT PAUSE 100000 WRITE\r\n").expect("+OK\r\n");
    client.send("SET k v\r\n");
    awaitBlocked(1);
    admin.send("CLIENT KILL ID 2\r\n").expect(":1\r\n");
    client.expectClosed();
    TestServer.await(() -> server.server.services().clients().count() == 1);
    admin.send("CLIENT UNPAUSE\r\nGET k\r\n").expect("+OK\r\n$-1\r\n");
  }

  @Test
  void whoeverHasSaidAll_isAnsweredAfterwards() throws IOException {
    admin.send("CLIENT PAUSE 100000 WRITE\r\n").expect("+OK\r\n");
    client.send("SET k v\r\n");
    client.socket.shutdownOutput();
    awaitBlocked(1);
    admin.send("CLIENT UNPAUSE\r\n").expect("+OK\r\n");
    client.expect("+OK\r\n").expectClosed();
  }

  @Test
  void anIdleTimeout_doesNotCountDuringAPause() throws IOException {
    server.config.idleTimeoutMillis = 100;
    admin.send("CLIENT PAUSE 100000 WRITE\r\n").expect("+OK\r\n");
    client.send("SET k v\r\n");
    client.socket.setSoTimeout(2_500);
    try {
      client.line();
      throw new AssertionError("answered during a pause");
    } catch (SocketTimeoutException e) {
      assertEquals(1, server.server.services().clients().blocked());
    }
  }

  @Test
  void aSecondPause_makesTheFirstNeitherShorterNorWeaker() {
    ManualClock clock = new ManualClock(0);
    Pause pause = new Pause(clock);
    pause.begin(100, true);
    pause.begin(50, false);
    clock.advance(99);
    assertTrue(pause.holdsAll() && pause.holdsWrites());
    clock.advance(1);
    assertFalse(pause.holdsWrites());
    pause.begin(50, false);
    assertTrue(pause.holdsWrites() && !pause.holdsAll());
    pause.begin(Long.MAX_VALUE, true);
    clock.advance(1_000_000_000);
    assertTrue(pause.holdsAll());
    pause.end();
    assertFalse(pause.holdsAll());
  }

  @Test
  void aPauseWhoseEndIsNoTime_isRefused() throws Exception {
    admin.send("CLIENT PAUSE " + Long.MAX_VALUE + "\r\nPING\r\n");
    admin.expect("-ERR timeout is out of range\r\n+PONG\r\n");
  }
}
