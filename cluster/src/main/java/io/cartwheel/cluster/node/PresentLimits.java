package io.cartwheel.cluster.node;

import io.cartwheel.cluster.coordinate.operation.CoordinatorSettings.RowLimits;
import io.cartwheel.cluster.ring.ClusterLimits;
import org.jspecify.annotations.NullMarked;

/** Holds a node's {@link ClusterLimits} in the forms that its shards read. Safe for all threads. */
@NullMarked
final class PresentLimits {
  /** A row has room for two values and this much. Two such rows fit into any message. */
  private static final int BESIDE_VALUES_BYTES = 1 << 19;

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
            2L * limits.maxValueBytes() + BESIDE_VALUES_BYTES,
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
