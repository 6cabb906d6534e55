package io.cartwheel.cluster.environment;

import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The space left on the disk where the node keeps its data. */
public interface DiskSpace {
  /** A disk that never fills up. */
  DiskSpace AMPLE = () -> new Reading(Long.MAX_VALUE, 0);

  /**
   * Asks the system, which may block: not on a loop.
   *
   * @return null if the system cannot tell now
   */
  @Nullable Reading read();

  /**
   * The same disk with a reserve for a compaction and for the deletes before it, unless its reserve
   * is 0: none. Deletes get a quarter of the compaction's room, so that a large store is not
   * compacted for every few megabytes of tombstones.
   *
   * @param leastDeletesBytes their room however small the store is
   */
  default DiskSpace leaving(LongSupplier compactionBytes, long leastDeletesBytes) {
    if (this == AMPLE) {
      return this;
    }
    return () -> {
      long roomBytes = compactionBytes.getAsLong();
      long deletesBytes = Math.max(leastDeletesBytes, roomBytes / 4);
      Reading reading = read();
      return reading == null || reading.leastFreeBytes == 0
          ? reading
          : new Reading(
              reading.freeBytes,
              Math.max(reading.leastFreeBytes, roomBytes + deletesBytes),
              roomBytes,
              deletesBytes);
    };
  }

  /**
   * The space at one moment.
   *
   * @param freeBytes that can still be written
   * @param leastFreeBytes that are to be left free
   * @param compactionBytes the part of those that the engine needs to give space back
   * @param deletesBytes a further part, which deletes may use between two compactions
   */
  record Reading(long freeBytes, long leastFreeBytes, long compactionBytes, long deletesBytes) {
    public Reading(long freeBytes, long leastFreeBytes) {
      this(freeBytes, leastFreeBytes, 0, 0);
    }
  }
}
