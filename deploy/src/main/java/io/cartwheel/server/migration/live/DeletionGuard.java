package io.cartwheel.server.migration.live;

import java.io.IOException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps {@code --delete-extra} from emptying the target when the source has lost its data. A
 * cluster id cannot tell that, because a rebuilt cluster can have the same one.
 *
 * <p>The source has lost its data if it has no selected key, or fewer than half of those it had.
 * What it had is known by two upper bounds, and both must show the loss. One is the last scan's
 * count plus the keys written since, which ignores deletions. The other is the target's count,
 * which includes keys that never were the source's.
 */
public final class DeletionGuard {
  /** Counts the selected keys of one side. It may stop once it has found enough. */
  @FunctionalInterface
  public interface KeyCounter {
    long count(long enough) throws IOException;
  }

  private final LongSupplier writtenKeys;
  private boolean isForced;
  private long sourceKeys;

  /** The number of written keys when the last scan ended; negative until one has. */
  private long writtenAtScan = -1;

  /**
   * @param isForced holds for the first complete scan only, since a migration can run for months
   * @param writtenKeys how many the migration has written in all
   */
  public DeletionGuard(boolean isForced, LongSupplier writtenKeys) {
    this.isForced = isForced;
    this.writtenKeys = writtenKeys;
  }

  /**
   * Tells whether the source has lost keys that the target still has.
   *
   * @return words that follow the source's name in an error; null if there is no such loss
   */
  public @Nullable String lossOf(KeyCounter source, KeyCounter target) throws IOException {
    if (isForced) {
      return null;
    }
    long had = sourceKeys + (writtenAtScan < 0 ? 0 : writtenKeys.getAsLong() - writtenAtScan);
    long enough = Math.max(1, (had + 1) / 2);
    long has = source.count(enough);
    // Counting takes time, in which both sides can get new keys. So the source is counted again.
    if (has < enough
        && target.count(2 * has + 1) > 2 * has
        && source.count(2 * has + 1) <= 2 * has) {
      return has == 0
          ? "has no selected key"
          : "has lost over half of its selected keys, and has " + has + " left";
    }
    sourceKeys = Math.max(sourceKeys, has);
    return null;
  }

  /** A scan has found so many keys, and has deleted the target's others. */
  public void onScanned(long keys) {
    isForced = false;
    sourceKeys = keys;
    writtenAtScan = writtenKeys.getAsLong();
  }
}
