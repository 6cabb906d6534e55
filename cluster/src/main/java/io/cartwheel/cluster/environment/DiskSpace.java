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

  /** The same disk with a reserve of at least {@code bytes}, unless its reserve is 0: none. */
  default DiskSpace leaving(LongSupplier bytes) {
    if (this == AMPLE) {
      return this;
    }
    return () -> {
      long leastBytes = bytes.getAsLong();
      Reading reading = read();
      return reading == null || reading.leastFreeBytes == 0
          ? reading
          : new Reading(
              reading.freeBytes, Math.max(reading.leastFreeBytes, leastBytes), leastBytes);
    };
  }

  /**
   * The space at one moment.
   *
   * @param freeBytes that can still be written
   * @param leastFreeBytes that are to be left free
   * @param compactionBytes the part of those that the engine needs to give space back
   */
  record Reading(long freeBytes, long leastFreeBytes, long compactionBytes) {
    public Reading(long freeBytes, long leastFreeBytes) {
      this(freeBytes, leastFreeBytes, 0);
    }
  }
}
