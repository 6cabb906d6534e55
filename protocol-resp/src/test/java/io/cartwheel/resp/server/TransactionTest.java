package io.cartwheel.resp.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.message.ForwardMessages;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.ring.Key;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TransactionTest {
  private static final String NOT_ALLOWED = "-ERR Command not allowed inside a transaction\r\n";
  private static final String ABORTED =
      "-EXECABORT Transaction discarded because of previous errors.\r\n";
  private static final String QUEUED = "+QUEUED\r\n";

  private TestServer server;
  private RawClient client;

  @BeforeEach
  void start() throws Exception {
    server = new TestServer();
    client = server.client();
  }

  @AfterEach
  void stop() throws Exception {
    client.close();
    server.close();
  }

  @Test
  void whatChangesHowRepliesAreRead_isNoPartOfATransaction() throws Exception {
    client.send("SET k before\r\nMULTI\r\nSET k v\r\nCLIENT REPLY OFF\r\nHELLO 3\r\n");
    client.send("EXEC\r\nGET k\r\n");
    client.expect("+OK\r\n+OK\r\n" + QUEUED + NOT_ALLOWED.repeat(2) + ABORTED);
    client.expect("$6\r\nbefore\r\n");
  }

  @Test
  void readsOfAllKeys_seeTheTransactionsWritesOnlyIfOnePrecedesThem() throws Exception {
    client.send("MULTI\r\nGET a\r\nDBSIZE\r\nSET a 1\r\nSET b 2\r\nDBSIZE\r\nKEYS a\r\nEXEC\r\n");
    client.expect("+OK\r\n" + QUEUED.repeat(6));
    client.expect("*6\r\n$-1\r\n:0\r\n+OK\r\n+OK\r\n:2\r\n" + RawClient.array("a"));
  }

  @Test
  void flush_takesEffectInItsPlace_andNotIfAWatchedKeyHasChanged() throws Exception {
    client.send("MULTI\r\nSET a 1\r\nFLUSHDB\r\nSET b 2\r\nEXEC\r\nKEYS *\r\n");
    client.expect("+OK\r\n" + QUEUED.repeat(3) + "*3\r\n" + "+OK\r\n".repeat(3));
    client.expect(RawClient.array("b"));

    client.send("WATCH b\r\nSET b 3\r\nMULTI\r\nFLUSHALL\r\nEXEC\r\nDBSIZE\r\n");
    client.expect("+OK\r\n".repeat(3) + QUEUED + "*-1\r\n:1\r\n");
  }

  /** The fake coordinator serves throughout, like a node whose ring arrives before the commit. */
  @Test
  void commandThatFindsTheNodeStarting_failsItsWholeTransaction() throws Exception {
    server.ring.notReady("waiting for b");
    String transaction = "MULTI\r\nSET k v\r\nGATED j\r\nEXEC\r\n";
    String refusal = "-CLUSTERDOWN The cluster is down: this node is still starting\r\n";

    client.send(transaction.repeat(3) + "GET k\r\n");

    client.expect(("+OK\r\n" + QUEUED.repeat(2) + refusal).repeat(3) + "$-1\r\n");
  }

  @Test
  void nothingIsExecuted_beforeExec() throws Exception {
    client.send("MULTI\r\nSET k v\r\nCLIENT SETNAME x\r\n").expect("+OK\r\n" + QUEUED.repeat(2));
    try (RawClient other = server.client()) {
      other.send("GET k\r\n").expect("$-1\r\n");
      String list = other.send("CLIENT LIST\r\n").bulk();
      assertFalse(list.contains(" name=x "), list);
    }
    client.send("DISCARD\r\nGET k\r\nMULTI\r\nSET k v\r\nRESET\r\nGET k\r\nEXEC\r\n");
    client.expect("+OK\r\n$-1\r\n+OK\r\n" + QUEUED + "+RESET\r\n$-1\r\n");
    client.expect("-ERR EXEC without MULTI\r\n");
    client.send("MULTI\r\nSET k v\r\nQUIT\r\n").expect("+OK\r\n" + QUEUED + "+OK\r\n");
    client.expectClosed();
    server.client().send("GET k\r\n").expect("$-1\r\n");
  }

  @Test
  void keysOfOneSlotGoToTheirCoordinator_andOthersAreLocked() throws Exception {
    client.send("MULTI\r\nSET {x}a 1\r\nSET {x}b 2\r\nMGET {x}a {x}b\r\nEXEC\r\n");
    String replies = "*3\r\n+OK\r\n+OK\r\n" + RawClient.array("1", "2");
    client.expect("+OK\r\n" + QUEUED.repeat(3) + replies);
    assertNull(server.coordinator.lastTransaction);

    client.send("MULTI\r\nSET a 1\r\nSET b 2\r\nMGET a b\r\nEXEC\r\n");
    client.expect("+OK\r\n" + QUEUED.repeat(3) + replies);
    assertEquals("[a, b]", server.coordinator.lastTransaction.keys().toString());
  }

  @Test
  void watchedKeyOfAnotherSlotOrDatabase_decidesAboutExec() throws Exception {
    String exec = "MULTI\r\nINCR b\r\nEXEC\r\n";
    client.send("SELECT 1\r\nWATCH a\r\nSELECT 0\r\nSET a 1\r\n" + exec);
    client.expect("+OK\r\n".repeat(5) + QUEUED + "*1\r\n:1\r\n");
    client.send("WATCH a\r\nSET a 2\r\n" + exec + "GET b\r\n");
    client.expect("+OK\r\n".repeat(3) + QUEUED + "*-1\r\n$1\r\n1\r\n");
  }

  /** The write has reached one replica, which WATCH and EXEC ask, and the read between does not. */
  @ParameterizedTest
  @CsvSource({
    "SET k 1, SET k 2, GET k",
    "SET k 1, DEL k, MGET other k",
    "HSET k f 1, HSET k f 2, HGET k f",
    "SADD k a, SADD k b, SUNION other k",
    "SET transactional:k 1, SET transactional:k 2, MGET transactional:other transactional:k",
    "SADD transactional:k a, SADD transactional:k b, EXISTS transactional:other transactional:k"
  })
  void readThatMissesTheWatchedVersion_makesExecDoNothing(String old, String newer, String read)
      throws Exception {
    String name = old.split(" ", -1)[1];
    Key key = new Key(name.getBytes(StandardCharsets.US_ASCII));
    client.send(old + "\r\n").line();
    Runnable staleReplicas = server.coordinator.restorerOf(key);
    client.send(newer + "\r\n").line();
    Runnable freshReplica = server.coordinator.restorerOf(key);

    client.send("WATCH " + name + "\r\n").expect("+OK\r\n");
    staleReplicas.run();
    client.send(read + "\r\nECHO read\r\n");
    while (!client.line().equals("read")) {
      // Skips the reply.
    }
    freshReplica.run();

    client.send("MULTI\r\nSET k computed\r\nEXEC\r\n").expect("+OK\r\n" + QUEUED + "*-1\r\n");
  }

  @Test
  void sortByPattern_waitsForEarlierWritesOfTheKeysThatItFinds() throws Exception {
    client.send("RPUSH l a b\r\nHOLD w_a\r\nSET w_a 1\r\nSORT l BY w_*\r\n");
    client.send("MULTI\r\nSET w_b 2\r\nSORT l BY w_* GET w_*\r\nEXEC\r\n");
    server.awaitHeld(1);
    server.answer(0, "held");
    client.expect(":2\r\n$4\r\nheld\r\n+OK\r\n" + RawClient.array("b", "a"));
    client.expect("+OK\r\n" + QUEUED.repeat(2) + "*2\r\n+OK\r\n" + RawClient.array("1", "2"));
  }

  /** A read that overtook the WATCH would miss a change that EXEC does not notice either. */
  @Test
  void readPipelinedAfterWatch_waitsForIt() throws Exception {
    CompletableFuture<Runnable> firstRead = new CompletableFuture<>();
    server.faults.reads =
        read -> {
          if (!firstRead.complete(read)) {
            read.run();
          }
        };
    client.send("WATCH k\r\nGET k\r\nHOLD other\r\n");
    server.awaitHeld(1);
    try (RawClient writer = server.client()) {
      writer.send("SET k new\r\n").expect("+OK\r\n");
    }
    firstRead.get(10, TimeUnit.SECONDS).run();
    server.answer(0, "held");
    client.expect("+OK\r\n$3\r\nnew\r\n$4\r\nheld\r\n");
  }

  @Test
  void execWaitsForEarlierCommandsOnItsKeys_andLaterOnesForIt() throws Exception {
    client.send("HOLD k\r\nMULTI\r\nSET k 1\r\nEXEC\r\nAPPEND k 2\r\nGET k\r\nSET other x\r\n");
    server.awaitHeld(1);
    try (RawClient witness = server.client()) {
      witness.send("GET k\r\n").expect("$-1\r\n");
    }
    server.answer(0, "held");
    client.expect("$4\r\nheld\r\n+OK\r\n" + QUEUED + "*1\r\n+OK\r\n:2\r\n$2\r\n12\r\n+OK\r\n");
  }

  @Test
  void watchSeesWhatEarlierCommandsOfItsConnectionHaveDone() throws Exception {
    client.send("HOLD k\r\nSET k 1\r\nWATCH k\r\nMULTI\r\nINCR k\r\nEXEC\r\nWATCH k\r\n");
    server.awaitHeld(1);
    server.answer(0, "held");
    client.expect("$4\r\nheld\r\n+OK\r\n+OK\r\n+OK\r\n" + QUEUED + "*1\r\n:2\r\n+OK\r\n");
    try (RawClient other = server.client()) {
      other.send("SET k 9\r\n").expect("+OK\r\n");
    }
    client.send("MULTI\r\nINCR k\r\nEXEC\r\nGET k\r\n");
    client.expect("+OK\r\n" + QUEUED + "*-1\r\n$1\r\n9\r\n");
  }

  /** The reply to WATCH may not have been looked at. */
  @Test
  void whereAWatchedKeyCouldNotBeRead_nothingIsDone() throws Exception {
    server.faults.fail("k", new Failure.NoQuorum(1, 2, 1_000, false), 1);
    client.send("WATCH k\r\nMULTI\r\nSET k 1\r\nEXEC\r\nGET k\r\n");
    String refused = client.line();
    assertTrue(refused.startsWith("-NOQUORUM"), refused);
    client.expect("+OK\r\n" + QUEUED + "*-1\r\n$-1\r\n");
  }

  @Test
  void secondWatch_doesNotCoverAReadAfterAFailedOne() throws Exception {
    server.faults.fail("k", new Failure.NoQuorum(1, 2, 1_000, false), 1);
    assertTrue(client.send("WATCH k\r\n").line().startsWith("-NOQUORUM"));
    client.send("GET k\r\n").expect("$-1\r\n");
    try (RawClient other = server.client()) {
      other.send("SET k 1\r\n").expect("+OK\r\n");
    }
    client.send("WATCH k other\r\nMULTI\r\nSET k 2\r\nEXEC\r\nGET k\r\n");
    client.expect("+OK\r\n+OK\r\n" + QUEUED + "*-1\r\n$1\r\n1\r\n");
  }

  @Test
  void aTransactionThatIsTooLong_isRefused() throws Exception {
    server.config.maxValueSizeBytes = 1_000;
    server.config.clientsMaxMemoryBytes = 2_000_000;
    try (RawClient long_ = server.client()) {
      long_.send("MULTI\r\n").expect("+OK\r\n");
      String last = "";
      for (int i = 0; i < 5_000 && !last.startsWith("-"); i++) {
        last = long_.send("SET k " + "x".repeat(900) + "\r\n").line();
      }
      assertEquals(
          "-ERR transaction is too long; its commands may take half of clients.max-memory", last);
      long_.send("EXEC\r\n").expect(ABORTED);
    }
  }

  /** The same ratio as 100,000 commands to the client memory of a 400 MB heap. */
  @Test
  void manySmallCommands_fit_andAreNotSentInOneMessage() throws Exception {
    server.config.maxValueSizeBytes = 1_000;
    server.config.clientsMaxMemoryBytes = 3_000_000;
    int commands = 3_000;
    try (RawClient other = server.client()) {
      other.send("MULTI\r\n" + "HSET k field value\r\n".repeat(commands) + "EXEC\r\n");
      other.expect("+OK\r\n" + QUEUED.repeat(commands));
      other.expect("*" + commands + "\r\n:1\r\n" + ":0\r\n".repeat(commands - 1));
    }
    assertEquals(1, server.faults.transactions.get());
  }

  @Test
  void strangersBeginNone_andTheListShowsWhoIsInOne() throws Exception {
    client.send("MULTI\r\nGET k\r\n").expect("+OK\r\n" + QUEUED);
    try (RawClient other = server.client()) {
      String list = other.send("CLIENT LIST\r\n").bulk();
      assertTrue(list.contains(" flags=x db=0 sub=0 psub=0 ssub=0 multi=1 "), list);
    }
    server.config.password = "secret";
    try (RawClient stranger = server.client()) {
      stranger.send("MULTI\r\nAUTH secret\r\nGET k\r\n");
      stranger.expect("-NOAUTH Authentication required.\r\n+OK\r\n$-1\r\n");
    }
  }

  @Test
  void valueThatIsTooLong_discardsTheWholeTransaction() throws Exception {
    server.config.maxValueSizeBytes = 1_000;
    try (RawClient other = server.client()) {
      other.send("MULTI\r\nSET k v\r\n").expect("+OK\r\n" + QUEUED);
      assertTrue(
          other.send(RawClient.array("SET", "k", "x".repeat(100_000))).line().startsWith("-ERR"));
      other.send("EXEC\r\nGET k\r\n").expect(ABORTED + "$-1\r\n");
    }
  }

  @Test
  void blockThatIsTooLargeForOneStep_runsAsATransaction() throws Exception {
    server.config.maxValueSizeBytes = 1_000_000;
    client.ask("MULTI");
    for (int i = 0; i < 6; i++) {
      client.ask("SETRANGE", "{k}" + i, "999999", "x");
    }

    assertEquals("*6" + " :1000000".repeat(6), client.ask("EXEC"));
    assertEquals(1, server.faults.transactions.get());
  }

  @Test
  void shortCommandsThatWouldAnswerTooMuch_doNothing() throws Exception {
    server.config.maxValueSizeBytes = 1_000_000;
    client.send("MULTI\r\nSETRANGE k 999999 x\r\n").expect("+OK\r\n" + QUEUED);
    for (int i = 0; i < 80; i++) {
      client.send("GET k\r\n").expect(QUEUED);
    }
    assertTrue(client.send("EXEC\r\n").line().startsWith("-ERR too large for one step"));
    client.send("DBSIZE\r\n").expect(":0\r\n");
  }

  @Test
  void watchOutlastsAnExecWithoutMulti_andSeesFlushAllAndAKeyThatCameAndWent() throws Exception {
    String nothingDone = "+OK\r\n*-1\r\n";
    client.send("SET k v\r\nWATCH k\r\nEXEC\r\nFLUSHALL\r\nMULTI\r\nEXEC\r\n");
    client.expect("+OK\r\n+OK\r\n-ERR EXEC without MULTI\r\n+OK\r\n" + nothingDone);
    client.send("WATCH k\r\nSET k v\r\nDEL k\r\nMULTI\r\nEXEC\r\n");
    client.expect("+OK\r\n+OK\r\n:1\r\n" + nothingDone);
  }

  @Test
  void tombstoneThatIsReaped_isNoChange() throws Exception {
    client.send("SET k v\r\nDEL k\r\nWATCH k\r\n").expect("+OK\r\n:1\r\n+OK\r\n");
    server.coordinator.reap(new Key(new byte[] {'k'}));
    client.send("MULTI\r\nEXEC\r\n").expect("+OK\r\n*0\r\n");
  }

  @Test
  void tooManyWatchedKeys_areRefused_andExecDoesNothing() throws Exception {
    server.config.maxValueSizeBytes = 1_000;
    server.config.clientsMaxMemoryBytes = 2_000_000;
    try (RawClient other = server.client()) {
      String last = "";
      for (int i = 0; i < 2_000 && !last.startsWith("-"); i++) {
        last = other.send("WATCH {k}" + "x".repeat(900) + i + "\r\n").line();
      }
      assertEquals(
          "-ERR too many keys are watched: the state of all connections may take half of clients.max-memory",
          last);
      other.send("MULTI\r\nEXEC\r\n").expect("+OK\r\n*-1\r\n");
    }
  }

  @Test
  void lowQuorumOfOneCommand_doesNotWeakenTheOthers() throws Exception {
    client.send("MULTI\r\nSET {k}a 1 W 1\r\nSET {k}b 2\r\nEXEC\r\n");
    client.expect("+OK\r\n" + QUEUED.repeat(2) + "*2\r\n+OK\r\n+OK\r\n");
    assertEquals(2, server.coordinator.lastWrite.w());
  }

  @Test
  void msetWithinOneSlot_isOnePlainWrite() throws Exception {
    client.send("MSET {k}a 1 {k}b 2 {k}a 3\r\nGET {k}a\r\n").expect("+OK\r\n$1\r\n3\r\n");
    assertEquals(2, server.coordinator.lastWrite.entries().size());
    assertEquals(ForwardMessages.Write.Kind.PLAIN, server.coordinator.lastWrite.kind());
  }
}
