package io.cartwheel.cluster.memory;

import static io.cartwheel.cluster.metric.Metric.Unit.BYTES;
import static io.cartwheel.cluster.metric.Metric.counter;
import static io.cartwheel.cluster.metric.Metric.gauge;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.metric.Metric;
import java.util.List;
import java.util.Locale;

/** The metrics of a node's budgets and caches. */
public final class MemoryMetrics {
  private static final String TOTAL = "memory.shared.max";

  public static final List<Metric> ALL =
      List.of(
          gauge(TOTAL, "the part of the heap that all budgets and caches share").in(BYTES),
          gauge("memory.<budget>.used", "what a budget holds for work in progress").in(BYTES),
          gauge("cache.<cache>.size", "heap taken by the cache of rows, versions or indexes")
              .in(BYTES),
          counter("cache.<cache>.hits", "look-ups that a cache has answered"),
          counter("cache.<cache>.misses", "look-ups that a cache could not answer"));

  private MemoryMetrics() {}

  public static void register(NodeMemory memory, MetricRegistry registry) {
    registry.register(TOTAL, (Gauge<Long>) memory::totalBytes);
    for (MemoryUse use : MemoryUse.values()) {
      registry.register(
          "memory." + label(use) + ".used", (Gauge<Long>) () -> memory.usedBytes(use));
    }
    CacheMemory caches = memory.caches();
    for (CacheMemory.Kind kind : CacheMemory.Kind.values()) {
      String prefix = "cache." + label(kind);
      registry.register(
          prefix + ".size", (Gauge<Long>) () -> caches.sum(kind, CacheStats::sizeBytes));
      registry.register(prefix + ".hits", (Gauge<Long>) () -> caches.sum(kind, CacheStats::hits));
      registry.register(
          prefix + ".misses", (Gauge<Long>) () -> caches.sum(kind, CacheStats::misses));
    }
  }

  private static String label(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
