package io.cartwheel.cluster.bus.delivery;

import io.cartwheel.cluster.metric.Metric;
import java.util.List;

/** What is counted of notices. */
public final class BusMetrics {
  public static final String DROPPED = "notices.dropped";
  public static final String SUBSCRIBERS_CLOSED = "notices.subscribers-closed";

  /** All of them, in the order in which they are shown. */
  public static final List<Metric> ALL =
      List.of(
          Metric.counter(
              DROPPED,
              "keyspace notifications and invalidations not sent because too many were waiting; clients' caches are flushed instead"),
          Metric.counter(
              SUBSCRIBERS_CLOSED,
              "subscribers that were disconnected because they had missed messages"));

  private BusMetrics() {}
}
