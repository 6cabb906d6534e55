package io.cartwheel.conformance.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** What the manual promises for large and long scripts, on three nodes with 512 MB of heap. */
@ParameterizedClass
@EnumSource(Topology.class)
@Tag("long")
@Tag("load")
@Timeout(600)
class LongScriptsTest {
  private static final int TIMEOUT_MILLIS = 300_000;

  private static TestCluster cluster;
  private static List<TestNode> servers;

  @Parameter Topology topology;

  @BeforeParameterizedClassInvocation
  static void start(Topology topology) {
    cluster = TestCluster.prepare(3);
    servers = topology.start(cluster, 512);
  }

  @AfterParameterizedClassInvocation(injectArguments = false)
  static void stop() {
    cluster.close();
  }

  @Test
  void tenThousandUndeclaredKeys_fit() throws IOException {
    try (RawClient client = connect(0);
        RawClient other = connect(1)) {
      String script = "for i = 1, 10000 do redis.call('SET', 'key:' .. i, i) end return 1";

      assertEquals(":1", client.ask("EVAL", script, "0"));
      assertEquals(":3", other.ask("EXISTS", "key:1", "key:5000", "key:10000", "key:10001"));
    }
  }

  /** On a single member, which then holds all the locks too. */
  @Test
  void twentyThousandSmallHashesAndHundredThousandAbsentKeys_canBeDeleted() throws IOException {
    try (TestCluster alone = TestCluster.prepare(1);
        RawClient client = topology.start(alone, 512).get(0).connect(TIMEOUT_MILLIS)) {
      int jobs = 20_000;
      for (int i = 1; i <= jobs; i++) {
        client.send(("HSET job:" + i + " name mail data 1 opts {} at 1 delay 0 rank 0").split(" "));
      }
      for (int i = 1; i <= jobs; i++) {
        assertEquals(":6\r\n", client.read());
      }
      String drain =
          "local n = 0 for i = 1, 20000 do local job = 'job:' .. i redis.call('HGET', job, 'name')"
              + " n = n + redis.call('DEL', job, job .. ':a', job .. ':b', job .. ':c', job .. ':d', job .. ':e') end return n";

      assertEquals(":" + jobs, client.ask("EVAL", drain, "0"));
      assertEquals(":0", client.ask("EXISTS", "job:1", "job:20000"));
    }
  }

  @Test
  void hundredThousandElements_canBeAddedAndRenamed() throws IOException {
    try (RawClient client = connect(0);
        RawClient other = connect(1)) {
      String fill = "for i = 1, 1e5 do redis.call('ZADD', KEYS[1], i, 'job:' .. i) end return 1";
      String rename = "return redis.call('RENAME', KEYS[1], KEYS[2])";

      assertEquals(":1", client.ask("EVAL", fill, "1", "{q}:wait"));
      assertEquals("+OK", client.ask("EVAL", rename, "2", "{q}:wait", "{q}:paused"));
      assertEquals(":100000", other.ask("ZCARD", "{q}:paused"));
      assertEquals(":0", other.ask("EXISTS", "{q}:wait"));
    }
  }

  @Test
  void multiOfHundredThousandCommands_fits() throws IOException {
    int commands = 100_000;
    try (RawClient client = connect(1)) {
      assertEquals("+OK", client.ask("MULTI"));
      for (int i = 0; i < commands; i++) {
        client.send("HSET", "index:" + i % 2, "field:" + i, "a small value");
      }
      for (int i = 0; i < commands; i++) {
        assertEquals("+QUEUED\r\n", client.read());
      }

      assertEquals(commands, RawClient.elements(client.call("EXEC")).size());
      assertEquals(":" + commands / 2, client.ask("HLEN", "index:1"));
    }
  }

  @Test
  void scriptBeyondTheLimit_changesNothing_andNamesTheSetting() throws IOException {
    try (RawClient client = connect(2)) {
      String script =
          "for i = 1, 1e7, 4 do redis.call('SADD', KEYS[1], i, i + 1, i + 2, i + 3) end";

      String reply = client.ask("EVAL", script, "1", "huge");

      assertTrue(reply.startsWith("-ERR transaction exceeds transaction.max-memory"), reply);
      assertEquals(":0", client.ask("EXISTS", "huge"));
    }
  }

  @Test
  void commandsOnALongScriptsKey_wait_whileOthersGoOn() throws IOException {
    List<RawClient> waiters = new ArrayList<>();
    try (RawClient client = connect(0);
        RawClient other = connect(0)) {
      assertEquals("+OK", other.ask("CONFIG", "SET", "busy-reply-threshold", "0"));
      String endless = "redis.call('SET', KEYS[1], 1000) while true do end";
      client.send("EVAL", endless, "2", "counter", "another slot");
      // Whichever of the waiters come before the script or after it, the result is the same.
      for (int i = 0; i < 50; i++) {
        waiters.add(connect(0));
        waiters.get(i).send("INCR", "counter");
      }

      assertEquals("+OK", other.ask("SET", "unrelated", "1"));
      Await.until("the kill", TIMEOUT_MILLIS, () -> other.ask("SCRIPT", "KILL").equals("+OK"));

      assertTrue(client.read().startsWith("-ERR Script killed by user"));
      for (RawClient waiter : waiters) {
        assertTrue(waiter.read().startsWith(":"));
      }
      assertEquals("$2 50", other.ask("GET", "counter"));
      assertEquals("+OK", other.ask("CONFIG", "SET", "busy-reply-threshold", "5000"));
    } finally {
      for (RawClient waiter : waiters) {
        waiter.close();
      }
    }
  }

  private static RawClient connect(int node) throws IOException {
    return new RawClient(servers.get(node).port(), TIMEOUT_MILLIS);
  }
}
