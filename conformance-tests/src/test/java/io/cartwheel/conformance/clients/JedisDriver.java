package io.cartwheel.conformance.clients;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import redis.clients.jedis.AbstractPipeline;
import redis.clients.jedis.AbstractTransaction;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisPubSub;
import redis.clients.jedis.JedisShardedPubSub;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.Response;
import redis.clients.jedis.Transaction;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.builders.AbstractClientBuilder;
import redis.clients.jedis.csc.CacheConfig;
import redis.clients.jedis.params.GetExParams;
import redis.clients.jedis.params.SetParams;
import redis.clients.jedis.util.JedisClusterCRC16;

/** Jedis. In a cluster, a transaction uses one of its connections to the key's node. */
final class JedisDriver implements Driver {
  private final Target target;
  private final UnifiedJedis redis;
  private UnifiedJedis caching;

  JedisDriver(Target target) {
    this.target = target;
    this.redis = builder().build();
  }

  private AbstractClientBuilder<?, ? extends UnifiedJedis> builder() {
    HostAndPort address = new HostAndPort(target.host(), target.port());
    var config =
        DefaultJedisClientConfig.builder()
            .protocol(RedisProtocol.valueOf("RESP" + target.protocol()))
            .clientName(target.name())
            .timeoutMillis(Target.TIMEOUT_MILLIS)
            .build();
    return target.cluster()
        ? RedisClusterClient.builder().nodes(Set.of(address)).clientConfig(config)
        : RedisClient.builder().hostAndPort(address).clientConfig(config);
  }

  @Override
  public void put(String key, String value, Duration life) {
    redis.set(key, value, new SetParams().px(life.toMillis()));
  }

  @Override
  public List<String> getAll(List<String> keys) {
    try (AbstractPipeline pipeline = redis.pipelined()) {
      List<Response<String>> replies = keys.stream().map(pipeline::get).toList();
      pipeline.sync();
      return replies.stream().map(Response::get).toList();
    }
  }

  @Override
  public String getAndRenew(String key, Duration life) {
    return redis.getEx(key, new GetExParams().px(life.toMillis()));
  }

  @Override
  public boolean delete(String key) {
    return redis.del(key) == 1;
  }

  @Override
  public List<String> scan(String pattern) {
    return List.copyOf(redis.scanIteration(PAGE_KEYS, pattern).collect(new ArrayList<>()));
  }

  @Override
  public boolean lock(String key, String token, Duration lease) {
    return "OK".equals(redis.set(key, token, new SetParams().nx().px(lease.toMillis())));
  }

  @Override
  public long count(String key, Duration window) {
    try (AbstractTransaction transaction = multi(key)) {
      Response<Long> count = transaction.incr(key);
      transaction.expire(key, window.toSeconds());
      transaction.exec();
      return count.get();
    }
  }

  private AbstractTransaction multi(String key) {
    return redis instanceof RedisClusterClient cluster
        ? new Transaction(
            cluster.getConnectionFromSlot(JedisClusterCRC16.getSlot(key)),
            /* doMulti= */ true,
            /* closeConnection= */ true)
        : redis.multi();
  }

  @Override
  public Runnable subscribe(Topic topic, String name, Consumer<String> inbox) {
    var listener =
        new JedisPubSub() {
          @Override
          public void onMessage(String channel, String message) {
            inbox.accept(message);
          }

          @Override
          public void onPMessage(String pattern, String channel, String message) {
            inbox.accept(message);
          }
        };
    var sharded =
        new JedisShardedPubSub() {
          @Override
          public void onSMessage(String channel, String message) {
            inbox.accept(message);
          }
        };
    return switch (topic) {
      case CHANNEL -> listen(() -> redis.subscribe(listener, name), listener::unsubscribe);
      case PATTERN -> listen(() -> redis.psubscribe(listener, name), listener::punsubscribe);
      case SHARD ->
          listen(
              () -> ((RedisClusterClient) redis).ssubscribe(sharded, name), sharded::sunsubscribe);
    };
  }

  /** Jedis keeps the thread that subscribes until it is unsubscribed. */
  private static Runnable listen(Runnable subscribe, Runnable unsubscribe) {
    var listening = CompletableFuture.runAsync(subscribe, task -> new Thread(task).start());
    return () -> {
      unsubscribe.run();
      listening.orTimeout(Target.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS).join();
    };
  }

  @Override
  public void publish(Topic topic, String channel, String message) {
    if (topic == Topic.SHARD) {
      ((RedisClusterClient) redis).spublish(channel, message);
    } else {
      redis.publish(channel, message);
    }
  }

  @Override
  public String getCached(String key) {
    if (caching == null) {
      caching = builder().cacheConfig(CacheConfig.builder().maxSize(100).build()).build();
    }
    return caching.get(key);
  }

  @Override
  public Structures structures() {
    return new JedisStructures(redis);
  }

  @Override
  public void close() {
    redis.close();
    if (caching != null) {
      caching.close();
    }
  }
}
