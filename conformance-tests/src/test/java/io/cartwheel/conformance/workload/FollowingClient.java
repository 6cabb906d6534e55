package io.cartwheel.conformance.workload;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RedisCli;
import io.cartwheel.conformance.kit.TestNode;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import redis.clients.jedis.HostAndPort;

/**
 * A client of Redis Cluster that writes and reads while nodes come and go: it asks who is there.
 */
public final class FollowingClient implements AutoCloseable {
  private static final int KEYS = 200;
  private static final Duration REFRESH = Duration.ofMillis(300);

  /** What clients have in common. */
  private interface Commands {
    void set(String key, String value);

    String get(String key);

    /** To how many nodes it sends commands. */
    long nodes();

    void close();
  }

  private final String name;
  private final Commands commands;
  private final Thread thread;
  private final List<String> complaints = new CopyOnWriteArrayList<>();
  private volatile boolean isEnded;

  private FollowingClient(String name, Commands commands) {
    this.name = name;
    this.commands = commands;
    this.thread = new Thread(this::run, name);
    thread.start();
  }

  public static FollowingClient lettuce(TestNode first) {
    RedisClusterClient client =
        RedisClusterClient.create(RedisURI.create("127.0.0.1", first.port()));
    client.setOptions(
        ClusterClientOptions.builder()
            .topologyRefreshOptions(
                ClusterTopologyRefreshOptions.builder().enablePeriodicRefresh(REFRESH).build())
            .build());
    StatefulRedisClusterConnection<String, String> connection = client.connect();
    return new FollowingClient(
        "lettuce",
        new Commands() {
          @Override
          public void set(String key, String value) {
            connection.sync().set(key, value);
          }

          @Override
          public String get(String key) {
            return connection.sync().get(key);
          }

          @Override
          public long nodes() {
            return client.getPartitions().stream().filter(n -> !n.getSlots().isEmpty()).count();
          }

          @Override
          public void close() {
            connection.close();
            client.shutdown(0, 1, TimeUnit.SECONDS);
          }
        });
  }

  public static FollowingClient jedis(TestNode first) {
    redis.clients.jedis.RedisClusterClient client =
        redis.clients.jedis.RedisClusterClient.builder()
            .nodes(Set.of(new HostAndPort("127.0.0.1", first.port())))
            .topologyRefreshPeriod(REFRESH)
            .build();
    return new FollowingClient(
        "jedis",
        new Commands() {
          @Override
          public void set(String key, String value) {
            client.set(key, value);
          }

          @Override
          public String get(String key) {
            return client.get(key);
          }

          @Override
          public long nodes() {
            return client.getClusterNodes().size();
          }

          @Override
          public void close() {
            client.close();
          }
        });
  }

  /** A new {@code redis-cli -c} for each command. */
  public static FollowingClient redisCli(TestNode first) {
    return new FollowingClient(
        "redis-cli",
        new Commands() {
          @Override
          public void set(String key, String value) {
            String reply = RedisCli.run(first.port(), "-c", "SET", key, value);
            if (!reply.equals("OK")) {
              throw new IllegalStateException(reply);
            }
          }

          @Override
          public String get(String key) {
            return RedisCli.run(first.port(), "-c", "GET", key);
          }

          @Override
          public long nodes() {
            return RedisCli.run(first.port(), "-c", "CLUSTER", "NODES")
                .lines()
                .filter(line -> line.matches(".* connected .+"))
                .count();
          }

          @Override
          public void close() {
            // Each has ended with its command.
          }
        });
  }

  private void run() {
    for (int i = 0; !isEnded; i++) {
      String key = name + ":" + i % KEYS;
      try {
        commands.set(key, "v" + i);
        String read = commands.get(key);
        if (!read.equals("v" + i)) {
          complaints.add(key + " is " + read + ", not v" + i);
        }
      } catch (RuntimeException e) {
        complaints.add(key + ": " + e);
      }
    }
  }

  /** Returns once it sends its commands to so many nodes. */
  public void awaitNodes(int count) {
    Await.until(name + " knows " + count + " nodes", 30_000, () -> commands.nodes() == count);
  }

  public List<String> complaints() {
    return complaints;
  }

  @Override
  public void close() {
    isEnded = true;
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    commands.close();
  }
}
