package io.cartwheel.conformance.failover;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisPubSub;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.RedisSentinelClient;
import redis.clients.jedis.UnifiedJedis;

/** Jedis, with its defaults or with the settings of {@code docs/reference/without-a-gateway.md}. */
final class JedisLibrary implements JavaApplication.Library {
  private final UnifiedJedis client;

  JedisLibrary(JavaApplication.Options options) {
    Set<HostAndPort> nodes = new LinkedHashSet<>();
    options.ports().forEach(port -> nodes.add(new HostAndPort(JavaApplication.HOST, port)));
    var config = config(options);
    if (options.isTuned()) {
      config
          .connectionTimeoutMillis(1000)
          .socketTimeoutMillis(3000)
          .blockingSocketTimeoutMillis(3000);
    }
    client =
        switch (options.mode()) {
          case "cluster" -> {
            var cluster = RedisClusterClient.builder().nodes(nodes);
            if (options.isTuned()) {
              cluster.maxAttempts(20).maxTotalRetriesDuration(Duration.ofSeconds(20));
            }
            yield cluster.clientConfig(config.build()).build();
          }
          case "sentinel" ->
              RedisSentinelClient.builder()
                  .masterName("mymaster")
                  .sentinels(nodes)
                  .sentinelClientConfig(config(options).build())
                  .clientConfig(config.build())
                  .build();
          default ->
              RedisClient.builder()
                  .hostAndPort(nodes.iterator().next())
                  .clientConfig(config.build())
                  .build();
        };
  }

  private static DefaultJedisClientConfig.Builder config(JavaApplication.Options options) {
    var config = DefaultJedisClientConfig.builder();
    return options.usesTls()
        ? config.sslOptions(redis.clients.jedis.SslOptions.builder().build())
        : config;
  }

  @Override
  public void set(String key, String value) {
    client.set(key, value);
  }

  @Override
  public void incr(String key) {
    client.incr(key);
  }

  @Override
  public @Nullable String pop(String key) {
    List<String> job = client.brpop(1, key);
    return job == null ? null : job.get(1);
  }

  @Override
  public void listen(String channel, Consumer<String> inbox) {
    client.subscribe(
        new JedisPubSub() {
          @Override
          public void onMessage(String from, String text) {
            inbox.accept(text);
          }
        },
        channel);
  }
}
