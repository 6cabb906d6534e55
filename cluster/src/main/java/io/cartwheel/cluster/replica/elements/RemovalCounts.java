package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.replica.rows.RowListener;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.StoredRow;
import org.jspecify.annotations.NullMarked;

/**
 * Counts how often keys have lost their rows, to purges or otherwise. A missing key has no version,
 * so this is what tells a key that has stayed missing from one that has come and gone. Keys share
 * the counters, which can only cause a needless retry. On the shard's loop only.
 */
@NullMarked
final class RemovalCounts implements RowListener {
  private static final int COUNTERS = 4_096;

  private final int[] counts = new int[COUNTERS];
  private final long incarnation;

  /**
   * @param incarnation differs for each shard, node and start
   */
  RemovalCounts(long incarnation) {
    this.incarnation = incarnation;
  }

  @Override
  public void onStaged(EntryId id, StoredRow before, StoredRow after) {
    if (after.row().count() == 0 && before.row().count() > 0 && id instanceof Key key) {
      counts[counterOf(key)]++;
    }
  }

  long of(Key key) {
    return incarnation + counts[counterOf(key)];
  }

  private static int counterOf(Key key) {
    return Long.hashCode(key.hash()) & (COUNTERS - 1);
  }
}
