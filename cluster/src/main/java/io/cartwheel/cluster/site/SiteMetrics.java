package io.cartwheel.cluster.site;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.metric.Metric;
import java.util.List;

/** The metrics of the links to other sites. Safe for use by all threads. */
public final class SiteMetrics {
  static final String LAG = "site.lag";
  static final String UNREPAIRED = "site.partitions-to-repair";
  static final String QUEUED = "site.queued-bytes";
  static final String PURGE_BLOCKED = "site.purge-blocked";

  public static final List<Metric> ALL =
      List.of(
          Metric.gauge(LAG, "age of the oldest write of this site that another site may lack")
              .in(Metric.Unit.MILLISECONDS),
          Metric.gauge(UNREPAIRED, "partitions that this site has yet to compare with other sites"),
          Metric.gauge(QUEUED, "memory of the rows that other sites have yet to acknowledge")
              .in(Metric.Unit.BYTES),
          Metric.gauge(
                  PURGE_BLOCKED, "for how long another site has kept tombstones from being purged")
              .in(Metric.Unit.MILLISECONDS),
          Metric.counter("site.sent-rows", "rows sent to other sites"),
          Metric.counter("site.sent-bytes", "approximate size of the rows sent to other sites")
              .in(Metric.Unit.BYTES),
          Metric.counter(
              "site.repaired-rows",
              "rows sent because a comparison found that another site lacked them"),
          Metric.counter("site.gaps", "times that a partition's stream to another site broke off"));

  final Counter sentRows;
  final Counter sentBytes;
  final Counter repairedRows;
  final Counter gaps;

  SiteMetrics(MetricRegistry registry) {
    sentRows = registry.counter("site.sent-rows");
    sentBytes = registry.counter("site.sent-bytes");
    repairedRows = registry.counter("site.repaired-rows");
    gaps = registry.counter("site.gaps");
  }
}
