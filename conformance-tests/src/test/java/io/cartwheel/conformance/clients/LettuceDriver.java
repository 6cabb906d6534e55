package io.cartwheel.conformance.clients;

import io.lettuce.core.AbstractRedisClient;
import io.lettuce.core.GetExArgs;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScanArgs;
import io.lettuce.core.ScanIterator;
import io.lettuce.core.SetArgs;
import io.lettuce.core.TrackingArgs;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.SlotHash;
import io.lettuce.core.cluster.api.sync.RedisClusterCommands;
import io.lettuce.core.protocol.ProtocolVersion;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import io.lettuce.core.support.caching.CacheAccessor;
import io.lettuce.core.support.caching.CacheFrontend;
import io.lettuce.core.support.caching.ClientSideCaching;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/** Lettuce. In a cluster, transactions and the cache use its connection to the key's node. */
@SuppressWarnings("deprecation") // Applications still use ClientSideCaching.
final class LettuceDriver implements Driver {
  private final AbstractRedisClient client;
  private final RedisClusterCommands<String, String> redis;
  private final StatefulRedisPubSubConnection<String, String> subscriber;
  private final Function<String, StatefulRedisConnection<String, String>> connectionOfKey;
  private final Map<StatefulRedisConnection<String, String>, CacheFrontend<String, String>> caches =
      new HashMap<>();

  LettuceDriver(Target target) {
    RedisURI uri =
        RedisURI.Builder.redis(target.host(), target.port()).withClientName(target.name()).build();
    if (target.cluster()) {
      RedisClusterClient cluster = RedisClusterClient.create(uri);
      cluster.setOptions(options(target));
      var connection = cluster.connect();
      client = cluster;
      redis = connection.sync();
      subscriber = cluster.connectPubSub();
      connectionOfKey =
          key ->
              connection.getConnection(
                  cluster.getPartitions().getMasterBySlot(SlotHash.getSlot(key)).getNodeId());
    } else {
      RedisClient plain = RedisClient.create(uri);
      plain.setOptions(options(target));
      var connection = plain.connect();
      client = plain;
      redis = connection.sync();
      subscriber = plain.connectPubSub();
      connectionOfKey = key -> connection;
    }
  }

  static ClusterClientOptions options(Target target) {
    return ClusterClientOptions.builder()
        .protocolVersion(ProtocolVersion.valueOf("RESP" + target.protocol()))
        .build();
  }

  @Override
  public void put(String key, String value, Duration life) {
    redis.set(key, value, SetArgs.Builder.px(life));
  }

  @Override
  public List<String> getAll(List<String> keys) {
    return redis.mget(keys.toArray(String[]::new)).stream()
        .map(found -> found.getValueOrElse(null))
        .toList();
  }

  @Override
  public String getAndRenew(String key, Duration life) {
    return redis.getex(key, GetExArgs.Builder.px(life));
  }

  @Override
  public boolean delete(String key) {
    return redis.del(key) == 1;
  }

  @Override
  public List<String> scan(String pattern) {
    return ScanIterator.scan(redis, ScanArgs.Builder.matches(pattern).limit(PAGE_KEYS)).stream()
        .toList();
  }

  @Override
  public boolean lock(String key, String token, Duration lease) {
    return "OK".equals(redis.set(key, token, SetArgs.Builder.nx().px(lease)));
  }

  @Override
  public long count(String key, Duration window) {
    RedisCommands<String, String> node = connectionOfKey.apply(key).sync();
    node.multi();
    node.incr(key);
    node.expire(key, window);
    return node.exec().<Long>get(0);
  }

  @Override
  public Runnable subscribe(Topic topic, String name, Consumer<String> inbox) {
    var listener =
        new RedisPubSubAdapter<String, String>() {
          @Override
          public void message(String channel, String message) {
            inbox.accept(message);
          }

          @Override
          public void message(String pattern, String channel, String message) {
            inbox.accept(message);
          }

          @Override
          public void smessage(String channel, String message) {
            inbox.accept(message);
          }
        };
    subscriber.addListener(listener);
    switch (topic) {
      case CHANNEL -> subscriber.sync().subscribe(name);
      case PATTERN -> subscriber.sync().psubscribe(name);
      case SHARD -> subscriber.sync().ssubscribe(name);
    }
    return () -> {
      switch (topic) {
        case CHANNEL -> subscriber.sync().unsubscribe(name);
        case PATTERN -> subscriber.sync().punsubscribe(name);
        case SHARD -> subscriber.sync().sunsubscribe(name);
      }
      subscriber.removeListener(listener);
    };
  }

  @Override
  public void publish(Topic topic, String channel, String message) {
    if (topic == Topic.SHARD) {
      redis.spublish(channel, message);
    } else {
      redis.publish(channel, message);
    }
  }

  @Override
  public String getCached(String key) {
    return caches.computeIfAbsent(connectionOfKey.apply(key), LettuceDriver::cacheOn).get(key);
  }

  private static CacheFrontend<String, String> cacheOn(
      StatefulRedisConnection<String, String> connection) {
    return ClientSideCaching.enable(
        CacheAccessor.forMap(new ConcurrentHashMap<>()),
        connection,
        TrackingArgs.Builder.enabled());
  }

  @Override
  public Structures structures() {
    return new LettuceStructures(redis);
  }

  @Override
  public void close() {
    client.shutdown(Duration.ZERO, Duration.ofMillis(Target.TIMEOUT_MILLIS));
  }
}
