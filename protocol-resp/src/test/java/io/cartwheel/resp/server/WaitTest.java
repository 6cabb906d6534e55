package io.cartwheel.resp.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.plan.WriteLedger;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** WAIT and WAITAOF as a connection sees them; two owners have a write when it is acknowledged. */
class WaitTest {
  private TestServer server;
  private RawClient client;
  private RawClient other;

  @BeforeEach
  void start() throws Exception {
    server = new TestServer();
    client = server.client();
    other = server.client();
  }

  @AfterEach
  void stop() throws Exception {
    client.close();
    other.close();
    server.close();
  }

  private void awaitBlocked(int count) {
    TestServer.await(() -> {
      try {
        return other.send("INFO clients\r\n").bulk().contains("\nblocked_clients:" + count);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    });
  }

  @Test
  void whatTheAcknowledgementHasShown_needsNoQuestion() throws Exception {
    server.coordinator.holders = request -> 0;
    client.send("DEL k\r\nWAIT 2 0\r\nSET k v\r\nWAIT 1 0\r\nWAIT -1 0\r\nWAITAOF 0 0 0\r\n");
    client.expect(":0\r\n:2\r\n+OK\r\n:1\r\n:1\r\n*2\r\n:0\r\n:0\r\n");
  }

  @Test
  void waitHoldsLaterCommandsBack_untilEnoughOwnersHaveTheWrites() throws Exception {
    client.send("SET k v\r\nWAIT 2 10\r\n").expect("+OK\r\n:1\r\n");
    client.send("WAIT 2 0\r\nSET later v\r\n");
    awaitBlocked(1);
    assertTrue(other.send("CLIENT LIST\r\n").bulk().contains(" flags=b "));
    other.send("EXISTS later\r\n").expect(":0\r\n");

    server.coordinator.holders = request -> request.onDisk() ? 1 : 3;

    client.expect(":2\r\n+OK\r\n");
    client.send("WAITAOF 1 0 0\r\nWAITAOF 1 1 10\r\n").expect("*2\r\n:1\r\n:0\r\n".repeat(2));
  }

  @Test
  void firstOfManyWrites_stillCounts() throws Exception {
    Key first = new Key(new byte[] {'k'});
    server.coordinator.holders =
        request ->
            !request.span().from().isAfter(first) && request.span().to().isAfter(first) ? 2 : 3;
    client.send("SET k v\r\n").expect("+OK\r\n");
    for (int i = 0; i < 200; i++) {
      client.send("SET {other}" + i + " v\r\n").expect("+OK\r\n");
    }

    client.send("WAIT 2 20\r\n").expect(":1\r\n");
    server.coordinator.holders = request -> 3;
    client.send("WAIT 2 0\r\nFLUSHALL\r\nWAIT 0 0\r\n").expect(":2\r\n+OK\r\n:1\r\n");
  }

  @Test
  void ledgerOfAMillionKeys_staysSmall() {
    WriteLedger ledger = new WriteLedger(server.coordinator);
    ledger.onWaited(true);
    for (int i = 0; i < 1_000_000; i++) {
      ledger.note(
          List.of(new Key(ByteBuffer.allocate(4).putInt(i).array())),
          new Result<>("", null, i == 500_000 ? 1 : 2));
    }

    assertTrue(ledger.extraBytes() <= 1 << 20);
    assertTrue(ledger.below(3, false).size() < 20_000);
    assertEquals(1, ledger.fewestOwners(false));
  }

  @Test
  void afterWritesAllOverTheRing_andAWait_laterOnesAreNotedAgain() {
    WriteLedger ledger = new WriteLedger(server.coordinator);
    Result<String> atTwo = new Result<>("", null, 2);
    for (int i = 0; i < 5_000; i++) {
      ledger.note(List.of(new Key(ByteBuffer.allocate(4).putInt(i).array())), atTwo);
    }
    assertEquals(2, ledger.fewestOwners(false));
    ledger.below(3, false).forEach(entry -> ledger.raise(entry, 3, false));
    assertEquals(3, ledger.fewestOwners(false));

    ledger.note(List.of(Key.EMPTY), atTwo);

    assertEquals(2, ledger.fewestOwners(false));
  }

  @Test
  void inATransaction_nothingWaits() throws Exception {
    client.send("MULTI\r\nSET k v\r\nWAIT 2 0\r\nWAITAOF 1 1 0\r\nEXEC\r\n");
    client.expect("+OK\r\n" + "+QUEUED\r\n".repeat(3) + "*3\r\n+OK\r\n:1\r\n*2\r\n:0\r\n:0\r\n");
  }

  @Test
  void unblock_endsItAsATimeoutOrWithAnError() throws Exception {
    String unblock = "CLIENT UNBLOCK " + client.send("CLIENT ID\r\n").line().substring(1);
    client.send("WAIT 9 0\r\nWAITAOF 1 9 0\r\n");
    awaitBlocked(1);
    other.send(unblock + "\r\n").expect(":1\r\n");
    client.expect(":2\r\n");
    awaitBlocked(1);
    other.send(unblock + " ERROR\r\n" + unblock + "\r\n").expect(":1\r\n:0\r\n");
    client.expect("-UNBLOCKED client unblocked via CLIENT UNBLOCK\r\n");
  }

  @Test
  void clientThatLeaves_waitsNoMore_andItsLaterCommandsNeverBegin() throws Exception {
    client.send("WAIT 9 0\r\nSET later v\r\n");
    awaitBlocked(1);
    client.close();
    awaitBlocked(0);
    other.send("EXISTS later\r\n").expect(":0\r\n");
  }

  @Test
  void wrongWords_getTheErrorsOfRedis() throws Exception {
    client
        .send("WAITAOF 2 0 0\r\n")
        .expect("-ERR value is out of range, value must between 0 and 1\r\n");
    client.send("WAITAOF 0 -1 0\r\n").expect("-ERR value is out of range, must be positive\r\n");
    client.send("WAITAOF 0 0 -1\r\n").expect("-ERR timeout is negative\r\n");
    client.send("WAIT 0 " + Long.MAX_VALUE + "\r\n").expect("-ERR timeout is out of range\r\n");
  }
}
