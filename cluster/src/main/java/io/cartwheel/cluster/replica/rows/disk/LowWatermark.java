package io.cartwheel.cluster.replica.rows.disk;

import io.cartwheel.cluster.environment.DiskSpace;

/**
 * Whether a disk has less free space than it should. Once it has, a tenth more than required must
 * be free before it has enough again, so that new values do not fill it at once. Pure.
 */
final class LowWatermark {
  private static final int SLACK = 10;

  private boolean low;

  boolean isLow() {
    return low;
  }

  /**
   * The disk has been checked.
   *
   * @return whether the answer has changed
   */
  boolean onRead(DiskSpace.Reading reading) {
    long least = reading.leastFreeBytes();
    boolean before = low;
    low = reading.freeBytes() < (before ? least + least / SLACK : least);
    return low != before;
  }
}
