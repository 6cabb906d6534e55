package io.cartwheel.cluster.shard;

import java.util.concurrent.atomic.AtomicIntegerArray;
import org.jspecify.annotations.NullMarked;

/**
 * The partitions of a shard in which a witness has merged rows from a record that may not have
 * committed yet. A power loss could still take that record, so no row may be copied from there to
 * another node before a sync. Safe for use by all threads.
 */
@NullMarked
public final class EarlyMerges {
  /** Partitions may share a counter, which costs only a needless sync. */
  private static final int COUNTERS = 256;

  private final AtomicIntegerArray records = new AtomicIntegerArray(COUNTERS);

  /** Before the merge. */
  public void add(int partition) {
    records.incrementAndGet(partition % COUNTERS);
  }

  /** The record has been delivered. */
  public void remove(int partition) {
    records.decrementAndGet(partition % COUNTERS);
  }

  public boolean mayBeIn(int partition) {
    return records.get(partition % COUNTERS) > 0;
  }
}
