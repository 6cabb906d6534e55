package io.cartwheel.server.backup;

import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/** What backups and restores need of INFO ring. */
record RingInfo(String clusterName, String clusterId, int clusterVersion) {
  static RingInfo of(RedisConnection node) throws IOException {
    Map<String, String> fields = new HashMap<>();
    for (String line : Replies.text(node.call("INFO", "ring")).lines().toList()) {
      String[] pair = line.split(":", 2);
      if (pair.length == 2) {
        fields.put(pair[0], pair[1]);
      }
    }
    return new RingInfo(
        fields.getOrDefault("cluster_name", ""),
        fields.getOrDefault("cluster_id", ""),
        Integer.parseInt(fields.getOrDefault("cluster_version", "1")));
  }
}
