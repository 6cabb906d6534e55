package io.cartwheel.conformance.bench.failover;

import java.util.LinkedHashSet;
import java.util.Set;
import redis.clients.jedis.AbstractPipeline;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisSentinelClient;
import redis.clients.jedis.Response;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.exceptions.JedisException;

/** Jedis with its default settings, on one of the machines. */
record Client(UnifiedJedis jedis, boolean waitsForReplica) implements AutoCloseable {
  private static final long WAIT_MILLIS = 500;
  private static final String VALUE = "x".repeat(100);

  static Client throughSentinels(Network network, int machine, boolean waitsForReplica) {
    String host = Network.address(machine).getHostAddress();
    JedisClientConfig config =
        DefaultJedisClientConfig.builder()
            .hostAndPortMapper(named -> new HostAndPort(host, named.getPort()))
            .build();
    Set<HostAndPort> sentinels = new LinkedHashSet<>();
    for (int other = 0; other < ReplicaGroup.MACHINES; other++) {
      sentinels.add(new HostAndPort(host, network.publicSentinelPort(other)));
    }
    return new Client(
        RedisSentinelClient.builder()
            .masterName(ReplicaGroup.MASTER_NAME)
            .sentinels(sentinels)
            .sentinelClientConfig(config)
            .clientConfig(config)
            .build(),
        waitsForReplica);
  }

  static Client atGateway(int port) {
    return new Client(RedisClient.builder().hostAndPort("127.0.0.1", port).build(), false);
  }

  /** Returns whether the write was acknowledged. */
  boolean trySet(String key) {
    try {
      return waitsForReplica ? setAndWait(key) : jedis.set(key, VALUE).equals("OK");
    } catch (JedisException failed) {
      return false;
    }
  }

  /**
   * WAIT concerns its own connection, and only a pipeline keeps one of the pool's for two commands.
   */
  private boolean setAndWait(String key) {
    try (AbstractPipeline pipeline = jedis.pipelined()) {
      Response<String> reply = pipeline.set(key, VALUE);
      Response<Long> replicas = pipeline.waitReplicas(key, 1, WAIT_MILLIS);
      pipeline.sync();
      return reply.get().equals("OK") && replicas.get() > 0;
    }
  }

  @Override
  public void close() {
    jedis.close();
  }
}
