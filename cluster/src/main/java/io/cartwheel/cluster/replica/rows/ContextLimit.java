package io.cartwheel.cluster.replica.rows;

import io.cartwheel.cluster.replica.rows.disk.StorageMetrics;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.VectorLimit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the vector limit to every row that is stored. Counts what it cuts, and warns if it had to
 * cut entries that the grace should have spared. Safe for use by all threads.
 */
public final class ContextLimit implements VectorPruner {
  private static final Logger log = LoggerFactory.getLogger(ContextLimit.class);

  private final VectorLimit limit;
  private final HybridClock clock;
  private final BooleanSupplier isConverged;
  private final LongSupplier stableTime;
  private final StorageMetrics metrics;

  /**
   * @param stableTime the hybrid time up to which all linked sites have each other's writes
   */
  public ContextLimit(
      VectorLimit limit,
      HybridClock clock,
      BooleanSupplier isConverged,
      LongSupplier stableTime,
      StorageMetrics metrics) {
    this.isConverged = isConverged;
    this.stableTime = stableTime;
    this.limit = limit;
    this.clock = clock;
    this.metrics = metrics;
  }

  @Override
  public Row prune(Keyspace keyspace, Row before, Row after) {
    if (!limit.isExceededBy(after)) {
      return after;
    }
    VectorLimit.Cut cut = cut(keyspace, before, after, clock.now());
    // The limit takes an entry's successor for the write that overwrote it. Among siblings that is
    // wrong, and a linked site must still learn from this row that they are overwritten.
    if (before.siblings().stream()
        .anyMatch(one -> after.context().covers(one) && !cut.row().context().covers(one))) {
      return after;
    }
    if (cut.entries() > 0) {
      metrics.cutEntries.inc(cut.entries());
    }
    if (cut.youngEntries() > 0) {
      metrics.cutYoungEntries.inc(cut.youngEntries());
      log.warn(
          "a row was recently written by very many nodes or restarts: entries younger than"
              + " tombstone.grace were cut from its context; deleted values may come back");
    }
    return cut.row();
  }

  private VectorLimit.Cut cut(Keyspace keyspace, Row before, Row after, long now) {
    // Age does not show that an overwritten value is gone: an absent member, a former owner or a
    // site that is cut off may hold it for any time.
    if (keyspace.isStrict()) {
      return isConverged.getAsBoolean()
          ? limit.cutSerial(after, Math.min(now, stableTime.getAsLong()))
          : new VectorLimit.Cut(after, 0, 0);
    }
    // A link ships only a row's latest state, so that state must cover what the skipped ones did.
    boolean isShipped = before.latestTime() <= stableTime.getAsLong();
    return isConverged.getAsBoolean() && isShipped
        ? limit.cut(after, now)
        : limit.cutToHardLimit(after, now);
  }
}
