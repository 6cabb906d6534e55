package io.cartwheel.resp.server;

import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.BlockingQueues;
import io.cartwheel.cluster.request.Failure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What comes between the tries of a client that blocks. The test calls it, as a coordinator would.
 */
class BlockedClientTest {
  private final Queue<Runnable> heldAnswers = new ConcurrentLinkedQueue<>();
  private TestServer server;
  private RawClient client;
  private RawClient other;
  private String id;

  @BeforeEach
  void start() throws Exception {
    server = new TestServer();
    client = server.client();
    other = server.client();
    id = client.call("CLIENT", "ID").line().substring(1);
  }

  @AfterEach
  void stop() throws Exception {
    client.close();
    other.close();
    server.close();
  }

  @Test
  void unblockDuringATryThatPops_answersTheElement() throws Exception {
    block();
    other.call("RPUSH", "q", "a").expect(":1\r\n");
    Runnable answer = held(this::call);
    other.call("CLIENT", "UNBLOCK", id, "ERROR").expect(":1\r\n");
    answer.run();
    client.expect(RawClient.array("q", "a"));
  }

  @Test
  void killedClients_haveEndedWhenTheReplyComes() throws Exception {
    block();
    try (RawClient subscriber = server.client()) {
      subscriber.ask("SUBSCRIBE", "news");
      other.send(
          "CLIENT KILL SKIPME yes\r\nCLIENT LIST ID "
              + id
              + "\r\nPUBSUB CHANNELS\r\nCLIENT KILL SKIPME yes\r\n");
      other.expect(":2\r\n$0\r\n\r\n*0\r\n:0\r\n");
    }
  }

  @Test
  void consumerThatJoinsAnotherOnSeveralStreams_isCreatedInAll() throws Exception {
    other
        .send("XGROUP CREATE {s}1 g $ MKSTREAM\r\nXGROUP CREATE {s}2 g $ MKSTREAM\r\n")
        .expect("+OK\r\n+OK\r\n");
    client.send("XREADGROUP GROUP g first BLOCK 0 STREAMS {s}1 {s}2 > >\r\n");
    awaitInfo("blocked_clients:1");
    try (RawClient second = server.client()) {
      held(() -> second.send("XREADGROUP GROUP g second BLOCK 0 STREAMS {s}1 {s}2 > >\r\n")).run();
      other
          .send("XGROUP CREATECONSUMER {s}1 g second\r\nXGROUP CREATECONSUMER {s}2 g second\r\n")
          .expect(":0\r\n:0\r\n");
    }
  }

  @Test
  void unblockDuringATryInVain_answersAfterIt() throws Exception {
    block();
    Runnable answer = held(this::call);
    other.call("CLIENT", "UNBLOCK", id).expect(":1\r\n");
    answer.run();
    client.expect("*-1\r\n");
  }

  @Test
  void callThatOvertakesTheFirstAnswer_isNotLost() throws Exception {
    Runnable answer = held(() -> client.call("BLPOP", "q", "2"));
    awaitInfo("blocked_clients:0");
    other.call("RPUSH", "q", "a").expect(":1\r\n");
    call();
    answer.run();
    client.expect(RawClient.array("q", "a"));
  }

  @Test
  void clientThatLeavesDuringItsFirstTry_popsNothing() throws Exception {
    Runnable answer = held(() -> client.call("BLPOP", "q", "0"));
    client.socket.shutdownOutput();
    other.call("RPUSH", "q", "a").expect(":1\r\n");
    answer.run();
    client.expectClosed();
    call();
    other.call("LLEN", "q").expect(":1\r\n");
  }

  @Test
  void clientThatIsKilledDuringItsFirstTry_triesNoFurtherKey() throws Exception {
    other.call("RPUSH", "r", "a").expect(":1\r\n");
    Runnable answer = held(() -> client.call("BLPOP", "q", "r", "0"));
    other.call("CLIENT", "KILL", "ID", id).expect(":1\r\n");
    client.expectClosed();
    held(answer::run).run();
    other.call("LLEN", "r").expect(":1\r\n");
  }

  @Test
  void moveAcrossSlots_waitsForItsTurnAtTheSource() throws Exception {
    other.call("RPUSH", "q", "a").expect(":1\r\n");
    Object push = server.coordinator.lastWrite;
    server.coordinator.lines = (claim, line, supply) -> false;
    client.call("BRPOPLPUSH", "q", "done", "0");
    awaitInfo("blocked_clients:1");
    other.call("LLEN", "done").expect(":0\r\n");
    // The probe is a write, whose duplicates are dropped.
    assertNotSame(push, server.coordinator.lastWrite);

    server.coordinator.lines = BlockingQueues.NONE;
    call();

    client.expect("$1\r\na\r\n");
    other.call("LRANGE", "done", "0", "-1").expect(RawClient.array("a"));
  }

  @Test
  void moveAcrossSlots_whoseItemIsTakenAfterItsProbe_goesOnWaiting() throws Exception {
    other.call("RPUSH", "q", "a").expect(":1\r\n");
    Runnable probed = held(() -> client.call("BLMOVE", "q", "done", "LEFT", "LEFT", "0"));
    other.call("LPOP", "q").expect("$1\r\na\r\n");
    probed.run();
    awaitInfo("blocked_clients:1");

    other.call("RPUSH", "q", "b").expect(":1\r\n");
    call();

    client.expect("$1\r\nb\r\n");
  }

  @Test
  void readOfStreamsAcrossSlots_answersAllThatHaveEntries_orWaitsForAny() throws Exception {
    other.send("XADD q 1-1 f v\r\nXADD r 1-1 f v\r\n").expect("$3\r\n1-1\r\n".repeat(2));
    client.send("XREAD BLOCK 0 STREAMS q r 0 0\r\n");
    client.expect("*2\r\n" + entryOf("q", "1-1") + entryOf("r", "1-1"));

    client.send("XREAD BLOCK 0 STREAMS q r $ $\r\n");
    awaitInfo("blocked_clients:1");
    other.send("XADD r 2-1 f v\r\n").expect("$3\r\n2-1\r\n");
    call();

    client.expect("*1\r\n" + entryOf("r", "2-1"));
  }

  private static String entryOf(String stream, String id) {
    return "*2\r\n$1\r\n"
        + stream
        + "\r\n*1\r\n*2\r\n$3\r\n"
        + id
        + "\r\n"
        + RawClient.array("f", "v");
  }

  @Test
  void shortestTimeout_leavesThoseAheadTimeToTakeOrToGo() throws Exception {
    other.call("RPUSH", "q", "a").expect(":1\r\n");
    server.coordinator.lines = (claim, line, supply) -> false;
    long begunNanos = System.nanoTime();

    client.call("BLPOP", "q", "empty", "0.001").expect("*-1\r\n");

    assertTrue(System.nanoTime() - begunNanos >= 90_000_000);
  }

  @Test
  void keyOfAnotherType_isAnErrorOnlyAtFirst() throws Exception {
    block();
    other.send("SET q v\r\nBLPOP q 0\r\n").expect("+OK\r\n");
    assertTrue(other.line().startsWith("-WRONGTYPE"));
    held(this::call).run();
    other.send("DEL q\r\nRPUSH q a\r\n").expect(":1\r\n:1\r\n");
    call();
    client.expect(RawClient.array("q", "a"));
  }

  @Test
  void tryThatFails_isTold() throws Exception {
    block();
    server.faults.fail("q", new Failure.NoQuorum(1, 2, 5, true), 1);
    call();
    client.expect(
        "-NOQUORUM 1 of 2 replicas answered in 5 ms; the write may still take effect\r\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "BRPOP a b c 0",
        "BZPOPMIN a b c 0",
        "BLMPOP 0 2 a b LEFT",
        "XREADGROUP GROUP g c BLOCK 0 STREAMS {s}a {s}b > >"
      })
  void secondWaiterOnTheSameKeys_comesAndGoesWithoutARequest(String command) throws Exception {
    other
        .send("XGROUP CREATE {s}a g $ MKSTREAM\r\nXGROUP CREATE {s}b g $ MKSTREAM\r\n")
        .expect("+OK\r\n+OK\r\n");
    try (RawClient first = server.client()) {
      first.send(command + "\r\n");
      awaitInfo("blocked_clients:1");
      server.faults.answers = heldAnswers::add;

      client.send(command + "\r\n");
      awaitInfo("blocked_clients:2");
      other.call("CLIENT", "UNBLOCK", id).expect(":1\r\n");
      client.expect("*-1\r\n");

      assertTrue(heldAnswers.isEmpty());
    }
  }

  @Test
  void newcomer_doesNotAskForAKeyWhoseManyItemsOthersAreAheadFor() throws Exception {
    other.send("RPUSH a" + " x".repeat(40) + "\r\n").expect(":40\r\n");
    server.coordinator.lines = (claim, line, supply) -> false;
    try (RawClient first = server.client()) {
      first.call("BLPOP", "a", "b", "0");
      awaitInfo("blocked_clients:1");
      server.faults.answers = heldAnswers::add;

      client.call("BLPOP", "a", "b", "0");

      awaitInfo("blocked_clients:2");
      assertTrue(heldAnswers.isEmpty());
    }
  }

  @Test
  void laterCommands_waitBehindIt() throws Exception {
    client.send("BLPOP q 0\r\nSET later v\r\n");
    awaitInfo("blocked_clients:1");
    other.send("EXISTS later\r\nCLIENT UNBLOCK " + id + "\r\n").expect(":0\r\n:1\r\n");
    client.expect("*-1\r\n+OK\r\n");
  }

  @Test
  void xreadWithoutBlock_holdsUpNoOtherKey() throws Exception {
    client.send("HOLD a\r\nXREAD STREAMS s 0\r\nHOLD b\r\n");
    server.awaitHeld(2);
    server.answer(0, "a");
    server.answer(0, "b");
  }

  private interface Cause {
    void run() throws IOException;
  }

  /** The answer to the request that it causes, which has been carried out. */
  private Runnable held(Cause cause) throws IOException {
    server.faults.answers = heldAnswers::add;
    cause.run();
    TestServer.await(() -> !heldAnswers.isEmpty());
    server.faults.answers = Runnable::run;
    return heldAnswers.remove();
  }

  private void block() throws IOException {
    client.call("BLPOP", "q", "0");
    awaitInfo("blocked_clients:1");
  }

  private void call() {
    server.notices.listener.onLost();
  }

  private void awaitInfo(String line) {
    TestServer.await(() -> {
      try {
        return other.call("INFO", "clients").bulk().contains("\n" + line);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    });
  }
}
