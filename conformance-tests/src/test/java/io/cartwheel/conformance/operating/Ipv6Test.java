package io.cartwheel.conformance.operating;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cartwheel.conformance.kit.RedisCli;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.lettuce.core.cluster.api.sync.RedisAdvancedClusterCommands;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.NetworkInterface;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import redis.clients.jedis.HostAndPort;

/** Three nodes that reach each other at ::1, and listen for clients there and at 127.0.0.1. */
@Tag("long")
@Tag("compatibility")
@Timeout(60)
class Ipv6Test {
  private static final int KEYS = 50;

  private static TestCluster cluster;

  @BeforeAll
  static void start() throws IOException {
    assumeTrue(hasIpv6(), "IPv6 is not tested: this machine has no ::1");
    cluster = TestCluster.prepare(3);
    List<String> seeds =
        cluster.nodes().stream().map(node -> "[::1]:" + (node.port() + 10_000)).toList();
    for (TestNode node : cluster.nodes()) {
      node.with(
          "cartwheel.resp.bind=::1 127.0.0.1",
          "cartwheel.peer.bind=::1",
          "cartwheel.cluster.seeds=" + String.join(",", seeds));
    }
    cluster.nodes().forEach(TestNode::start);
    cluster.nodes().forEach(TestNode::awaitServing);
  }

  private static boolean hasIpv6() throws IOException {
    return NetworkInterface.networkInterfaces()
        .flatMap(NetworkInterface::inetAddresses)
        .anyMatch(address -> address instanceof Inet6Address && address.isLoopbackAddress());
  }

  @AfterAll
  static void end() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void clientsOfBothProtocols_areServedWithoutAPassword() {
    assertEquals("OK", RedisCli.run(cluster.node(0).port(), "-h", "::1", "SET", "six", "6"));
    assertEquals("6", RedisCli.run(cluster.node(1).port(), "-h", "127.0.0.1", "GET", "six"));
    assertEquals("1", RedisCli.run(cluster.node(2).port(), "-h", "::1", "DEL", "six"));
  }

  @Test
  void topology_hasAddressesAsRedisPrintsThem_andClusterClientsFollowIt() {
    TestNode first = cluster.node(0);
    String nodes = RedisCli.run(first.port(), "CLUSTER", "NODES");
    String address = " ::1:" + first.clusterPort() + "@" + (first.port() + 10_000) + " ";
    assertTrue(nodes.contains(address), nodes);
    String slots = RedisCli.run(first.port(), "CLUSTER", "SLOTS");
    assertTrue(slots.lines().anyMatch("::1"::equals), slots);
    try (redis.clients.jedis.RedisClusterClient jedis =
        redis.clients.jedis.RedisClusterClient.create(new HostAndPort("::1", first.port()))) {
      for (int i = 0; i < KEYS; i++) {
        assertEquals("OK", jedis.set("key" + i, "v"));
      }
      assertEquals(KEYS, jedis.dbSize());
    }
    RedisClusterClient lettuce = RedisClusterClient.create(RedisURI.create("::1", first.port()));
    try (StatefulRedisClusterConnection<String, String> connection = lettuce.connect()) {
      RedisAdvancedClusterCommands<String, String> redis = connection.sync();
      for (int i = 0; i < KEYS; i++) {
        assertEquals("v", redis.get("key" + i));
      }
      assertEquals("OK", redis.flushall());
    } finally {
      lettuce.shutdown(0, 1, TimeUnit.SECONDS);
    }
  }
}
