package io.cartwheel.server.migration.export;

import java.io.IOException;
import java.util.function.LongSupplier;

/**
 * Keeps {@code --delete-extra} from emptying the Redis when the cluster has lost its data. The
 * cluster id cannot tell that, because a rebuilt cluster can have the same one.
 *
 * <p>The cluster has lost its data if it has no selected key, or fewer than half of those it had.
 * What it had is known by two upper bounds, and both must show the loss. One is the last scan's
 * count plus the keys written since, which ignores deletions. The other is the Redis's count, which
 * includes keys that never were the cluster's.
 */
final class DeletionGuard {
  /** Counts the selected keys of one side. It may stop once it has found enough. */
  @FunctionalInterface
  interface KeyCounter {
    long count(long enough) throws IOException;
  }

  private final LongSupplier writtenKeys;
  private boolean isForced;
  private long clusterKeys;

  /** The number of written keys when the last scan ended; negative until one has. */
  private long writtenAtScan = -1;

  /**
   * @param isForced holds for the first complete scan only, since an export can run for months
   * @param writtenKeys how many the export has written in all
   */
  DeletionGuard(boolean isForced, LongSupplier writtenKeys) {
    this.isForced = isForced;
    this.writtenKeys = writtenKeys;
  }

  /** Fails if the cluster has lost keys that the Redis still has. */
  void check(KeyCounter cluster, KeyCounter redis) throws IOException {
    if (isForced) {
      return;
    }
    long had = clusterKeys + (writtenAtScan < 0 ? 0 : writtenKeys.getAsLong() - writtenAtScan);
    long enough = Math.max(1, (had + 1) / 2);
    long has = cluster.count(enough);
    // Counting takes time, in which both sides can get new keys. So the cluster is counted again.
    if (has < enough
        && redis.count(2 * has + 1) > 2 * has
        && cluster.count(2 * has + 1) <= 2 * has) {
      throw new IOException(
          (has == 0
                  ? "the cluster has no selected key"
                  : "the cluster has lost over half of its selected keys, and has " + has + " left")
              + ", so the Redis keeps its keys; to delete them, export again with --force");
    }
    clusterKeys = Math.max(clusterKeys, has);
  }

  /** A scan has found so many keys, and has deleted the Redis's others. */
  void onScanned(long keys) {
    isForced = false;
    clusterKeys = keys;
    writtenAtScan = writtenKeys.getAsLong();
  }
}
