package io.cartwheel.resp.command.server;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.eviction.EvictionMetrics;
import io.cartwheel.cluster.reap.ReapMetrics;
import io.cartwheel.resp.acl.AccessControl;
import io.cartwheel.resp.acl.Denial;
import io.cartwheel.resp.command.Services;
import io.cartwheel.resp.metrics.FrontMetrics;
import io.cartwheel.resp.push.Channels;
import io.cartwheel.resp.push.Trackers;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** INFO stats. What other nodes send and get stands for Redis's replication. */
final class InfoStats {
  /** Counts of things that do not exist here, and so have never happened. */
  private static final List<String> NEVER =
      List.of(
          "sync_full",
          "sync_partial_ok",
          "sync_partial_err",
          "expired_time_cap_reached_count",
          "total_eviction_exceeded_time",
          "current_eviction_exceeded_time",
          "latest_fork_usec",
          "total_forks",
          "migrate_cached_sockets",
          "slave_expires_tracked_keys",
          "active_defrag_hits",
          "active_defrag_misses",
          "active_defrag_key_hits",
          "active_defrag_key_misses",
          "unexpected_error_replies",
          "dump_payload_sanitizations");

  private InfoStats() {}

  static Map<String, Object> fields(Services services) {
    FrontMetrics metrics = services.frontMetrics();
    MetricRegistry node = services.metrics();
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("total_connections_received", metrics.connectionsReceived.getCount());
    fields.put("total_commands_processed", metrics.calls());
    fields.put("instantaneous_ops_per_sec", metrics.commandsPerSecond());
    fields.put("total_net_input_bytes", metrics.inputBytes.getCount());
    fields.put("total_net_output_bytes", metrics.outputBytes.getCount());
    fields.put("total_net_repl_input_bytes", node.counter("transport.bytes.received").getCount());
    fields.put("total_net_repl_output_bytes", node.counter("transport.bytes.sent").getCount());
    fields.put("instantaneous_input_kbps", kilobytes(metrics.inputBytesPerSecond()));
    fields.put("instantaneous_output_kbps", kilobytes(metrics.outputBytesPerSecond()));
    fields.put("rejected_connections", metrics.connectionsRejected.getCount());
    fields.put("expired_keys", node.counter(ReapMetrics.EXPIRED).getCount());
    fields.put("expired_stale_perc", "0.00");
    fields.put("evicted_keys", node.counter(EvictionMetrics.EVICTED).getCount());
    fields.put("evicted_clients", metrics.connectionsEvicted.getCount());
    fields.put("flushes_in_progress", metrics.flushes.getCount());
    fields.put("flush_partitions_left", metrics.flushPartitionsLeft.getCount());
    fields.put("flushed_keys", metrics.flushedKeys.getCount());
    fields.put("keyspace_hits", metrics.keyspaceHits.getCount());
    fields.put("keyspace_misses", metrics.keyspaceMisses.getCount());
    fields.put("total_error_replies", Statistics.errorReplies(metrics));
    for (Denial.Reason reason : Denial.Reason.values()) {
      fields.put(
          "acl_access_denied_" + (reason == Denial.Reason.COMMAND ? "cmd" : reason.word()),
          node.counter(AccessControl.DENIED + reason.word()).getCount());
    }
    fields.put("total_reads_processed", metrics.reads.getCount());
    fields.put("total_writes_processed", metrics.writes.getCount());
    fields.put(
        "client_query_buffer_limit_disconnections", metrics.connectionsClosedQuery.getCount());
    fields.put(
        "client_output_buffer_limit_disconnections", metrics.connectionsClosedOutput.getCount());
    Channels channels = services.switchboard().channels();
    fields.put("pubsub_channels", channels.names(Channels.Kind.CHANNEL).size());
    fields.put("pubsub_patterns", channels.names(Channels.Kind.PATTERN).size());
    fields.put("pubsubshard_channels", channels.names(Channels.Kind.SHARD).size());
    Trackers.Counts tracked = services.switchboard().trackers().counts();
    fields.put("tracking_total_keys", tracked.keys());
    fields.put("tracking_total_items", tracked.items());
    fields.put("tracking_total_prefixes", tracked.prefixes());
    NEVER.forEach(name -> fields.put(name, 0));
    return fields;
  }

  private static String kilobytes(long bytesPerSecond) {
    return String.format(Locale.ROOT, "%.2f", bytesPerSecond / 1024.0);
  }
}
