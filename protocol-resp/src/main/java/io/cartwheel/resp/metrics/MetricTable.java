package io.cartwheel.resp.metrics;

import io.cartwheel.cluster.metric.Metric;
import io.cartwheel.cluster.node.admin.NodeMetrics;
import java.util.List;
import java.util.stream.Stream;

/** Describes everything that is in a process's registry of metrics. */
public final class MetricTable {
  public static final List<Metric> ALL =
      Stream.of(NodeMetrics.ALL, FrontMetrics.ALL).flatMap(List::stream).toList();

  private MetricTable() {}
}
