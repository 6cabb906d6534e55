package io.cartwheel.cluster.memory;

import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.environment.Footprint;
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
  private record Budget(MemoryUse use, LongSupplier bytes, LongSupplier heapBytes) {}

  private final long totalBytes;
  private final Footprint footprint;
  private volatile List<Budget> budgets = List.of();
  private final CacheMemory caches;

  /**
   * @param rowGrowthBytes how far the row caches together may outgrow their configured size
   */
  public NodeMemory(long totalBytes, long rowGrowthBytes, Footprint footprint) {
    this.footprint = footprint;
    this.totalBytes = totalBytes;
    this.caches = new CacheMemory(totalBytes, rowGrowthBytes, this::usedBytes, footprint);
  }

  /**
   * Counts a budget in the total; the budget asks {@link #spareBytes} as it grows. It knows only
   * the sum of its values, so it counts with the most that the garbage collector can make of that.
   */
  public void register(MemoryUse use, LongSupplier bytes) {
    add(new Budget(use, bytes, () -> footprint.ofSum().applyAsLong(bytes.getAsLong())));
  }

  private synchronized void add(Budget budget) {
    budgets = Stream.concat(budgets.stream(), Stream.of(budget)).toList();
  }

  /** A registered budget with this ceiling. */
  public ByteBudget newBudget(MemoryUse use, long maxBytes) {
    // A command needs all its elements at once, so one piece at a time would not let it finish.
    boolean isGuaranteed = use == MemoryUse.ELEMENTS;
    ByteBudget budget =
        new ByteBudget(
            Math.max(1, maxBytes), footprint, () -> spareBytes(use) >= 0 || isGuaranteed);
    add(new Budget(use, budget::bytes, budget::heapBytes));
    return budget;
  }

  /** A registered account for a table of small objects, on which no collector wastes space. */
  public MemoryAccount newAccount(MemoryUse use) {
    MemoryAccount account = new MemoryAccount(caches::reclaim);
    add(new Budget(use, account::bytes, account::bytes));
    return account;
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

  /** What all budgets take of the total, with what the garbage collector may waste on them. */
  public long usedBytes() {
    return sum(any -> true);
  }

  public long usedBytes(MemoryUse use) {
    return budgets.stream()
        .filter(one -> one.use == use)
        .mapToLong(one -> one.bytes.getAsLong())
        .sum();
  }

  public CacheMemory caches() {
    return caches;
  }

  private long sum(Predicate<MemoryUse> counts) {
    long bytes = 0;
    for (Budget budget : budgets) {
      bytes += counts.test(budget.use) ? budget.heapBytes.getAsLong() : 0;
    }
    return bytes;
  }
}
