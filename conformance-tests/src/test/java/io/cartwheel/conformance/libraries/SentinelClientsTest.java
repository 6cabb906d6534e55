package io.cartwheel.conformance.libraries;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.sync.RedisCommands;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisSentinelClient;

/** Real clients that know only the Sentinel ports, while the node that those name is killed. */
@Tag("long")
@Tag("compatibility")
@Timeout(600)
class SentinelClientsTest {
  private static final String PASSWORD = "of-the-data";
  private static final String SENTINEL_PASSWORD = "of-the-sentinels";
  private static final long DEADLINE_MILLIS = 60_000;

  private final Deque<AutoCloseable> open = new ArrayDeque<>();
  private TestCluster cluster;

  /** A client library. */
  private interface Writer {
    /** Sets the key to "v"; returns "OK" if that has worked. */
    String set(String key) throws IOException;
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable one : open) {
      one.close();
    }
  }

  @Test
  void clients_followTheMasterThroughKills_andItStaysWhenANodeReturns() throws Exception {
    cluster =
        TestCluster.startWithSentinels(
            3,
            "cartwheel.resp.mode=standalone",
            "cartwheel.requirepass=" + PASSWORD,
            "cartwheel.sentinel.password=" + SENTINEL_PASSWORD);
    open.push(cluster);
    TestNode master = awaitAgreedMaster();
    Map<String, Writer> clients = new TreeMap<>();
    clients.put("Lettuce", lettuce());
    clients.put("Jedis", jedis());
    clients.put("Redisson", redisson());
    clients.put("ioredis", process("node", "src/test/node/sentinel.js"));
    clients.put("redis-py", process("/usr/bin/python3", "src/test/python/redis_py_sentinel.py"));
    writeWithEach(clients, "start", master);

    for (int round = 0; round < 2; round++) {
      TestNode killed = master;
      killed.kill();
      master = awaitAgreedMaster();
      writeWithEach(clients, "round" + round, master);
      killed.start().awaitServing();
      assertEquals(master, awaitAgreedMaster());
    }
  }

  private static void writeWithEach(Map<String, Writer> clients, String prefix, TestNode reader)
      throws IOException {
    try (RawClient check = new RawClient(reader.port())) {
      check.call("AUTH", PASSWORD);
      for (Map.Entry<String, Writer> client : clients.entrySet()) {
        String key = prefix + ":" + client.getKey();
        Await.until(key, DEADLINE_MILLIS, () -> client.getValue().set(key).equals("OK"));
        assertEquals(":1", check.ask("EXISTS", key));
      }
    }
  }

  /** Waits until the Sentinels of all running nodes name the same running node. */
  private TestNode awaitAgreedMaster() {
    List<TestNode> running =
        cluster.nodes().stream().filter(node -> node.process().isAlive()).toList();
    List<TestNode> named = new ArrayList<>();
    Await.until(
        "the Sentinels agree",
        DEADLINE_MILLIS,
        () -> {
          Set<String> replies = new HashSet<>();
          for (TestNode node : running) {
            try (RawClient sentinel = new RawClient(node.sentinelPort())) {
              assertTrue(sentinel.ask("SENTINEL", "MASTERS").startsWith("-NOAUTH"));
              sentinel.call("AUTH", SENTINEL_PASSWORD);
              replies.add(sentinel.ask("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster"));
            }
          }
          running.stream()
              .filter(node -> replies.equals(Set.of("*2 $9 127.0.0.1 $5 " + node.port())))
              .forEach(named::add);
          return !named.isEmpty();
        });
    return named.get(0);
  }

  private List<Integer> ports() {
    return cluster.nodes().stream().map(TestNode::sentinelPort).toList();
  }

  private Writer lettuce() {
    RedisURI.Builder uri =
        RedisURI.builder()
            .withSentinelMasterId("mymaster")
            .withPassword(PASSWORD.toCharArray())
            .withTimeout(Duration.ofMillis(DEADLINE_MILLIS));
    ports().forEach(port -> uri.withSentinel("127.0.0.1", port, SENTINEL_PASSWORD));
    RedisClient client = RedisClient.create(uri.build());
    open.push(client);
    RedisCommands<String, String> commands = client.connect().sync();
    return key -> commands.set(key, "v");
  }

  /** After its start, Jedis learns of a new master only from +switch-master. */
  private Writer jedis() {
    RedisSentinelClient client =
        RedisSentinelClient.builder()
            .masterName("mymaster")
            .sentinels(
                ports().stream().map(port -> new HostAndPort("127.0.0.1", port)).collect(toSet()))
            .sentinelClientConfig(
                DefaultJedisClientConfig.builder().password(SENTINEL_PASSWORD).build())
            .clientConfig(DefaultJedisClientConfig.builder().password(PASSWORD).build())
            .build();
    open.push(client);
    return key -> client.set(key, "v");
  }

  /** Redisson also connects to the replicas and to the Sentinels that it is told of. */
  private Writer redisson() {
    Config config = new Config().setCodec(StringCodec.INSTANCE).setPassword(PASSWORD);
    config
        .useSentinelServers()
        .setMasterName("mymaster")
        .setSentinelPassword(SENTINEL_PASSWORD)
        .setMasterConnectionMinimumIdleSize(1)
        .setSlaveConnectionMinimumIdleSize(1)
        .addSentinelAddress("redis://127.0.0.1:" + ports().get(0));
    RedissonClient client = Redisson.create(config);
    open.push(client::shutdown);
    return key -> {
      client.getBucket(key).set("v");
      return "OK";
    };
  }

  private Writer process(String interpreter, String script) throws IOException {
    List<String> command =
        new ArrayList<>(List.of(interpreter, script, PASSWORD, SENTINEL_PASSWORD));
    ports().forEach(port -> command.add(port.toString()));
    Process process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    open.push(process::destroyForcibly);
    return key -> {
      process.outputWriter().append(key).append('\n').flush();
      return process.inputReader().readLine();
    };
  }
}
