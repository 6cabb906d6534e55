package io.cartwheel.resp.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.fake.Console;
import io.cartwheel.resp.push.EventFilter;
import io.cartwheel.resp.push.KeyEvent;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Numbered databases at one server, through sockets. */
class DatabasesTest {
  private static final String OUT_OF_RANGE = "-ERR DB index is out of range";

  private TestServer server;
  private RawClient client;

  @BeforeEach
  void start() throws IOException {
    server = new TestServer();
    client = server.client();
  }

  @AfterEach
  void stop() throws IOException {
    client.close();
    server.close();
  }

  /**
   * Sends the commands in one pipeline, and checks the replies, which are separated by semicolons
   * too.
   */
  private void expect(String commands, String replies) throws IOException {
    client.send(commands.replace("; ", "\r\n") + "\r\n");
    for (String reply : replies.split("; ", -1)) {
      assertEquals(reply, client.reply(), commands);
    }
  }

  @Test
  void pipelinedCommands_useTheDatabaseThatWasSelectedBeforeThem() throws IOException {
    expect(
        "SET k a; SELECT 1; GET k; HSET k f b; SELECT 16; TYPE k; RESET; GET k",
        "+OK; +OK; $-1; :1; " + OUT_OF_RANGE + "; +hash; +RESET; $1 a");
    expect("SELECT -1; SELECT " + Database.SYSTEM, OUT_OF_RANGE + "; " + OUT_OF_RANGE);
  }

  @Test
  void commandsOnAllKeys_seeOneDatabase_butForFlushall() throws IOException {
    expect(
        "SET a 1; SELECT 3; SET b 1 EX 100; DBSIZE; KEYS *; SCAN 0; RANDOMKEY",
        "+OK; +OK; +OK; :1; *1 $1 b; *2 $1 0 *1 $1 b; $1 b");
    String info = client.ask("INFO", "keyspace");
    assertTrue(info.contains("db0:keys=1,expires=0,avg_ttl=0\r\ndb3:keys=1,expires=1,"), info);
    expect("FLUSHDB; DBSIZE; RANDOMKEY; SET b 1; SELECT 0; DBSIZE", "+OK; :0; $-1; +OK; +OK; :1");
    expect("FLUSHALL; DBSIZE; SELECT 3; DBSIZE", "+OK; :0; +OK; :0");
  }

  @Test
  void move_keepsTypeAndExpiry_andNeverOverwrites() throws IOException {
    expect(
        "SET s v EXAT 4000000000; RPUSH l a b; MOVE s 1; MOVE l 1; MOVE none 1; DBSIZE",
        "+OK; :2; :1; :1; :0; :0");
    expect(
        "SADD s x; MOVE s 1; MOVE s 0; MOVE s 16; MOVE s x",
        ":1; :0; -ERR source and destination objects are the same; "
            + OUT_OF_RANGE
            + "; -ERR value is not an integer or out of range");
    expect("SELECT 1; GET s; EXPIRETIME s; LRANGE l 0 -1", "+OK; $1 v; :4000000000; *2 $1 a $1 b");
  }

  @Test
  void copy_reachesIntoAnotherDatabase() throws IOException {
    expect(
        "HSET k f 1; COPY k k DB 2; HSET k f 2; COPY k k DB 2; COPY k k DB 16",
        ":1; :1; :0; :0; " + OUT_OF_RANGE);
    expect(
        "SELECT 2; HGET k f; COPY k k REPLACE DB 0; SELECT 0; HGET k f",
        "+OK; $1 1; :1; +OK; $1 1");
    expect("COMMAND GETKEYS MOVE k 1", "*1 $1 k");
  }

  @Test
  void swapdb_isRefused() throws IOException {
    assertTrue(client.ask("SWAPDB", "0", "1").startsWith("-ERR SWAPDB is not supported"));
    expect("SWAPDB 0 0; SWAPDB 0 16", "+OK; " + OUT_OF_RANGE);
  }

  @Test
  void selectInATransaction_holdsForLaterCommands_andAfterExec() throws IOException {
    expect(
        "MULTI; SET k 0; SELECT 1; SET k 1; SELECT 99; INCR k; EXEC; GET k",
        "+OK; " + "+QUEUED; ".repeat(5) + "*5 +OK +OK +OK " + OUT_OF_RANGE + " :2; $1 2");
    expect("SELECT 0; GET k", "+OK; $1 0");
  }

  @Test
  void selectInATransactionThatDoesNotRun_hasNoEffect() throws IOException {
    expect("SET k 0; MULTI; SELECT 1; DISCARD; GET k", "+OK; +OK; +QUEUED; +OK; $1 0");
    expect("WATCH k; SET k 1; MULTI; SELECT 1; EXEC; GET k", "+OK; +OK; +OK; +QUEUED; *-1; $1 1");
  }

  @Test
  void watch_concernsTheDatabaseInWhichItWasSent() throws IOException {
    expect(
        "WATCH k; SELECT 1; SET k 1; MULTI; PING; EXEC", "+OK; +OK; +OK; +OK; +QUEUED; *1 +PONG");
    expect("WATCH k; FLUSHDB; SELECT 0; MULTI; PING; EXEC", "+OK; +OK; +OK; +OK; +QUEUED; *-1");
  }

  @Test
  void token_ofTheSameNameInAnotherDatabase_isRefused() {
    Console console = new Console();
    console.database = 1;
    String token = console.token("k");
    assertEquals("+OK\r\n", console.line("SET k v CONTEXT " + token));
    console.database = 0;
    assertTrue(console.line("SET k v CONTEXT " + token).startsWith("-BADCONTEXT"));
  }

  @Test
  void script_beginsInItsClientsDatabase_andSelectsForItselfAlone() throws IOException {
    expect("SELECT 1", "+OK");
    String script =
        "redis.call('set', KEYS[1], 1); redis.call('select', 2); redis.call('set', KEYS[1], 2)";
    assertEquals("$-1", client.ask("EVAL", script, "1", "k"));
    expect("GET k; SELECT 2; GET k", "$1 1; +OK; $1 2");
  }

  @Test
  void clientInfoAndMonitor_showTheDatabase() throws IOException {
    client.send("CLIENT INFO\r\nSELECT 7\r\nCLIENT INFO\r\n");
    assertTrue(client.bulk().contains(" db=0 "));
    assertTrue(client.expect("+OK\r\n").bulk().contains(" db=7 "));
    try (RawClient monitor = server.client()) {
      assertEquals("+OK", monitor.ask("MONITOR"));
      assertEquals("+PONG", monitor.ask("PING"));
      assertTrue(monitor.line().contains(" [0 "));
      expect("GET k", "$-1");
      assertTrue(monitor.line().contains(" [7 "));
    }
  }

  @Test
  void notifications_carryTheDatabase_andNeverTellOfTheSystemOne() throws IOException {
    server.config.keyspaceEvents = new EventFilter("KEg");
    expect("PSUBSCRIBE __key*", "*3 $10 psubscribe $6 __key* :1");

    server.notices.raise(new Key(Database.SYSTEM, new byte[] {'s'}), KeyEvent.DEL.number());
    server.notices.raise(new Key(5, new byte[] {'k'}), KeyEvent.MOVE_TO.number());

    assertTrue(client.reply().endsWith("__keyspace@5__:k $7 move_to"));
    assertTrue(client.reply().endsWith("__keyevent@5__:move_to $1 k"));
  }

  @Test
  void broadcastTracking_neverTellsOfTheSystemDatabase() throws IOException {
    client.ask("HELLO", "3");
    expect("CLIENT TRACKING ON BCAST", "+OK");

    server.notices.listener.onChanged(new Key(Database.SYSTEM, new byte[] {'s'}), null);
    server.notices.listener.onChanged(new Key(5, new byte[] {'k'}), null);

    client.expect(">2\r\n$10\r\ninvalidate\r\n*1\r\n$1\r\nk\r\n");
  }

  @Test
  void broadcastTrackingWithDb_namesTheDatabase() throws IOException {
    client.ask("HELLO", "3");
    expect("CLIENT TRACKING ON WITHDB", "-ERR WITHDB option requires BCAST mode to be enabled");
    expect("CLIENT TRACKING ON BCAST WITHDB", "+OK");

    server.notices.listener.onChanged(new Key(5, new byte[] {'k'}), null);

    client.expect(">2\r\n$10\r\ninvalidate\r\n*2\r\n:5\r\n$1\r\nk\r\n");
  }

  @Test
  void clusterPort_hasOnlyDatabase0() {
    Console console = new Console();
    console.line("SET k v");
    console.line("COPY k k DB 1");
    console.clusterFace = true;
    assertEquals("-ERR SELECT is not allowed in cluster mode\r\n", console.line("SELECT 1"));
    assertEquals("-ERR MOVE is not allowed in cluster mode\r\n", console.line("MOVE k 1"));
    assertEquals("-ERR SWAPDB is not allowed in cluster mode\r\n", console.line("SWAPDB 0 1"));
    assertEquals(
        "-ERR Copying to another database is not allowed in cluster mode\r\n",
        console.line("COPY k k DB 1"));
    assertEquals(":1\r\n", console.line("COPY k {k}2 DB 0"));
    assertFalse(console.line("INFO keyspace").contains("db1"));
    assertEquals(List.of("databases", "1"), console.bulks("CONFIG GET databases"));
  }
}
