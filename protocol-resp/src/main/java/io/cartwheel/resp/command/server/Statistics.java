package io.cartwheel.resp.command.server;

import com.codahale.metrics.Counting;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.Histogram;
import com.codahale.metrics.Metric;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Snapshot;
import io.cartwheel.cluster.node.admin.NodeMetrics;
import io.cartwheel.resp.metrics.FrontMetrics;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Metrics as lines of INFO. */
final class Statistics {
  private Statistics() {}

  /** {@code cmdstat_get: calls=...}, in Redis's fields. */
  static Map<String, Object> commands(FrontMetrics metrics) {
    Map<String, Object> lines = new LinkedHashMap<>();
    for (FrontMetrics.OfCommand command : metrics.commands()) {
      long calls = command.calls().getCount();
      long micros = command.micros().getCount();
      lines.put(
          "cmdstat_" + command.name(),
          String.format(
              Locale.ROOT,
              "calls=%d,usec=%d,usec_per_call=%.2f,rejected_calls=%d,failed_calls=%d",
              calls,
              micros,
              calls == 0 ? 0.0 : (double) micros / calls,
              command.rejected().getCount(),
              command.failed().getCount()));
    }
    return lines;
  }

  /** {@code latency_percentiles_usec_get: p50=...}. */
  static Map<String, Object> latencies(FrontMetrics metrics) {
    Map<String, Object> lines = new LinkedHashMap<>();
    for (FrontMetrics.OfCommand command : metrics.commands()) {
      if (command.latency().getCount() > 0) {
        Snapshot snapshot = command.latency().getSnapshot();
        lines.put(
            "latency_percentiles_usec_" + command.name(),
            String.format(
                Locale.ROOT,
                "p50=%.3f,p99=%.3f,p99.9=%.3f",
                snapshot.getMedian(),
                snapshot.get99thPercentile(),
                snapshot.get999thPercentile()));
      }
    }
    return lines;
  }

  /** {@code errorstat_ERR: count=...}. */
  static Map<String, Object> errors(FrontMetrics metrics) {
    Map<String, Object> lines = new LinkedHashMap<>();
    metrics.errors().forEach((code, count) -> lines.put("errorstat_" + code, "count=" + count));
    return lines;
  }

  static long errorReplies(FrontMetrics metrics) {
    return metrics.errors().values().stream().mapToLong(Long::longValue).sum();
  }

  /** All that the node measures behind its front end, in order of the fields' names. */
  static Map<String, Object> ofNode(MetricRegistry registry) {
    Map<String, Object> lines = new TreeMap<>();
    NodeMetrics.ALL.forEach(described -> {
      Metric metric = registry.getMetrics().get(described.name());
      if (metric != null) {
        lines.put(described.field(), value(metric));
      } else if (described.name().contains("<")) {
        Pattern family = Pattern.compile(described.name().replaceAll("<\\w+>", "(?s:.+)"));
        // A name can hold the prefix of a keyspace, which must not break its line.
        registry
            .getGauges((name, any) -> family.matcher(name).matches())
            .forEach((name, gauge) -> lines.put(name.replaceAll("\\W", "_"), gauge.getValue()));
      }
    });
    return lines;
  }

  private static Object value(Metric metric) {
    if (metric instanceof Gauge<?> gauge) {
      return gauge.getValue();
    }
    if (metric instanceof Histogram histogram) {
      Snapshot snapshot = histogram.getSnapshot();
      return String.format(
          Locale.ROOT,
          "count=%d,mean=%.1f,p50=%.1f,p99=%.1f,p99.9=%.1f,max=%.1f",
          histogram.getCount(),
          snapshot.getMean(),
          snapshot.getMedian(),
          snapshot.get99thPercentile(),
          snapshot.get999thPercentile(),
          (double) snapshot.getMax());
    }
    return ((Counting) metric).getCount();
  }
}
