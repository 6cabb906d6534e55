package io.cartwheel.server.console;

import io.cartwheel.cluster.eviction.EvictionMetrics;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * A cache keyspace at one node, or in the whole cluster.
 *
 * @param bytes at the fullest node, because the limit is per node
 */
record CacheStatus(String name, long bytes, long limitBytes, long hits, long misses) {
  /** Of this node. */
  static List<CacheStatus> of(Keyspaces keyspaces, ToLongFunction<String> metrics) {
    return keyspaces.all().stream()
        .filter(Keyspace::isCache)
        .map(cache ->
            new CacheStatus(
                cache.name(),
                metrics.applyAsLong(EvictionMetrics.name(cache.name(), "size")),
                cache.options().maxSizeBytes(),
                metrics.applyAsLong(EvictionMetrics.name(cache.name(), "hits")),
                metrics.applyAsLong(EvictionMetrics.name(cache.name(), "misses"))))
        .toList();
  }

  /** One for each name, in their order. */
  static List<CacheStatus> merged(Stream<CacheStatus> ofNodes) {
    Map<String, CacheStatus> byName = new TreeMap<>();
    ofNodes.forEach(one -> byName.merge(one.name, one, CacheStatus::plus));
    return List.copyOf(byName.values());
  }

  private CacheStatus plus(CacheStatus other) {
    return new CacheStatus(
        name, Math.max(bytes, other.bytes), limitBytes, hits + other.hits, misses + other.misses);
  }
}
