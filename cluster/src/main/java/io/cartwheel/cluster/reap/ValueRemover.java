package io.cartwheel.cluster.reap;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.ExpiryClock;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;

/** Removes expired values from rows, as {@link DeadRows} decides, and counts that. */
final class ValueRemover {
  private final DeadRows deadRows;
  private final Ring ring;
  private final ExpiryClock clock;
  private final ReapMetrics metrics;

  ValueRemover(DeadRows deadRows, Shard shard, ReapMetrics metrics) {
    this.deadRows = deadRows;
    this.ring = shard.ring();
    this.clock = shard.hybrid().expiry();
    this.metrics = metrics;
  }

  /** The row to store in place of this one; the same object if there is nothing to remove. */
  StoredRow remove(EntryId id, StoredRow stored, long nowMillis) {
    if (!clock.isConfirmed(nowMillis)) {
      return stored;
    }
    if (deadRows.of(stored.row(), nowMillis) == DeadRows.Fate.DROP && mayDrop(id, stored.row())) {
      metrics.dropped.inc();
      return StoredRow.ABSENT;
    }
    if (!deadRows.hasBytesToStrip(stored.row(), nowMillis)) {
      return stored;
    }
    metrics.stripped.inc();
    return new StoredRow(deadRows.stripped(stored.row(), nowMillis), stored.mint());
  }

  /**
   * A row that only others own is not dropped before they have it. Nor is one whose renewal may be
   * on its way from another site: a DEL that found no row would leave no tombstone.
   */
  boolean mayDrop(EntryId id, Row expired) {
    long receivedTime = ring.sites().receivedTime();
    return ring.ownersOf(id).ownPlace() >= 0
        && (receivedTime == Long.MAX_VALUE
            || expired.siblings().stream()
                .allMatch(one -> one.expiryMillis() <= HybridClock.millisOf(receivedTime)));
  }

  /** An expired key is being removed or overwritten. Only its first owner counts it. */
  void countExpired(EntryId key) {
    if (ring.table() != null && ring.ownersOf(key).ownPlace() == 0) {
      metrics.expired.inc();
    }
  }
}
