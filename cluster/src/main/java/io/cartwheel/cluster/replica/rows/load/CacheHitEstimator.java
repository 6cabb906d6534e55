package io.cartwheel.cluster.replica.rows.load;

/**
 * Whether to look for a row in the engine's memory before an I/O thread reads it. Where most rows
 * are only on the disk, the look is in vain, and costs about a third of the read that follows. Goes
 * by what the last looks have found. Pure.
 */
final class CacheHitEstimator {
  /** Fewer finds than this do not pay for the looks. */
  private static final double LEAST_SHARE = 0.25;

  /** How often to look all the same: the odds change. */
  private static final int ONE_IN = 16;

  /** About so many looks count. */
  private static final int LOOKS = 64;

  private double share = 1;
  private int skipped;

  /** Whether to look this time; {@link #onLooked} follows if so. */
  boolean isWorthALook() {
    if (share >= LEAST_SHARE || skipped == ONE_IN - 1) {
      skipped = 0;
      return true;
    }
    skipped++;
    return false;
  }

  void onLooked(boolean found) {
    share += ((found ? 1 : 0) - share) / LOOKS;
  }
}
