package io.cartwheel.cluster.reap;

import static io.cartwheel.cluster.metric.Metric.counter;
import static io.cartwheel.cluster.metric.Metric.gauge;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.metric.Metric;
import java.util.List;

/** What a node counts of its dead rows. Safe for use by all threads. */
public final class ReapMetrics {
  public static final String EXPIRED = "expired";
  public static final String REAPED = "reaped";

  public static final List<Metric> ALL =
      List.of(
          gauge("tombstones", "rows without a value, which wait to be purged"),
          counter(EXPIRED, "keys that have expired, each counted by its first owner"),
          counter("stripped", "expired rows whose values have been removed from the disk"),
          counter("dropped", "expired rows removed because they hid nothing"),
          counter(REAPED, "dead rows removed after what they hid was gone everywhere"));

  final Counter tombstones;
  final Counter expired;
  final Counter stripped;
  final Counter dropped;
  final Counter reaped;

  public ReapMetrics(MetricRegistry registry) {
    tombstones = registry.counter("tombstones");
    expired = registry.counter(EXPIRED);
    stripped = registry.counter("stripped");
    dropped = registry.counter("dropped");
    reaped = registry.counter(REAPED);
  }
}
