package io.cartwheel.cluster.node.admin;

import io.cartwheel.cluster.metric.Metric;
import java.util.List;

/** The metrics of recovery points. */
public final class PointMetrics {
  public static final String KEPT = "recovery-points.kept";
  public static final String AGE = "recovery-points.age.ms";
  public static final String PAUSE = "recovery-points.pause.ms";
  public static final String SKIPPED = "recovery-points.skipped";

  static final List<Metric> ALL =
      List.of(
          Metric.gauge(KEPT, "recovery points of which this member keeps its part"),
          Metric.gauge(AGE, "age of the latest of them; negative if there is none")
              .in(Metric.Unit.MILLISECONDS),
          Metric.gauge(PAUSE, "for how long the latest of them has held writes")
              .in(Metric.Unit.MILLISECONDS),
          Metric.counter(SKIPPED, "attempts at a recovery point that were given up"));

  private PointMetrics() {}
}
