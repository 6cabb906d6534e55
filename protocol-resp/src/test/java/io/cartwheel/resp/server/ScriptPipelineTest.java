package io.cartwheel.resp.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.request.Failure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What short scripts send to their coordinator, which here has compiled nothing at first. */
@Timeout(60)
class ScriptPipelineTest {
  private static final int SOURCE_BYTES = 5_000;
  private static final String COUNT =
      "return redis.call('incr', KEYS[1]) --" + "x".repeat(SOURCE_BYTES);

  private TestServer server;
  private RawClient client;

  /** For each request to the coordinator, whether it had the source. */
  private final List<Boolean> requests = new CopyOnWriteArrayList<>();

  @BeforeEach
  void start() throws IOException {
    server = new TestServer();
    server.faults.onWrite = update -> requests.add(update.encode().length > SOURCE_BYTES);
    client = server.client();
    client.socket.setSoTimeout(60_000);
  }

  @AfterEach
  void stop() throws IOException {
    client.close();
    server.close();
  }

  private static String eval(String script, String key) {
    return RawClient.array("EVAL", script, "1", key);
  }

  /** Holds the first answer back until the others have arrived, and returns all replies. */
  private List<String> pipeline(String... commands) throws Exception {
    CompletableFuture<Runnable> first = new CompletableFuture<>();
    server.faults.answers =
        answer -> {
          if (!first.complete(answer)) {
            answer.run();
          }
        };
    // One segment, which the loop parses and begins in one turn.
    client.send(String.join("", commands));
    Runnable answer = first.get(30, TimeUnit.SECONDS);
    server.loops.all().get(0).execute(answer);
    List<String> replies = new ArrayList<>();
    for (int i = 0; i < commands.length; i++) {
      replies.add(client.reply());
    }
    return replies;
  }

  @Test
  void sourceOfEval_travelsOnlyWithTheFirstCall() throws IOException {
    for (int i = 1; i <= 3; i++) {
      assertEquals(":" + i, client.ask("EVAL", COUNT, "1", "k"));
    }

    assertEquals(List.of(true, false, false), requests);
  }

  @Test
  void coordinatorThatLacksALoadedScriptOrLibrary_getsItOnce() throws IOException {
    String sha = client.call("SCRIPT", "LOAD", COUNT).bulk();
    client.ask(
        "FUNCTION",
        "LOAD",
        "#!lua name=l\nredis.register_function('f', function(KEYS) " + COUNT + "\nend)");

    assertEquals(":1", client.ask("EVALSHA", sha, "1", "k"));
    assertEquals(":2", client.ask("EVALSHA", sha, "1", "k"));
    assertEquals(":3", client.ask("FCALL", "f", "1", "k"));
    assertEquals(":4", client.ask("FCALL", "f", "1", "k"));

    assertEquals(List.of(false, true, false, false, true, false), requests);
    assertEquals(0, server.faults.transactions.get());
  }

  @Test
  void emptyScript_isNotMistakenForADigest() throws IOException {
    String sha = client.call("SCRIPT", "LOAD", "").bulk();

    assertEquals("$-1", client.ask("EVALSHA", sha, "1", "k"));
  }

  @Test
  void pipelinedScriptsOfOneSlot_shareARequest_andKeepTheirOrder() throws Exception {
    String count = "return redis.call('incr', KEYS[1])";
    String a = eval(count, "{s}a");
    String b = eval(count, "{s}b");

    List<String> replies = pipeline(a, a, b, a, b, eval(count, "other"), a);

    assertEquals(List.of(":1", ":2", ":1", ":3", ":2", ":1", ":4"), replies);
    // A new connection begins only a few commands at once, which can split the batch.
    assertTrue(requests.size() <= 5, requests.size() + " requests");
  }

  @Test
  void scriptThatLeavesItsBatch_keepsItsPlace_andNoneRunsTwice() throws Exception {
    String count = eval("return redis.call('incr', KEYS[1])", "k");
    String undeclared = eval("redis.call('get', 'other') return redis.call('incr', KEYS[1])", "k");
    String halted = eval("redis.call('incr', KEYS[1]) redis.call('flushall')", "k");
    String failing = eval("redis.call('incr', KEYS[1]) return redis.error_reply('MY error')", "k");

    List<String> replies = pipeline(count, count, undeclared, count, halted, failing, count);

    assertEquals(List.of(":1", ":2", ":3", ":4"), replies.subList(0, 4));
    assertTrue(replies.get(4).endsWith("nothing was written"), replies.get(4));
    assertEquals(List.of("-MY error", ":6"), replies.subList(5, 7));
  }

  @Test
  void batchThatMayHaveTakenEffect_isNotRepeated() throws Exception {
    String count = "return redis.call('incr', KEYS[1])";
    server.faults.fail("{s}a", new Failure.NoQuorum(1, 2, 1_000, true), 1);

    client.send(eval(count, "{s}a") + eval(count, "{s}b") + eval(count, "{s}b"));
    List<String> replies = List.of(client.reply(), client.reply(), client.reply());

    assertTrue(replies.get(0).startsWith("-NOQUORUM"), replies.get(0));
    assertEquals(Collections.nCopies(3, replies.get(0)), replies);
    assertEquals(1, requests.size());
  }
}
