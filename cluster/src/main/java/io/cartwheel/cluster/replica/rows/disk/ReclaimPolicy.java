package io.cartwheel.cluster.replica.rows.disk;

import io.cartwheel.cluster.environment.Backoff;
import io.cartwheel.storage.DiskUsage;

/**
 * Decides when a compaction is worth its cost. An engine's estimate may be too high, or the space
 * be held by a snapshot; so what a compaction leaves behind is discounted for a while, which
 * doubles with each fruitless attempt. Pure.
 */
final class ReclaimPolicy {
  /** What the node is doing, and how much must be reclaimable for a compaction to begin. */
  enum Activity {
    /** Clients write, and the engine's own compactions clear ordinary overwrites. */
    WRITING(50, 32 << 20),

    /** Nobody writes. If half of the data is deleted, less than a fifth of that half may stay. */
    IDLE(15, 1 << 20),

    /** The disk is low on space and values are refused. */
    LOW_DISK(1, 1 << 20);

    private final int percent;
    private final long leastBytes;

    Activity(int percent, long leastBytes) {
      this.percent = percent;
      this.leastBytes = leastBytes;
    }

    long thresholdBytes(DiskUsage usage) {
      return Math.max(leastBytes, usage.sizeBytes() / 100 * percent);
    }
  }

  private static final long FIRST_BACKOFF_MILLIS = 5_000;
  private static final long MAX_BACKOFF_MILLIS = 24 * 60 * 60 * 1_000;

  /** What the last compaction has left reclaimable. */
  private long residueBytes;

  /** Whether clients wrote meanwhile, so that the residue may be new garbage. */
  private boolean isResidueInDoubt;

  private final Backoff backoff = new Backoff(FIRST_BACKOFF_MILLIS, MAX_BACKOFF_MILLIS);
  private long retryAtMillis;

  boolean isDue(DiskUsage usage, Activity activity, long nowMillis) {
    boolean isDiscounted =
        nowMillis < retryAtMillis && !(isResidueInDoubt && activity == Activity.IDLE);
    long gainBytes = usage.reclaimableBytes() - (isDiscounted ? residueBytes : 0);
    return gainBytes >= activity.thresholdBytes(usage);
  }

  /**
   * A compaction has ended, or failed.
   *
   * @param wasWritten whether rows were written while it ran
   */
  void onCompacted(DiskUsage before, DiskUsage after, boolean wasWritten, long nowMillis) {
    boolean isFruitful = after.reclaimableBytes() <= before.reclaimableBytes() / 2;
    residueBytes = after.reclaimableBytes();
    isResidueInDoubt = wasWritten;
    if (isFruitful) {
      backoff.reset();
    }
    retryAtMillis = nowMillis + backoff.nextMillis();
  }

  /**
   * Pins keep what the last compaction has left, so another try before they end would be in vain.
   */
  void onResiduePinned(long nowMillis) {
    isResidueInDoubt = false;
    retryAtMillis = nowMillis + MAX_BACKOFF_MILLIS;
  }
}
