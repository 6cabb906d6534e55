package io.cartwheel.server.backup;

import io.cartwheel.server.client.OutdatedNodeException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import java.io.IOException;
import java.util.Map;

/** What backups and restores need of INFO ring. */
record RingInfo(String clusterName, String clusterId, int clusterVersion) {
  /** Fails for a cluster that is too old for either. */
  static RingInfo of(RedisConnection node) throws IOException {
    Map<String, String> fields =
        Replies.infoFields(Replies.text(node.call("INFO", "server", "ring")));
    OutdatedNodeException.checkClusterVersion(fields);
    return new RingInfo(
        fields.getOrDefault("cluster_name", ""),
        fields.getOrDefault("cluster_id", ""),
        Integer.parseInt(fields.getOrDefault("cluster_version", "1")));
  }
}
