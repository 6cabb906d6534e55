package io.cartwheel.cluster.memory;

import io.cartwheel.cluster.environment.ByteBudget;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The total that all budgets and caches of a node share. A budget grows only while the sum of all
 * is below the watermark of its {@link MemoryUse}. Beyond it, each budget serves one large holder
 * at a time, so no budget ever waits for another to shrink.
 *
 * <p>The sum has no counter: it is added up from the budgets' own counters when one of them grows
 * by much. So small commands do not touch it, and it cannot drift. Safe for use by all threads.
 */
public final class NodeMemory {
  private record Budget(MemoryUse use, LongSupplier bytes) {}

  private final long totalBytes;
  private volatile List<Budget> budgets = List.of();
  private final CacheMemory caches;

  /**
   * @param rowGrowthBytes how far the row caches together may outgrow their configured size
   */
  public NodeMemory(long totalBytes, long rowGrowthBytes) {
    this.totalBytes = totalBytes;
    this.caches = new CacheMemory(totalBytes, rowGrowthBytes, this::usedBytes);
  }

  /** Only their own ceilings limit the budgets and caches. */
  public static NodeMemory unlimited() {
    return new NodeMemory(Long.MAX_VALUE / 2, 0);
  }

  /** Counts a budget in the total; the budget asks {@link #spareBytes} as it grows. */
  public synchronized void register(MemoryUse use, LongSupplier bytes) {
    budgets = Stream.concat(budgets.stream(), Stream.of(new Budget(use, bytes))).toList();
  }

  /** A registered budget with this ceiling. */
  public ByteBudget newBudget(MemoryUse use, long maxBytes) {
    // A command needs all its elements at once, so one piece at a time would not let it finish.
    boolean isGuaranteed = use == MemoryUse.ELEMENTS;
    ByteBudget budget =
        new ByteBudget(Math.max(1, maxBytes), () -> spareBytes(use) >= 0 || isGuaranteed);
    register(use, budget::bytes);
    return budget;
  }

  /** What is left below the watermark, negative above it. Has the caches shrink if they must. */
  public long spareBytes(MemoryUse use) {
    caches.reclaim();
    return use.stage.watermarkBytes(totalBytes) - caches.fixedBytes() - usedBytes();
  }

  /**
   * Whether the total is exceeded by caches, or by work that is past admission. Both shrink without
   * any further admission, so it is safe to wait for that.
   */
  public boolean isDraining() {
    long reserveBytes = totalBytes - MemoryUse.Stage.ADMISSION.watermarkBytes(totalBytes);
    boolean isExceeded = spareBytes(MemoryUse.WRITES) < 0;
    return caches.isOverdue()
        || (isExceeded && sum(use -> use.stage != MemoryUse.Stage.ADMISSION) > reserveBytes);
  }

  public long totalBytes() {
    return totalBytes;
  }

  /** What all budgets hold. */
  public long usedBytes() {
    return sum(any -> true);
  }

  public long usedBytes(MemoryUse use) {
    return sum(use::equals);
  }

  public CacheMemory caches() {
    return caches;
  }

  private long sum(Predicate<MemoryUse> counts) {
    long bytes = 0;
    for (Budget budget : budgets) {
      bytes += counts.test(budget.use) ? budget.bytes.getAsLong() : 0;
    }
    return bytes;
  }
}
