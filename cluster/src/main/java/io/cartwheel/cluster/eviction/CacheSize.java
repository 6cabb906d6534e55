package io.cartwheel.cluster.eviction;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import java.util.concurrent.atomic.LongAdder;

/** How much live data of one cache this node holds. Safe for use by all threads. */
final class CacheSize {
  private final LongAdder keys = new LongAdder();
  private final LongAdder keyBytes = new LongAdder();
  private final LongAdder elements = new LongAdder();
  private final LongAdder elementBytes = new LongAdder();

  /** A row changes; its sizes are as {@link QueuedKey#bytesOf}. */
  void onChanged(EntryId id, long bytesBefore, long bytesAfter) {
    (id instanceof Key ? keyBytes : elementBytes).add(bytesAfter - bytesBefore);
    (id instanceof Key ? keys : elements).add(Long.signum(bytesAfter) - Long.signum(bytesBefore));
  }

  long bytes() {
    return keyBytes.sum() + elementBytes.sum();
  }

  long keys() {
    return keys.sum();
  }

  long meanElementBytes() {
    return elementBytes.sum() / Math.max(1, elements.sum());
  }
}
