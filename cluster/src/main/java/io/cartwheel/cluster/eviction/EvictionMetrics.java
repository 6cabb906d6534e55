package io.cartwheel.cluster.eviction;

import io.cartwheel.cluster.metric.Metric;
import java.util.List;

/** The metrics of cache keyspaces. */
public final class EvictionMetrics {
  public static final String EVICTED = "evicted";
  static final String DELAYED = "eviction-delayed-writes";
  private static final String ANY = "<keyspace>";

  public static final List<Metric> ALL =
      List.of(
          Metric.counter(EVICTED, "keys evicted from caches, each counted by its coordinator"),
          Metric.counter(DELAYED, "writes that have waited because eviction was behind"),
          Metric.gauge(name(ANY, "size"), "live data of a cache keyspace at this node")
              .in(Metric.Unit.BYTES),
          Metric.gauge(name(ANY, "limit"), "the max-size of a cache keyspace")
              .in(Metric.Unit.BYTES),
          Metric.counter(
              name(ANY, "hits"), "keys of a cache keyspace that this node's clients found"),
          Metric.counter(name(ANY, "misses"), "keys of a cache keyspace that they did not find"));

  private EvictionMetrics() {}

  /** The name in the registry of one cache's size, limit, hits or misses. */
  public static String name(String keyspace, String figure) {
    return "eviction." + keyspace + "." + figure;
  }
}
