package io.cartwheel.conformance.libraries;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.SharedCluster;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.bloom.BFInsertParams;
import redis.clients.jedis.bloom.BFReserveParams;

/** The Bloom interfaces of client libraries, and filters with other features, on three nodes. */
@Tag("long")
@Tag("compatibility")
@ExtendWith(SharedCluster.class)
class BloomClientsTest {
  private static final int TIMEOUT_MILLIS = 30_000;

  @Test
  void nodeRedis(TestCluster cluster) throws Exception {
    String port = Integer.toString(cluster.node(0).port());
    Process process =
        new ProcessBuilder("node", "src/test/node/bloom.js", port)
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), output);
  }

  @ParameterizedTest
  @ValueSource(strings = {"RESP2", "RESP3"})
  void jedis(RedisProtocol protocol, TestCluster cluster) {
    String key = "bloom:jedis:" + protocol;
    String copy = key + ":copy";
    try (RedisClient client = client(protocol, cluster)) {
      assertEquals(
          "OK", client.bfReserve(key, 0.001, 2, BFReserveParams.reserveParams().expansion(4)));
      assertTrue(client.bfAdd(key, "Zoë"));
      assertEquals(List.of(false, true), client.bfMAdd(key, "Zoë", "Ada"));
      assertEquals(
          List.of(false, true),
          client.bfInsert(key, BFInsertParams.insertParams().noCreate(), "Ada", "Bob"));
      assertFalse(client.bfExists(key, "Eve"));
      assertEquals(3, client.bfCard(key));
      assertEquals(10L, client.bfInfo(key).get("Capacity"));
      for (Map.Entry<Long, byte[]> chunk = client.bfScanDump(key, 0);
          chunk.getKey() != 0;
          chunk = client.bfScanDump(key, chunk.getKey())) {
        assertEquals("OK", client.bfLoadChunk(copy, chunk.getKey(), chunk.getValue()));
      }
      assertEquals(List.of(true, true, false), client.bfMExists(copy, "Zoë", "Bob", "Eve"));
    }
  }

  private static RedisClient client(RedisProtocol protocol, TestCluster cluster) {
    return RedisClient.builder()
        .hostAndPort("127.0.0.1", cluster.node(1).port())
        .clientConfig(
            DefaultJedisClientConfig.builder()
                .protocol(protocol)
                .timeoutMillis(TIMEOUT_MILLIS)
                .build())
        .build();
  }

  @ParameterizedTest
  @ValueSource(strings = {"eventual", "transactional", "linearizable"})
  void manyItems_areAddedAndFound_atEachLevel(String level, TestCluster cluster) {
    String key = "bloom:" + level + ":";
    setKeyspace(cluster.node(0), key, "CONSISTENCY", level);
    String[] items = IntStream.range(0, 5_000).mapToObj(i -> "item" + i).toArray(String[]::new);
    try (RedisClient client = client(RedisProtocol.RESP3, cluster)) {
      client.bfReserve(key, 0.0001, 1_000_000);
      assertEquals(items.length, client.bfMAdd(key, items).stream().filter(one -> one).count());
      assertEquals("OK", client.rename(key, key + "renamed"));
      assertEquals(
          items.length,
          client.bfMExists(key + "renamed", items).stream().filter(one -> one).count());
    } finally {
      cluster.node(0).ask("DEL", key + "renamed");
      changeKeyspace(cluster.node(0), "RING", "KEYSPACE", "DEL", key);
    }
  }

  @Test
  void cache_evictsFiltersWhole(TestCluster cluster) {
    TestNode node = cluster.node(0);
    setKeyspace(node, "bloom:cache:", "MAX-SIZE", "64kb");
    List<String> keys = IntStream.range(0, 200).mapToObj(i -> "bloom:cache:" + i).toList();
    try {
      keys.forEach(key -> node.ask("BF.INSERT", key, "CAPACITY", "9000", "ITEMS", "a", "b"));
      Await.until(
          "an eviction",
          60_000,
          () -> keys.stream().anyMatch(key -> node.ask("EXISTS", key).equals(":0")));
      for (String key : keys) {
        String found = node.ask("BF.MEXISTS", key, "a", "b");
        assertTrue(found.equals("*2 :1 :1") || found.equals("*2 :0 :0"), found);
      }
    } finally {
      changeKeyspace(node, "RING", "KEYSPACE", "DEL", "bloom:cache:");
    }
  }

  private static void setKeyspace(TestNode node, String prefix, String option, String value) {
    changeKeyspace(node, "RING", "KEYSPACE", "SET", prefix, option, value);
  }

  /** A change is refused while an earlier one is under way. */
  private static void changeKeyspace(TestNode node, String... words) {
    Await.until(String.join(" ", words), 60_000, () -> node.ask(words).equals("+OK"));
  }

  @Test
  void scripts_seeNumbersOrBooleans(TestCluster cluster) {
    TestNode node = cluster.node(2);
    String calls = "local new = redis.call('BF.ADD', 'bloom:lua', ARGV[1]) return tostring(new)";
    assertEquals("$1 1", node.ask("EVAL", calls, "1", "bloom:lua", "a"));
    assertEquals("$1 0", node.ask("EVAL", calls, "0", "a"));
    assertEquals("$4 true", node.ask("EVAL", "redis.setresp(3) " + calls, "0", "b"));
  }

  @Test
  void changes_areAnnounced_andInvalidateClientCaches(TestCluster cluster) throws IOException {
    try (RawClient listener = cluster.node(0).connect(TIMEOUT_MILLIS);
        RawClient reader = cluster.node(2).connect(TIMEOUT_MILLIS)) {
      TestNode writer = cluster.node(1);
      assertEquals("+OK", listener.ask("CONFIG", "SET", "notify-keyspace-events", "Kd"));
      listener.ask("SUBSCRIBE", "__keyspace@0__:bloom:event");
      writer.ask("BF.RESERVE", "bloom:event", "0.01", "9");
      assertTrue(RawClient.shown(listener.read()).endsWith(" bloom.reserve"));
      reader.ask("HELLO", "3");
      reader.ask("CLIENT", "TRACKING", "on");
      assertEquals("#f", reader.ask("BF.EXISTS", "bloom:event", "a"));

      writer.ask("BF.ADD", "bloom:event", "a");

      assertTrue(RawClient.shown(listener.read()).endsWith(" bloom.add"));
      assertTrue(RawClient.shown(reader.read()).matches(">2 .*invalidate .*bloom:event"));
    } finally {
      cluster.node(0).ask("CONFIG", "SET", "notify-keyspace-events", "");
    }
  }

  @Test
  void category_grantsTheCommands_onPermittedKeysOnly(TestCluster cluster) throws IOException {
    try (RawClient client = cluster.node(2).connect(TIMEOUT_MILLIS)) {
      client.ask(
          "ACL", "SETUSER", "bloom", "on", ">secret", "~bloom:acl", "%R~bloom:read", "+@bloom");
      assertEquals("+OK", client.ask("AUTH", "bloom", "secret"));
      assertEquals(":1", client.ask("BF.ADD", "bloom:acl", "a"));
      assertEquals(":0", client.ask("BF.EXISTS", "bloom:read", "a"));
      for (String denied : List.of("BF.ADD bloom:read a", "BF.CARD x", "DEL bloom:acl")) {
        assertTrue(client.ask(denied.split(" ", -1)).startsWith("-NOPERM"), denied);
      }
    } finally {
      cluster.node(2).ask("ACL", "DELUSER", "bloom");
    }
  }
}
