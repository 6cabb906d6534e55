package io.cartwheel.server.monitoring;

import com.codahale.metrics.Counting;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.metric.Metric;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;
import java.util.stream.LongStream;

/** Presents the node's registry to Prometheus, with the types and units of the metric table. */
final class RegistryCollector implements MultiCollector {
  /** From a read of the cache to the longest request timeout. */
  private static final long[] MICROS_BOUNDS = {
    50,
    100,
    250,
    500,
    1_000,
    2_500,
    5_000,
    10_000,
    25_000,
    50_000,
    100_000,
    250_000,
    500_000,
    1_000_000,
    2_500_000,
    10_000_000
  };

  private static final long[] COUNT_BOUNDS = {1, 2, 5, 10, 25, 50, 100, 250, 1_000, 10_000};

  private final List<Metric> table;
  private final MetricRegistry registry;

  private record Series(Labels labels, com.codahale.metrics.Metric source) {}

  RegistryCollector(List<Metric> table, MetricRegistry registry) {
    this.table = table;
    this.registry = registry;
  }

  @Override
  public MetricSnapshots collect() {
    return new MetricSnapshots(table.stream().map(this::snapshot).toList());
  }

  private MetricSnapshot snapshot(Metric metric) {
    return switch (metric.type()) {
      case COUNTER -> counter(metric);
      case GAUGE -> gauge(metric);
      case HISTOGRAM -> histogram(metric);
    };
  }

  private MetricSnapshot counter(Metric metric) {
    CounterSnapshot.Builder family = CounterSnapshot.builder();
    for (Series series : seriesOf(metric)) {
      // Two overlapping CONFIG RESETSTAT can leave a counter below zero, which the library refuses.
      double value = Math.max(0, valueOf(metric, series));
      family.dataPoint(
          CounterDataPointSnapshot.builder().labels(series.labels).value(value).build());
    }
    return family.name(PrometheusName.family(metric)).help(metric.help()).build();
  }

  private MetricSnapshot gauge(Metric metric) {
    GaugeSnapshot.Builder family = GaugeSnapshot.builder();
    for (Series series : seriesOf(metric)) {
      double value = valueOf(metric, series);
      family.dataPoint(GaugeDataPointSnapshot.builder().labels(series.labels).value(value).build());
    }
    return family.name(PrometheusName.family(metric)).help(metric.help()).build();
  }

  private MetricSnapshot histogram(Metric metric) {
    long[] bounds = metric.unit() == Metric.Unit.MICROSECONDS ? MICROS_BOUNDS : COUNT_BOUNDS;
    double scale = PrometheusName.perBaseUnit(metric);
    double[] baseBounds =
        DoubleStream.concat(
                LongStream.of(bounds).mapToDouble(bound -> bound / scale),
                DoubleStream.of(Double.POSITIVE_INFINITY))
            .toArray();
    HistogramSnapshot.Builder family = HistogramSnapshot.builder();
    for (Series series : seriesOf(metric)) {
      Distribution.Buckets buckets = ((Distribution) series.source).buckets(bounds);
      family.dataPoint(
          HistogramDataPointSnapshot.builder()
              .labels(series.labels)
              .classicHistogramBuckets(ClassicHistogramBuckets.of(baseBounds, buckets.counts()))
              .sum(buckets.sum() / scale)
              .build());
    }
    return family.name(PrometheusName.family(metric)).help(metric.help()).build();
  }

  private static double valueOf(Metric metric, Series series) {
    double value =
        series.source instanceof Gauge<?> gauge
            ? ((Number) gauge.getValue()).doubleValue()
            : (double) ((Counting) series.source).getCount();
    return value / PrometheusName.perBaseUnit(metric);
  }

  private List<Series> seriesOf(Metric metric) {
    Map<String, com.codahale.metrics.Metric> registered = registry.getMetrics();
    String label = PrometheusName.label(metric);
    if (label.isEmpty()) {
      com.codahale.metrics.Metric source = registered.get(metric.name());
      return source == null ? List.of() : List.of(new Series(Labels.EMPTY, source));
    }
    String prefix = metric.name().substring(0, metric.name().indexOf('<'));
    String suffix = metric.name().substring(metric.name().indexOf('>') + 1);
    List<Series> found = new ArrayList<>();
    registered.forEach((name, source) -> {
      if (name.startsWith(prefix) && name.endsWith(suffix)) {
        String value = name.substring(prefix.length(), name.length() - suffix.length());
        found.add(new Series(Labels.of(label, value), source));
      }
    });
    return found;
  }
}
