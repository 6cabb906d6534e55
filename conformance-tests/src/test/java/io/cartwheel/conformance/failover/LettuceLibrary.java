package io.cartwheel.conformance.failover;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.KeyValue;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SocketOptions;
import io.lettuce.core.SocketOptions.KeepAliveOptions;
import io.lettuce.core.SocketOptions.TcpUserTimeoutOptions;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.sync.RedisClusterCommands;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.Delay;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lettuce, with its defaults or with the settings of {@code docs/reference/without-a-gateway.md}.
 */
final class LettuceLibrary implements JavaApplication.Library {
  private static final ClientResources DEFAULT = ClientResources.create();
  private static final ClientResources TUNED =
      ClientResources.builder().reconnectDelay(Delay.constant(ofMillis(100))).build();
  private static final SocketOptions SOCKET =
      SocketOptions.builder()
          .connectTimeout(ofSeconds(1))
          .keepAlive(
              KeepAliveOptions.builder().enable().idle(ofSeconds(1)).interval(ofSeconds(1)).build())
          .tcpUserTimeout(
              TcpUserTimeoutOptions.builder().enable().tcpUserTimeout(ofSeconds(3)).build())
          .build();

  /** The roles share a client, as in an application, and so its refreshes of the topology. */
  private static final Map<JavaApplication.Options, RedisClusterClient> CLUSTERS = new HashMap<>();

  private final RedisClusterCommands<String, String> commands;
  private final @Nullable StatefulRedisPubSubConnection<String, String> subscriber;

  LettuceLibrary(JavaApplication.Options options, boolean subscribes) {
    List<RedisURI> nodes =
        options.ports().stream()
            .map(port -> uri(RedisURI.Builder.redis(JavaApplication.HOST, port), options))
            .toList();
    ClientResources resources = options.isTuned() ? TUNED : DEFAULT;
    if (options.mode().equals("cluster")) {
      RedisClusterClient client =
          CLUSTERS.computeIfAbsent(options, _ -> RedisClusterClient.create(resources, nodes));
      if (options.isTuned()) {
        var refresh =
            ClusterTopologyRefreshOptions.builder().enablePeriodicRefresh(ofSeconds(5)).build();
        client.setOptions(
            ClusterClientOptions.builder()
                .socketOptions(SOCKET)
                .topologyRefreshOptions(refresh)
                .build());
      }
      subscriber = subscribes ? client.connectPubSub() : null;
      commands = subscriber != null ? subscriber.sync() : client.connect().sync();
    } else {
      RedisURI.Builder sentinels = RedisURI.builder().withSentinelMasterId("mymaster");
      nodes.forEach(sentinels::withSentinel);
      RedisClient client =
          RedisClient.create(
              resources,
              options.mode().equals("sentinel") ? uri(sentinels, options) : nodes.get(0));
      if (options.isTuned()) {
        client.setOptions(ClientOptions.builder().socketOptions(SOCKET).build());
      }
      subscriber = subscribes ? client.connectPubSub() : null;
      commands = subscriber != null ? subscriber.sync() : client.connect().sync();
    }
  }

  private static RedisURI uri(RedisURI.Builder builder, JavaApplication.Options options) {
    builder.withSsl(options.usesTls());
    return (options.isTuned() ? builder.withTimeout(ofSeconds(3)) : builder).build();
  }

  @Override
  public void set(String key, String value) {
    commands.set(key, value);
  }

  @Override
  public void incr(String key) {
    commands.incr(key);
  }

  @Override
  public @Nullable String pop(String key) {
    KeyValue<String, String> job = commands.brpop(1, key);
    return job == null ? null : job.getValueOrElse(null);
  }

  @Override
  public void listen(String channel, Consumer<String> inbox) {
    Objects.requireNonNull(subscriber).sync().subscribe(channel);
    subscriber.addListener(
        new RedisPubSubAdapter<>() {
          @Override
          public void message(String from, String text) {
            inbox.accept(text);
          }
        });
    // Lettuce renews the subscription itself.
    new CompletableFuture<Void>().join();
  }
}
