package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.OneNode.Connection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** CONFIG, at a node with real settings. What Redis also says is said in its words. */
class ConfigCommandTest {
  private static final String FAILED = "-ERR CONFIG SET failed (possibly related to argument '";
  private static final String IMMUTABLE = "') - can't set immutable config";

  private static OneNode node;
  private Connection connection;

  @BeforeAll
  static void start(@TempDir Path directory) {
    node = new OneNode(directory);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @BeforeEach
  void connect() throws IOException {
    connection = node.connect();
  }

  /** Whatever a test has set, the next finds a node as it was started. */
  @AfterEach
  void putBack() throws IOException {
    String[] defaults = "CONFIG SET maxclients 10000 timeout 0 protected-mode yes".split(" ");
    assertEquals("+OK", connection.ask(defaults));
    assertEquals("+OK", connection.ask("CONFIG", "SET", "requirepass", "", "masteruser", ""));
    connection.close();
  }

  @Test
  void requirepass_holdsForNewConnections_andCanBeTakenAway() throws IOException {
    String noAuth = "-NOAUTH Authentication required.";
    assertEquals("+OK", connection.line("CONFIG SET requirepass sesame"));
    assertEquals("+PONG", connection.line("PING"));
    try (Connection other = node.connect()) {
      assertEquals(noAuth, other.line("PING"));
      assertEquals("+OK", connection.line("CONFIG SET requirepass other"));
      assertEquals(
          "-WRONGPASS invalid username-password pair or user is disabled.",
          other.line("AUTH sesame"));
      assertEquals("+OK", other.line("AUTH other"));
      assertEquals("+PONG", other.line("PING"));
      assertEquals("+RESET", other.line("RESET"));
      assertEquals(noAuth, other.line("PING"));
      assertEquals("+OK", connection.ask("CONFIG", "SET", "requirepass", ""));
      assertEquals("+PONG", other.line("PING"));
    }
  }

  @Test
  void requirepass_isAnyBytes_andNeverShown() throws IOException {
    assertEquals("+OK", connection.ask("CONFIG", "SET", "requirepass", "p\u00e9 \u0000"));
    try (Connection other = node.connect()) {
      assertEquals("+OK", other.ask("AUTH", "p\u00e9 \u0000"));
    }
    assertEquals("*0", connection.line("CONFIG GET requirepass"));
  }

  @Test
  void settingsOfReplication_areKept() throws IOException {
    assertEquals("+OK", connection.line("CONFIG SET masterauth secret masteruser me"));
    assertEquals("*2 $10 masteruser $2 me", connection.line("CONFIG GET masteruser"));
    assertEquals("*0", connection.line("CONFIG GET masterauth"));
  }

  @Test
  void set_changesAll_orNoneWhereOneIsRefused() throws IOException {
    assertEquals("+OK", connection.line("CONFIG SET TIMEOUT 500 protected-mode NO"));
    assertEquals("*2 $7 timeout $3 500", connection.line("CONFIG GET timeout"));
    assertEquals("*2 $14 protected-mode $2 no", connection.line("CONFIG GET protected-mode"));
    for (String refused : List.of("maxclients x", "databases 3", "nothing 1", "timeout 7")) {
      connection.line("CONFIG SET timeout 600 requirepass sesame " + refused);
      assertEquals("*2 $7 timeout $3 500", connection.line("CONFIG GET timeout"), refused);
      try (Connection other = node.connect()) {
        assertEquals("+PONG", other.line("PING"), refused);
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "maxclients abc|maxclients') - argument couldn't be parsed into an integer",
        "timeout 05|timeout') - argument couldn't be parsed into an integer",
        "TIMEOUT 99999999999999999999|timeout') - argument couldn't be parsed into an integer",
        "maxclients 0|maxclients') - argument must be between 1 and 1000000 inclusive",
        "timeout -1|timeout') - argument must be between 0 and 31536000 inclusive",
        "protected-mode maybe|protected-mode') - argument must be 'yes' or 'no'",
        "timeout 5 timeout x|timeout') - duplicate parameter",
        "timeout 5 timeout x databases 3|timeout') - duplicate parameter",
      })
  void aWrongValue_isRefusedInRedissWords(String words, String reason) throws IOException {
    assertEquals(FAILED + reason, connection.line("CONFIG SET " + words));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "port 1|: it is read at the start; change cartwheel.resp.port and restart the node",
        "request-timeout 7s|: it is read at the start; change cartwheel.request-timeout and restart"
            + " the node",
        "tls-port 1|: it is read at the start; change cartwheel.tls-port and restart" + " the node",
        "max-value-size 1MB|: it must be the same on all nodes; change it in their settings and"
            + " restart them",
        "keyspaces.default n=1|: change it with RING KEYSPACE SET",
        "appendonly no|: it is always 'yes' here",
        "cluster-enabled no|: it is always 'yes' here",
        "maxmemory 1gb timeout x|: it is always '0' here; to evict keys, use RING KEYSPACE SET prefix MAX-SIZE size",
      })
  void whatCannotChangeWhileTheNodeRuns_isToldApart(String words, String reason)
      throws IOException {
    String name = words.substring(0, words.indexOf(' '));
    assertEquals(FAILED + name + IMMUTABLE + reason, connection.line("CONFIG SET " + words));
  }

  @Test
  void keyspaces_areThoseOfTheCluster_notOfTheFile() throws IOException {
    assertEquals("+OK", connection.line("CONFIG SET appendfsync Always"));
    try (Connection member = node.connectWhenServing()) {
      assertEquals("+OK", member.line("RING KEYSPACE SET default FSYNC always DURABLE-REPLICAS 1"));
      assertEquals("+OK", member.line("RING KEYSPACE SET wide: N 5 R 3 W 3"));
    }

    String shown = connection.line("CONFIG GET keyspaces.*wide*");
    assertTrue(shown.contains("n=5 "), shown);
    assertTrue(connection.line("CONFIG GET appendfsync").endsWith("always"));
    assertTrue(connection.line("CONFIG SET appendfsync everysec").contains(IMMUTABLE));
  }

  @Test
  void whatIsSoByNature_mayBeSaid() throws IOException {
    assertEquals("+OK", connection.line("CONFIG SET appendonly yes maxmemory 0"));
    assertEquals("+OK", connection.ask("CONFIG", "SET", "save", ""));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "maxmemory 0mb",
        "maxmemory 0G",
        "appendonly YES",
        "maxmemory-policy NoEviction",
        "databases 16",
        "clock.tolerance 5s",
        "max-value-size 16mb"
      })
  void valueThatAlreadyHolds_isAcceptedInAnySpelling_andChangesNothing(String words)
      throws IOException {
    String get = "CONFIG GET " + words.substring(0, words.indexOf(' '));
    String before = connection.line(get);

    assertEquals("+OK", connection.line("CONFIG SET " + words));

    assertEquals(before, connection.line(get));
  }

  @Test
  void immutableSecret_isRefused_evenWithItsValue() throws IOException {
    assertTrue(connection.ask("CONFIG", "SET", "acl-recovery-password", "").contains(IMMUTABLE));
  }

  @Test
  void anUnknownName_comesBeforeAllElse() throws IOException {
    assertEquals(
        "-ERR Unknown option or number of arguments for CONFIG SET - 'Nothing'",
        connection.line("CONFIG SET databases 3 timeout x Nothing 1"));
    assertEquals("-ERR syntax error", connection.line("CONFIG SET timeout 1 maxclients"));
  }
}
