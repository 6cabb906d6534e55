package io.cartwheel.cluster.replica.count;

import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.replica.rows.disk.KeyIterator;
import io.cartwheel.cluster.ring.Position;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.Deadlines;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Looks for some live key of one database. Starts at a random place in a random one of the
 * partitions, goes on through the others, and comes round again. For one search, which waits for
 * the disk.
 */
final class LiveSearch {
  /** The most rows that it looks at before it gives up. */
  static final int MAX_ROWS = 10_000;

  private final Disk disk;
  private final int partitions;
  private final int database;
  private final long nowMillis;
  private int rowsLeft = MAX_ROWS;

  /**
   * @param partitions how many the ring has
   */
  LiveSearch(Disk disk, int partitions, int database, long nowMillis) {
    this.database = database;
    this.disk = disk;
    this.partitions = partitions;
    this.nowMillis = nowMillis;
  }

  /** A live key of one of these partitions, or null if none was found. */
  byte @Nullable [] in(List<Integer> wanted, SplittableRandom random) {
    if (wanted.isEmpty()) {
      return null;
    }
    int begin = random.nextInt(wanted.size());
    int first = wanted.get(begin);
    long place = random.nextLong();
    long within = place - Position.firstOf(Position.partition(place, partitions), partitions);
    StorageKey from = StorageKey.startOf(Position.firstOf(first, partitions) + within);
    byte[] key = between(from, StorageKey.endOf(first, partitions));
    for (int i = 1; key == null && i < wanted.size(); i++) {
      int next = wanted.get((begin + i) % wanted.size());
      key = between(StorageKey.startOf(next, partitions), StorageKey.endOf(next, partitions));
    }
    return key != null ? key : between(StorageKey.startOf(first, partitions), from);
  }

  private byte @Nullable [] between(StorageKey from, StorageKey to) {
    if (rowsLeft == 0) {
      return null;
    }
    try (KeyIterator keys = new KeyIterator(disk, from, to)) {
      while (rowsLeft > 0 && keys.next()) {
        rowsLeft--;
        if (keys.key().database() == database
            && Deadlines.imposedOn(keys.row().row(), nowMillis).liveCount(nowMillis) > 0) {
          return keys.key().bytes();
        }
      }
      return null;
    }
  }
}
