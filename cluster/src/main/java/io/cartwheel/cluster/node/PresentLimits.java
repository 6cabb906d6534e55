package io.cartwheel.cluster.node;

import io.cartwheel.cluster.coordinate.operation.CoordinatorSettings.RowLimits;
import io.cartwheel.cluster.ring.ClusterLimits;
import org.jspecify.annotations.NullMarked;

/** Holds a node's {@link ClusterLimits} in the forms that its shards read. Safe for all threads. */
@NullMarked
final class PresentLimits {
  private volatile RowLimits rows;
  private volatile int maxValueBytes;

  PresentLimits(NodeSettings settings) {
    NodeSettings.Limits own = settings.limits();
    set(
        new ClusterLimits(
            own.maxValueSizeBytes(),
            own.liveSiblings(),
            own.clockToleranceMillis(),
            settings.repair().reapFloorMillis()));
  }

  void set(ClusterLimits limits) {
    maxValueBytes = limits.maxValueBytes();
    rows =
        new RowLimits(
            limits.siblings(),
            ClusterLimits.rowLimitBytes(limits.maxValueBytes()),
            limits.clockToleranceMillis(),
            NodeSettings.Repair.maxRowAgeMillis(limits.reapFloorMillis()));
  }

  RowLimits rows() {
    return rows;
  }

  int maxValueBytes() {
    return maxValueBytes;
  }
}
