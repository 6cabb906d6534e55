package io.cartwheel.cluster.site;

import io.cartwheel.cluster.version.HybridClock;
import java.util.ArrayDeque;

/**
 * Accounts for the rows that a feed has not passed on, because they came from another site, which
 * ships them itself. A barrier must cover them too. So it holds the feed's watermark back until the
 * third sites' own watermarks have passed those rows, or a later repair has sent them.
 *
 * <p>Only barriers hold a watermark. If every row did, two sites would wait for each other's
 * watermarks all the time, and fall ever further behind. Pure; all times are hybrid times.
 */
final class ThirdSiteRows {
  /** Further barriers share the last hold, which only makes that one last longer. */
  private static final int MAX_HOLDS = 16;

  /** A healthy third site has confirmed its rows by then. */
  private static final long PATIENCE_MILLIS = 1_000;

  private record Hold(long barrierTime, long rowTime) {}

  private final ArrayDeque<Hold> holds = new ArrayDeque<>();

  /** When the latest row came that is neither delivered nor held; 0 for none. */
  private long rowTime;

  void onSkipped(long time) {
    rowTime = time;
  }

  void onBarrier(long time) {
    if (rowTime != 0) {
      holds.add(
          new Hold(holds.size() == MAX_HOLDS ? holds.removeLast().barrierTime : time, rowTime));
      rowTime = 0;
    }
  }

  /** The feed's target has the rows that came before this time. */
  void onDelivered(long time) {
    holds.removeIf(hold -> hold.rowTime < time);
    rowTime = rowTime < time ? 0 : rowTime;
  }

  long limit(long watermark) {
    return holds.isEmpty() ? watermark : Math.min(watermark, holds.getFirst().barrierTime);
  }

  boolean needRepair(long time) {
    return !holds.isEmpty()
        && HybridClock.millisOf(time) - HybridClock.millisOf(holds.getFirst().rowTime)
            >= PATIENCE_MILLIS;
  }
}
