package io.cartwheel.cluster.kit;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.environment.Footprint;
import io.cartwheel.cluster.memory.NodeMemory;
import io.cartwheel.cluster.replica.rows.RowLimits;
import io.cartwheel.cluster.version.BlockLayout;
import org.jspecify.annotations.NullMarked;

/** Limits for tests that are not about memory. */
@NullMarked
public final class Unbounded {
  private Unbounded() {}

  /** Only their own ceilings limit the budgets and caches. */
  public static NodeMemory memory() {
    return new NodeMemory(Long.MAX_VALUE / 2, 0, Footprint.NO_WASTE);
  }

  /** Without a bound on bytes. */
  public static RowLimits rowLimits(int waiting, long cacheBytes) {
    return rowLimits(waiting, cacheBytes, ByteBudget.unlimited(), ByteBudget.unlimited());
  }

  /** Without a bound on elements. */
  public static RowLimits rowLimits(
      int waiting, long cacheBytes, ByteBudget merges, ByteBudget loaded) {
    return new RowLimits(
        waiting,
        cacheBytes,
        0,
        0,
        merges,
        loaded,
        ByteBudget.unlimited(),
        Long.MAX_VALUE,
        Pack.Limits.DEFAULTS,
        BlockLayout.DEFAULT,
        memory().caches());
  }
}
