package io.cartwheel.storage;

/**
 * An estimate of the space that a store takes.
 *
 * @param sizeBytes of its files
 * @param reclaimableBytes the part of that which a {@link Compaction} would give back
 */
public record DiskUsage(long sizeBytes, long reclaimableBytes) {
  /** Of a store that has nothing to give back, or cannot tell. */
  public static final DiskUsage NONE = new DiskUsage(0, 0);

  /** Of files of this size that would take {@code liveBytes} after a compaction. */
  public static DiskUsage ofLive(long sizeBytes, long liveBytes) {
    return new DiskUsage(sizeBytes, Math.max(0, sizeBytes - liveBytes));
  }

  public DiskUsage plus(DiskUsage other) {
    return new DiskUsage(sizeBytes + other.sizeBytes, reclaimableBytes + other.reclaimableBytes);
  }
}
