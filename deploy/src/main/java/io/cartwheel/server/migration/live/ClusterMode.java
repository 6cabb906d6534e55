package io.cartwheel.server.migration.live;

import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.ServerInfo;
import io.cartwheel.server.client.ServerUrl;
import java.io.IOException;

/** Warns users who move an application from a single Redis to nodes that appear as a cluster. */
public final class ClusterMode {
  /** Follows words that say that the source is a single Redis. */
  public static final String ADVICE =
      "the nodes present themselves as a Redis Cluster; an application that detects a cluster may"
          + " use other key names or only database 0, and then needs a gateway, or"
          + " resp.mode = standalone";

  private ClusterMode() {}

  /** Whether an application could reach this cluster only at nodes that appear as a cluster. */
  public static boolean needsAdvice(ServerUrl node) throws IOException {
    try (RedisConnection connection = RedisConnection.open(node)) {
      ServerInfo info = new ServerInfo(connection);
      return isShownBy(info) && !info.field("ring_gateways").matches("[1-9]\\d*");
    }
  }

  /** Whether clients take the server for a node of a Redis Cluster. */
  public static boolean isShownBy(ServerUrl server) throws IOException {
    try (RedisConnection connection = RedisConnection.open(server)) {
      return isShownBy(new ServerInfo(connection));
    }
  }

  private static boolean isShownBy(ServerInfo info) {
    return info.isCartwheel() ? info.field("redis_mode").equals("cluster") : info.isRedisCluster();
  }
}
