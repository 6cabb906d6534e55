package io.cartwheel.conformance.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.RedisCli;
import io.cartwheel.conformance.kit.TestCluster;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScanIterator;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.lettuce.core.cluster.api.sync.RedisAdvancedClusterCommands;
import io.lettuce.core.cluster.models.partitions.RedisClusterNode.NodeFlag;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.ScanIteration;

/**
 * Clients of Redis Cluster that ask every node for all its keys, and add up: each key comes once,
 * with all nodes there and with one killed, whichever port they were given.
 */
@Timeout(60)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
@Tag("faults")
class EachKeyOnceTest {
  private static final int KEYS = 300;
  private static final Set<String> ALL = new TreeSet<>();

  private static TestCluster cluster;

  @BeforeAll
  static void start() throws IOException {
    cluster = TestCluster.start(3, "cartwheel.request-timeout=5s");
    for (int i = 0; i < KEYS; i++) {
      ALL.add("once:" + i);
    }
    fill();
  }

  @AfterAll
  static void end() {
    cluster.close();
  }

  private static void fill() throws IOException {
    try (RawClient client = new RawClient(cluster.node(0).port())) {
      for (String key : ALL) {
        assertEquals("+OK", client.ask("SET", key, "v"));
      }
    }
  }

  /** What the clients have in common. */
  private interface AllKeys {
    long dbsize();

    Set<String> keys();

    /** As they come, perhaps twice. */
    List<String> scan();

    void flush();
  }

  @Test
  @Order(1)
  void withAllNodes_clientsSeeEachKeyOnce() {
    for (int port : List.of(cluster.node(0).port(), cluster.node(1).clusterPort())) {
      withLettuce(port, EachKeyOnceTest::expectEachOnce);
      withJedis(port, EachKeyOnceTest::expectEachOnce);
    }
  }

  @Test
  @Order(2)
  void redisCli_countsEachKeyOnce_andFindsTheClusterWell() {
    String address = "127.0.0.1:" + cluster.node(0).clusterPort();
    String info = RedisCli.run(0, "--cluster", "info", address);
    assertTrue(info.contains("[OK] " + KEYS + " keys in 3 masters."), info);
    String check = RedisCli.run(0, "--cluster", "check", address);
    assertTrue(check.contains("[OK] All nodes agree about slots configuration."), check);
    assertTrue(check.contains("[OK] All 16384 slots covered."), check);
  }

  @Test
  @Order(3)
  void withOneNodeKilled_clientsSeeEachKeyOnce_andFlushThemAll() throws IOException {
    cluster.node(2).kill();
    Await.until(
        "the others know",
        20_000,
        () ->
            RedisCli.run(cluster.node(0).port(), "CLUSTER", "NODES").contains("master,fail")
                && RedisCli.run(cluster.node(1).port(), "CLUSTER", "NODES")
                    .contains("master,fail"));
    String address = "127.0.0.1:" + cluster.node(1).clusterPort();
    String info = RedisCli.run(0, "--cluster", "info", address);
    assertTrue(info.contains("[OK] " + KEYS + " keys in 2 masters."), info);
    withLettuce(cluster.node(0).port(), EachKeyOnceTest::expectEachOnceAndFlush);
    fill();
    withJedis(cluster.node(0).port(), EachKeyOnceTest::expectEachOnceAndFlush);
  }

  private static void expectEachOnce(AllKeys client) {
    // The counts of the owners other than the first follow within milliseconds of the writes.
    Await.quietly("each key counts once", 10_000, () -> client.dbsize() == KEYS);
    assertEquals(ALL, client.keys());
    List<String> scanned = client.scan();
    assertEquals(KEYS, scanned.size());
    assertEquals(ALL, new TreeSet<>(scanned));
  }

  private static void expectEachOnceAndFlush(AllKeys client) {
    expectEachOnce(client);
    client.flush();
    assertEquals(0, client.dbsize());
    assertEquals("", RedisCli.run(cluster.node(1).port(), "KEYS", "*"));
  }

  private static void withLettuce(int port, Consumer<AllKeys> test) {
    RedisClusterClient client = RedisClusterClient.create(RedisURI.create("127.0.0.1", port));
    // As its manual has it, for Redis Cluster too: else it asks masters that have failed.
    client.setOptions(
        ClusterClientOptions.builder().nodeFilter(node -> !node.is(NodeFlag.FAIL)).build());
    try (StatefulRedisClusterConnection<String, String> connection = client.connect()) {
      RedisAdvancedClusterCommands<String, String> redis = connection.sync();
      test.accept(
          new AllKeys() {
            @Override
            public long dbsize() {
              return redis.dbsize();
            }

            @Override
            public Set<String> keys() {
              return new TreeSet<>(redis.keys("*"));
            }

            @Override
            public List<String> scan() {
              return ScanIterator.scan(redis).stream().toList();
            }

            @Override
            public void flush() {
              assertEquals("OK", redis.flushall());
            }
          });
    } finally {
      client.shutdown(0, 1, TimeUnit.SECONDS);
    }
  }

  private static void withJedis(int port, Consumer<AllKeys> test) {
    try (redis.clients.jedis.RedisClusterClient client =
        redis.clients.jedis.RedisClusterClient.create(new HostAndPort("127.0.0.1", port))) {
      test.accept(
          new AllKeys() {
            @Override
            public long dbsize() {
              return client.dbSize();
            }

            @Override
            public Set<String> keys() {
              return new TreeSet<>(client.keys("*"));
            }

            @Override
            public List<String> scan() {
              List<String> found = new ArrayList<>();
              ScanIteration iteration = client.scanIteration(20, "*");
              while (!iteration.isIterationCompleted()) {
                found.addAll(iteration.nextBatchList());
              }
              return found;
            }

            @Override
            public void flush() {
              assertEquals("OK", client.flushAll());
            }
          });
    }
  }
}
