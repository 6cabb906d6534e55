package io.cartwheel.resp.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Users at one node, as its clients see them. */
class AclTest {
  private static final String NO_KEY = "-NOPERM No permissions to access a key";

  private final List<RawClient> clients = new ArrayList<>();
  private TestServer server;
  private RawClient admin;

  @BeforeEach
  void start() throws IOException {
    server = new TestServer();
    admin = client();
  }

  @AfterEach
  void stop() throws IOException {
    for (RawClient client : clients) {
      client.close();
    }
    server.close();
  }

  private RawClient client() throws IOException {
    RawClient client = server.client();
    clients.add(client);
    return client;
  }

  private static String ask(RawClient client, String line) throws IOException {
    return client.ask(line.split(" "));
  }

  private void set(String nameAndRules) throws IOException {
    assertEquals("+OK", ask(admin, "ACL SETUSER " + nameAndRules));
  }

  /** A connection of the user {@code u}, who has these rules. */
  private RawClient userWith(String rules) throws IOException {
    set("u on >pw " + rules);
    RawClient client = client();
    assertEquals("+OK", ask(client, "AUTH u pw"));
    return client;
  }

  private static void assertStarts(String expected, String reply) {
    assertTrue(reply.startsWith(expected), reply);
  }

  @Test
  void pipelinedCommands_haveTheUserAndRightsOfTheirPlace() throws IOException {
    RawClient client = client();

    client.send(
        """
        ACL SETUSER u on >pw +get +acl|whoami ~*
        HOLD k
        SET k 1
        ACL WHOAMI
        AUTH u pw
        SET k 2
        GET k
        ACL WHOAMI
        RESET
        ACL WHOAMI
        """);
    server.awaitHeld(1);
    server.answer(0, "held");

    for (String reply :
        List.of(
            "+OK", "$4 held", "+OK", "$7 default", "+OK", "-NOPERM", "$1 1", "$1 u", "+RESET")) {
      assertStarts(reply, client.reply());
    }
    assertEquals("$7 default", client.reply());
  }

  @Test
  void commandThatWaitsBehindAnother_isCheckedAgainWhenItBegins() throws IOException {
    RawClient user = userWith("+@all ~*");
    user.send("HOLD k\r\nSET k 1\r\n");
    server.awaitHeld(1);

    set("u -set");
    server.answer(0, "held");

    assertEquals("$4 held", user.reply());
    assertStarts("-NOPERM", user.reply());
    assertEquals("$-1", ask(admin, "GET k"));
  }

  @Test
  void exec_refusesWhatWasRevokedSinceItWasQueued() throws IOException {
    RawClient user = userWith("+@all ~a ~b");
    for (String line : List.of("MULTI", "SET a 1", "SET b 1")) {
      ask(user, line);
    }

    set("u resetkeys ~a");

    assertStarts("*2 +OK -NOPERM ACLs rules changed between", ask(user, "EXEC"));
    assertEquals("$-1", ask(admin, "GET b"));
    assertTrue(ask(admin, "ACL LOG 1").contains("$3 key $7 context $5 multi $6 object $1 b"));
  }

  @Test
  void setUser_worksInATransaction() throws IOException {
    ask(admin, "MULTI");
    assertEquals("+QUEUED", ask(admin, "ACL SETUSER u on nopass"));
    assertEquals("*1 +OK", ask(admin, "EXEC"));
    assertEquals("+OK", ask(client(), "AUTH u any"));
  }

  @Test
  void txn_needsTheRightsOfEachOfItsItems() throws IOException {
    RawClient user = userWith("+@all -incr %R~r %W~w");

    assertStarts("*3 :0", ask(user, "TXN IF w NX GET r SET w 1"));
    for (String items :
        List.of(
            "GET w",
            "IF w EQ 1 SET w 2",
            "IF x NX SET w 2",
            "SET r 1",
            "DEL r",
            "CALL 2 GETDEL w")) {
      assertEquals(NO_KEY, ask(user, "TXN " + items), items);
    }
    assertTrue(ask(user, "TXN CALL 2 INCR w").contains("the 'incr' command"));
    assertTrue(ask(user, "TXN SET w 1 CALL 3 PUBLISH c m").contains("a channel"));
    assertTrue(
        user.ask("TXN", "CALL", "3", "EVAL", "return redis.call('get', 'w')", "0")
            .contains("ACL failure in script: No permissions to access a key"));
  }

  @Test
  void optionsThatReadOrNameFurtherKeys_needTheirRights() throws IOException {
    RawClient user = userWith("+@all %R~r %W~w ~list");

    for (String line :
        List.of(
            "SET w 1 GET",
            "SET w 1 IFEQ 0",
            "DELEX w IFEQ 0",
            "DELIFEQ w 0",
            "BITFIELD r INCRBY u8 0 1",
            "SORT list STORE r",
            "GEORADIUS r 0 0 1 m STOREDIST r",
            "ZUNIONSTORE w 2 r w",
            "PFCOUNT w",
            "COPY w list")) {
      assertEquals(NO_KEY, ask(user, line), line);
    }
    assertStarts("-ERR BY option of SORT denied", ask(user, "SORT list BY r*"));
    assertStarts("-ERR GET option of SORT denied", ask(user, "SORT_RO list GET # GET *->f"));
    assertEquals("*0", ask(user, "SORT list BY nosort GET #"));
    for (String line : List.of("SYNC", "RING IMPORT START redis://localhost", "IMPORTER OPEN j")) {
      assertStarts("-NOPERM this command works on all keys", ask(user, line));
    }
  }

  @Test
  void scriptsAndFunctions_haveTheCallersRights_alsoOnUndeclaredKeys() throws IOException {
    RawClient user = userWith("+@all ~mine");
    admin.ask(
        "FUNCTION",
        "LOAD",
        "#!lua name=l\nredis.register_function('f', function() return redis.call('set','x',1) end)");

    assertStarts(
        "-ERR ACL failure in script: No permissions to access a key", ask(user, "FCALL f 1 mine"));
    assertStarts(
        "-ERR ACL failure in script: No permissions to access a channel",
        user.ask("EVAL", "return redis.call('publish', 'c', 'm')", "0"));
    assertEquals(
        "*2 :1 $-1",
        user.ask(
            "EVAL",
            "return {redis.acl_check_cmd('get', 'mine'), redis.acl_check_cmd('get', 'x')}",
            "0"));
    assertEquals("$-1", ask(admin, "GET x"));
    assertTrue(ask(admin, "ACL LOG").contains("$3 lua $6 object $1 x $8 username $1 u"));
  }

  @Test
  void blockedClient_getsAnErrorWhenItsKeyIsRevoked_andTakesNothing() throws IOException {
    RawClient user = userWith("+@all ~*");
    user.call("BLPOP", "queue", "0");
    TestServer.await(() -> server.server.services().clients().blocked() == 1);

    set("u resetkeys");
    ask(admin, "RPUSH queue job");

    assertEquals(NO_KEY, user.reply());
    assertEquals(":1", ask(admin, "LLEN queue"));
  }

  @Test
  void subscribersAndMonitors_areDisconnectedOnlyIfTheyLoseTheirRight() throws IOException {
    RawClient revoked = userWith("+@all &a &b*");
    RawClient kept = userWith("+@all");
    RawClient monitor = userWith("+@all");
    ask(revoked, "SUBSCRIBE a");
    ask(kept, "PSUBSCRIBE b*");
    assertEquals("+OK", ask(monitor, "MONITOR"));

    set("u resetchannels &b* -monitor");

    // It may still be counted, but its connection must end without the message.
    ask(admin, "PUBLISH a secret");
    assertEquals(":1", ask(admin, "PUBLISH b1 news"));
    revoked.expectClosed();
    monitor.expectClosed();
    assertTrue(kept.reply().endsWith("news"));
  }

  @Test
  void subscriptionThatIsRevokedDuringItsExec_doesNotLast() throws IOException {
    RawClient user = userWith("+@all ~* &a");
    user.send("MULTI\r\nHOLDALL\r\nSUBSCRIBE a\r\nEXEC\r\n");
    server.awaitHeld(1);

    set("u resetchannels");
    server.answer(0, "held");

    user.socket.getInputStream().readAllBytes();
    awaitNoSubscriber("a");
  }

  /** A connection is closed a moment before its subscriptions end. */
  private void awaitNoSubscriber(String channel) {
    TestServer.await(() -> {
      try {
        return ask(admin, "PUBLISH " + channel + " secret").equals(":0");
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    });
  }

  @Test
  void deletedUser_losesItsConnections_evenIfItsNameIsUsedAgain() throws IOException {
    RawClient user = userWith("+@all ~*");
    assertTrue(ask(admin, "CLIENT LIST").contains(" user=u "));

    assertEquals(":1", ask(admin, "ACL DELUSER u u nobody"));
    set("u on nopass +@all");

    user.expectClosed();
  }

  @Test
  void defaultUser_followsRequirepass_untilRulesSetItsPasswords() throws IOException {
    set("default nopass -flushall");
    server.config.password = "first";
    assertStarts("-NOAUTH", ask(client(), "PING"));

    set("default >second");
    server.config.password = "ignored";

    assertEquals("+OK", ask(client(), "AUTH first"));
    assertEquals("+OK", ask(client(), "AUTH second"));
    assertStarts("-WRONGPASS", ask(client(), "AUTH ignored"));
  }

  @Test
  void nodeInARingWithoutACopyOfTheUsers_letsNobodyIn() throws IOException {
    // Called loaded, so that the test skips the time for which clients first wait.
    server.system.setState(false, true);

    for (String line : List.of("PING", "AUTH default any", "GET k")) {
      assertStarts("-LOADING", ask(admin, line));
    }
    server.system.setState(true, true);
    assertEquals("+PONG", ask(admin, "PING"));
  }

  @Test
  void nodeInARingWithoutACopyOfTheUsers_letsAClientQuit() throws IOException {
    server.system.setState(false, true);

    admin.call("QUIT").expect("+OK\r\n").expectClosed();
  }

  @Test
  void recoveryPassword_letsAnOperatorInWhoIsLockedOut() throws IOException {
    set("default off -@all");
    server.config.recoveryPassword = "rescue";
    RawClient operator = client();

    assertEquals("+OK", ask(operator, "AUTH rescue"));
    assertEquals("+OK", ask(operator, "ACL SETUSER default on +@all"));
    assertEquals("+PONG", ask(client(), "PING"));
  }

  @Test
  void saveAndLoad_roundTrip_andAWrongFileChangesNothing(@TempDir Path directory)
      throws IOException {
    Path file = directory.resolve("users.acl");
    server.config.aclFile = file;
    RawClient user = userWith("%R~a ~b &c +@read -keys (+set ~d)");
    String before = ask(admin, "ACL LIST");

    assertEquals("+OK", ask(admin, "ACL SAVE"));
    set("u +@all");
    set("extra on");
    assertEquals("+OK", ask(admin, "ACL LOAD"));

    assertEquals(before, ask(admin, "ACL LIST"));
    assertEquals("$-1", ask(user, "GET a"));
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    Files.writeString(file, "# a comment\nuser a on\nuser b on hunter2\n", ISO_8859_1);
    assertEquals(
        "-ERR " + file + ":3: rule 2 of user 'b': Syntax error; no user was changed",
        ask(admin, "ACL LOAD"));
    assertEquals(before, ask(admin, "ACL LIST"));
  }

  @Test
  void passwords_reachNeitherTheSystemDatabaseNorTheSlowLog() throws IOException {
    server.config.slowLogMicros = 0;
    set("u on >hunter2");

    assertFalse(ask(admin, "SLOWLOG GET").contains("hunter2"));
    byte[] stored = server.system.contents().get("users/u").values().get(0);
    assertFalse(new String(stored, ISO_8859_1).contains("hunter2"));
  }

  @Test
  void auditLog_hasChangesAndFailedLogins_withoutSecretsOrForgedLines() throws IOException {
    List<String> lines = new CopyOnWriteArrayList<>();
    AppenderBase<ILoggingEvent> appender =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            lines.add(event.getFormattedMessage().replaceFirst("127.0.0.1:\\d+", "ADDRESS"));
          }
        };
    Logger audit = (Logger) LoggerFactory.getLogger("audit");
    audit.setLevel(Level.INFO);
    appender.start();
    audit.addAppender(appender);
    try {
      RawClient user = userWith("+get");
      ask(admin, "CONFIG GET maxclients");
      ask(admin, "RING OKTOSTOP");
      ask(admin, "RING UPGRADE STATUS");
      ask(admin, "ACL SETUSER u hunter2");
      ask(admin, "CONFIG SET requirepas hunter2");
      ask(user, "FLUSHALL");
      user.ask("AUTH", "x\"\r\nseq=9 event=command\u0085", "hunter2");
    } finally {
      audit.detachAppender(appender);
      audit.setLevel(null);
    }

    assertEquals(
        """
        seq=1 event=command client=ADDRESS user="default" command="ACL" "SETUSER" "u" "on" "(redacted)" "+get"
        seq=2 event=command client=ADDRESS user="default" command="ACL" "SETUSER" "u" "(redacted)"
        seq=3 event=command-failed command-seq=2 error="ERR"
        seq=4 event=command client=ADDRESS user="default" command="CONFIG" "SET" "(redacted)" "(redacted)"
        seq=5 event=command-failed command-seq=4 error="ERR"
        seq=6 event=command-denied client=ADDRESS user="u" command="FLUSHALL"
        seq=7 event=login-failed client=ADDRESS user="x\\"\\r\\nseq=9 event=command\\x85"
        """
            .lines()
            .toList(),
        lines);
  }
}
