package io.cartwheel.resp.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.request.Failure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Pipelined commands that run as one batch are answered, counted and shown as they are alone. */
@Timeout(60)
class ConnectionBatchTest {
  private static final String COUNT = "EVAL return(redis.call('incr',KEYS[1])) 1 ";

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

  /** A chain that is long enough for a batch on any keys, followed by further commands. */
  private static List<String> chainAnd(String... more) {
    List<String> commands = new ArrayList<>(Collections.nCopies(8, COUNT + "n"));
    commands.addAll(List.of(more));
    return commands;
  }

  private void send(List<String> commands) throws IOException {
    StringBuilder frames = new StringBuilder();
    commands.forEach(command -> frames.append(RawClient.array(command.split(" ", -1))));
    client.send(frames.toString());
  }

  private List<String> replies(int count) throws IOException {
    List<String> replies = new ArrayList<>();
    while (replies.size() < count) {
      replies.add(client.reply());
    }
    return replies;
  }

  /** The replies to those further commands. */
  private List<String> afterChain(String... more) throws IOException {
    send(chainAnd(more));
    assertEquals(":8", replies(8).get(7));
    return replies(more.length);
  }

  @Test
  void errors_concernOnlyTheirCommands() throws IOException {
    List<String> replies = afterChain("LPUSH n a", "INCRBY m x", "INCR m", "TTL m", "INCR m");

    assertTrue(replies.get(0).startsWith("-WRONGTYPE"), replies.get(0));
    assertTrue(replies.get(1).startsWith("-ERR value is not an integer"), replies.get(1));
    assertEquals(List.of(":1", ":-1", ":2"), replies.subList(2, 5));
    assertEquals(1, server.faults.transactions.get());
  }

  @Test
  void manyReadsBetweenScripts_areNotLocked() throws IOException {
    List<String> commands = new ArrayList<>();
    for (int script = 0; script < 6; script++) {
      commands.add(COUNT + script);
      commands.addAll(Collections.nCopies(19, "GET hot"));
    }
    send(commands);

    assertEquals(6, Collections.frequency(replies(commands.size()), ":1"));
    assertEquals(0, server.faults.transactions.get());
  }

  @Test
  void hitsAndMisses_areCounted() throws IOException {
    afterChain("GET n", "GET absent", "LLEN absent", "GETDEL n", "MGET n absent");

    String stats = client.call("INFO", "stats").bulk();
    assertTrue(stats.contains("keyspace_hits:2\r\nkeyspace_misses:4\r\n"), stats);
    assertEquals(1, server.faults.transactions.get());
  }

  @Test
  void longReply_endsTheBatch_andSeesNoLaterWrite() throws IOException {
    String value = "v".repeat(100_000);
    client.ask("SET", "long", value);
    send(chainAnd("GET long", "DEL long", "EXISTS long"));

    assertEquals(":8", replies(8).get(7));
    client.expect("$100000\r\n" + value + "\r\n:1\r\n:0\r\n");
    assertEquals(":9", client.ask("INCR", "n"));
  }

  @Test
  void longListing_isSentInPages() throws IOException {
    client.send("RPUSH list" + " a".repeat(3_000) + "\r\n").expect(":3000\r\n");
    send(chainAnd("LRANGE list 0 -1", "RPUSH list b"));

    assertEquals(":8", replies(8).get(7));
    client.expect("*3000\r\n" + "$1\r\na\r\n".repeat(3_000) + ":3001\r\n");
  }

  @Test
  void batchThatHasWrittenNothing_runsItsCommandsAlone() throws IOException {
    server.faults.fail("n", new Failure.Busy("now"), 1);

    assertEquals(List.of("+OK", ":1"), afterChain("SET k v", "EXISTS k"));
  }

  @Test
  void scriptsOnTheSameKeys_failTogetherWithoutAQuorum() throws IOException {
    server.faults.fail("n", new Failure.NoQuorum(1, 2, 1_000, false), 1);
    send(chainAnd());

    assertEquals(
        Collections.nCopies(8, "-NOQUORUM 1 of 2 replicas answered in 1000 ms"), replies(8));
  }

  @Test
  void batchInDoubt_repeatsOnlyReadsThatNoLaterWriteCanChange() throws IOException {
    server.faults.fail("n", new Failure.NoQuorum(1, 2, 1_000, true).executedAt(1), 1);
    send(chainAnd("EXISTS other", "EXISTS k", "INCR k", "EXISTS k", "PUBLISH news x"));

    List<String> replies = replies(13);

    for (int write : List.of(0, 7, 10)) {
      assertTrue(replies.get(write).endsWith("may still take effect"), replies.get(write));
    }
    assertEquals(":0", replies.get(8));
    assertTrue(replies.get(9).startsWith("-NOQUORUM"), replies.get(9));
    assertFalse(replies.get(9).endsWith("may still take effect"), replies.get(9));
    assertEquals(":0", replies.get(11));
    // The message is a step of the batch, and may have arrived.
    assertTrue(replies.get(12).endsWith("may still take effect"), replies.get(12));
    assertEquals(":0", client.ask("EXISTS", "n"));
  }

  @Test
  void batchInDoubt_repeatsOverwrites_unlessThatCouldUndoALaterWrite() throws IOException {
    server.faults.fail("n", new Failure.NoQuorum(1, 2, 1_000, true).executedAt(1), 1);
    String script = "EVAL return(redis.call('incr',KEYS[1])) 1 d";
    send(chainAnd("SET a 1", "HSET b f 1", "SET c 1", "INCR c", "SET d 1", script, "SET a 2"));

    List<String> replies = replies(15).subList(8, 15);

    assertEquals(List.of("+OK", ":1"), replies.subList(0, 2));
    replies.subList(2, 6).forEach(one -> assertTrue(one.endsWith("may still take effect"), one));
    assertEquals("+OK", replies.get(6));
    assertEquals("2", client.call("GET", "a").bulk());
    assertEquals(":0", client.ask("EXISTS", "c", "d"));
  }

  @Test
  void repeatedOverwriteThatFails_isStillInDoubt() throws IOException {
    server.faults.fail("n", new Failure.NoQuorum(1, 2, 1_000, true).executedAt(1), 1);
    client.ask("SET", "text", "v");
    send(chainAnd("HSET text f 1"));

    assertTrue(replies(9).get(8).endsWith("may still take effect"));
  }

  @Test
  void monitor_showsEachCommandOnceAndInOrder_alsoIfTheBatchFails() throws IOException {
    try (RawClient monitor = server.client()) {
      monitor.send("MONITOR\r\n").expect("+OK\r\n");
      for (int failures = 0; failures < 2; failures++) {
        server.faults.fail("n", new Failure.Busy("now"), failures);
        send(chainAnd("DEL n"));
        replies(9);

        for (int i = 0; i < 17; i++) {
          String line = monitor.reply();
          String name = i == 16 ? "DEL" : i % 2 == 0 ? "EVAL" : "incr";
          assertTrue(line.contains("] \"" + name + "\""), i + ": " + line);
        }
      }
    }
  }

  @Test
  void rightsThatAreLostWhileACommandWaits_stopIt() throws Exception {
    client.ask("ACL", "SETUSER", "app", "on", ">secret", "~*", "+@all");
    client.ask("AUTH", "app", "secret");
    CompletableFuture<Runnable> first = new CompletableFuture<>();
    server.faults.reads = first::complete;
    List<String> commands = chainAnd("SET k v", "EXISTS k");
    commands.add(0, "GET first");
    send(commands);
    Runnable read = first.get(30, TimeUnit.SECONDS);
    server.faults.reads = Runnable::run;

    try (RawClient admin = server.client()) {
      admin.ask("ACL", "SETUSER", "app", "-set");
    }
    server.loops.all().get(0).execute(read);

    List<String> replies = replies(11);
    assertTrue(replies.get(9).startsWith("-NOPERM"), replies.get(9));
    assertEquals(":0", replies.get(10));
  }

  @Test
  void watchedTransaction_seesTheWritesOfAnEarlierBatch() throws IOException {
    client.ask("WATCH", "n");

    assertEquals(List.of("+OK", "+QUEUED", "*-1"), afterChain("MULTI", "INCR n", "EXEC"));
  }

  @Test
  void longScript_endsItsBatch_soThatLaterTimesToLiveBeginAfterIt() throws IOException {
    String busy = RawClient.array("EVAL", "for i = 1, 3e6 do end return 1", "2", "a", "b");

    client.send(busy + "MULTI\r\nSET c 1 PX 50\r\nSET d 1\r\nEXEC\r\n");

    client.expect(":1\r\n+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n+OK\r\n+OK\r\n");
    assertEquals(2, server.faults.transactions.get());
  }

  @Test
  void messages_keepTheirOrder() throws IOException {
    try (RawClient subscriber = server.client()) {
      subscriber.send("SUBSCRIBE c\r\n").expect("*3\r\n$9\r\nsubscribe\r\n$1\r\nc\r\n:1\r\n");
      String many = "EVAL for\ti=1,200\tdo\tredis.call('publish','c','a')end 1 k";

      afterChain(many, "PUBLISH c b", "MULTI", "INCR k", "PUBLISH c c", "EXEC", "PUBLISH c d");

      for (char payload : ("a".repeat(200) + "bcd").toCharArray()) {
        subscriber.expect("*3\r\n$7\r\nmessage\r\n$1\r\nc\r\n$1\r\n" + payload + "\r\n");
      }
    }
  }
}
