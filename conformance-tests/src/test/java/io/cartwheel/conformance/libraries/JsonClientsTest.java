package io.cartwheel.conformance.libraries;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.SharedCluster;
import io.cartwheel.conformance.kit.TestCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.json.JsonSetParams;
import redis.clients.jedis.json.Path2;

/** The JSON interfaces of client libraries, and JSON with other features, on three nodes. */
@Tag("long")
@Tag("compatibility")
@ExtendWith(SharedCluster.class)
class JsonClientsTest {
  private static final int TIMEOUT_MILLIS = 30_000;

  @ParameterizedTest
  @CsvSource({"node, src/test/node/json.js", "/usr/bin/python3, src/test/python/redis_py_json.py"})
  void script_passes(String interpreter, String script, TestCluster cluster) throws Exception {
    Process process =
        new ProcessBuilder(interpreter, script, Integer.toString(cluster.node(0).port()))
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), output);
  }

  @ParameterizedTest
  @ValueSource(strings = {"RESP2", "RESP3"})
  void jedis(RedisProtocol protocol, TestCluster cluster) {
    String key = "json:jedis:" + protocol;
    Path2 tags = Path2.of("$.tags");
    try (RedisClient client =
        RedisClient.builder()
            .hostAndPort("127.0.0.1", cluster.node(1).port())
            .clientConfig(
                DefaultJedisClientConfig.builder()
                    .protocol(protocol)
                    .timeoutMillis(TIMEOUT_MILLIS)
                    .build())
            .build()) {
      assertEquals("OK", client.jsonSet(key, "{\"name\":\"Zoë\",\"n\":1,\"on\":true,\"tags\":[]}"));
      assertNull(client.jsonSet(key, tags, "1", JsonSetParams.jsonSetParams().nx()));
      assertEquals(List.of(2L), client.jsonArrAppendWithEscape(key, tags, "a", "c"));
      assertEquals(List.of(3L), client.jsonArrInsertWithEscape(key, tags, 1, "b"));
      assertEquals(List.of(2L), client.jsonArrIndexWithEscape(key, tags, "c"));
      assertEquals(List.of("c"), client.jsonArrPop(key, tags));
      assertEquals(List.of(1L), client.jsonArrTrim(key, tags, 1, 1));
      assertEquals(List.of(1L), client.jsonArrLen(key, tags));
      assertEquals("[[\"b\"]]", client.jsonGet(key, tags).toString());
      assertEquals("[[[\"b\"]], null]", client.jsonMGet(tags, key, "json:none").toString());
      assertEquals(List.of(List.class), client.jsonType(key, tags));
      assertEquals("[2.5]", client.jsonNumIncrBy(key, Path2.of("n"), 1.5).toString());
      assertEquals(List.of(false), client.jsonToggle(key, Path2.of("on")));
      assertEquals(List.of(5L), client.jsonStrAppend(key, Path2.of("name"), "!"));
      assertEquals("OK", client.jsonMerge(key, Path2.ROOT_PATH, "{\"on\":null}"));
      assertEquals(List.of(List.of("name", "n", "tags")), client.jsonObjKeys(key, Path2.ROOT_PATH));
      assertEquals(1, client.jsonClear(key, tags));
      assertEquals(Map.of("name", "Zoë!", "n", 2.5, "tags", List.of()), client.jsonGet(key));
      assertEquals(1, client.jsonDel(key));
    }
  }

  @Test
  void changes_areAnnouncedAtOtherNodes(TestCluster cluster) throws IOException {
    try (RawClient listener = cluster.node(0).connect(TIMEOUT_MILLIS);
        RawClient writer = cluster.node(1).connect(TIMEOUT_MILLIS)) {
      assertEquals("+OK", listener.ask("CONFIG", "SET", "notify-keyspace-events", "Kd"));
      listener.ask("PSUBSCRIBE", "__keyspace@0__:json:event:*");
      // Several keys, so that every node is likely to coordinate one.
      for (int key = 0; key < 8; key++) {
        for (String line :
            List.of("json.set # $ [1]", "json.numincrby # [0] 1", "json.arrpop #", "json.del #")) {
          String[] words = line.replace("#", "json:event:" + key).split(" ", -1);
          assertEquals(":0", writer.ask("JSON.DEL", words[1], "$.nothing"));
          writer.ask(words);
          String event = RawClient.shown(listener.read());
          assertTrue(event.endsWith(" " + words[0]), line + ": " + event);
        }
      }
    } finally {
      cluster.node(0).ask("CONFIG", "SET", "notify-keyspace-events", "");
    }
  }

  @Test
  void transaction_cannotMultiplyASmallDocumentWithoutBound(TestCluster cluster)
      throws IOException {
    try (RawClient client = cluster.node(0).connect(TIMEOUT_MILLIS)) {
      client.ask("MULTI");
      client.ask("JSON.SET", "json:deep", "$", "[".repeat(50) + "]".repeat(50));
      for (int i = 0; i < 1_000; i++) {
        client.ask("JSON.GET", "json:deep", "INDENT", "_".repeat(1_000));
      }

      assertTrue(client.call("EXEC").endsWith("by more than 32 MB\r\n"));
    }
  }

  @Test
  void category_grantsTheCommands_onPermittedKeysOnly(TestCluster cluster) throws IOException {
    try (RawClient client = cluster.node(2).connect(TIMEOUT_MILLIS)) {
      client.ask(
          "ACL", "SETUSER", "json", "on", ">secret", "~json:acl:*", "+@json", "-json.del", "+eval");
      assertEquals("+OK", client.ask("AUTH", "json", "secret"));

      assertEquals("+OK", client.ask("JSON.MSET", "json:acl:a", "$", "1", "json:acl:b", "$", "2"));
      assertEquals(
          "$1 3",
          client.ask("EVAL", "return redis.call('JSON.NUMINCRBY', 'json:acl:b', '.', 1)", "0"));
      for (String denied :
          List.of(
              "JSON.DEL json:acl:a",
              "GET json:acl:a",
              "JSON.MSET json:acl:a $ 0 x $ 0",
              "JSON.MGET json:acl:a x $",
              "JSON.DEBUG MEMORY x")) {
        assertTrue(client.ask(denied.split(" ", -1)).startsWith("-NOPERM"), denied);
      }
      assertEquals("*2 $1 1 $1 3", client.ask("JSON.MGET", "json:acl:a", "json:acl:b", "."));
    } finally {
      cluster.node(2).ask("ACL", "DELUSER", "json");
    }
  }
}
