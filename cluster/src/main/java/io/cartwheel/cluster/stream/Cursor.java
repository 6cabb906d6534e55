package io.cartwheel.cluster.stream;

import io.cartwheel.cluster.ring.StorageKey;

/**
 * How far the streams of one partition from one source have come. All pages before its place are
 * committed here, but may not be on the disk yet. On the shard's loop only.
 */
public final class Cursor {
  private final StorageKey start;
  private final StorageKey end;
  private final PageSize pageSize;
  private StorageKey place;
  private boolean isCancelled;
  private boolean lacksRow;
  private boolean isLockedOut;

  /** At the start of the partition. */
  public Cursor(int partition, int partitions) {
    this(partition, partitions, PageSize.largest());
  }

  /**
   * @param pageSize may be shared by the cursors of one link
   */
  public Cursor(int partition, int partitions, PageSize pageSize) {
    this.pageSize = pageSize;
    this.start = StorageKey.startOf(partition, partitions);
    this.end = StorageKey.endOf(partition, partitions);
    this.place = start;
  }

  public StorageKey place() {
    return place;
  }

  StorageKey end() {
    return end;
  }

  public void moveTo(StorageKey further) {
    place = further;
    lacksRow = false;
  }

  public boolean isAtEnd() {
    return place.equals(end);
  }

  /** The part of the partition's positions that lies ahead, from 0 to 1. */
  public double shareLeft() {
    return share(place, end);
  }

  double share(StorageKey from, StorageKey to) {
    return (positionOf(to) - positionOf(from)) / (positionOf(end) - positionOf(start));
  }

  private static double positionOf(StorageKey place) {
    return (double) (place.position() >>> 1);
  }

  /** The pages so far no longer count; a stream that uses the cursor ends. */
  public void cancel() {
    isCancelled = true;
  }

  public boolean isCancelled() {
    return isCancelled;
  }

  /** A large row at its place has not come. */
  void onRowMissing() {
    lacksRow = true;
  }

  /** Whether a lock at the source keeps a stream from starting. */
  public void setLockedOut(boolean now) {
    isLockedOut = now;
  }

  /** Whether it may not move for long, although the source answers. */
  public boolean isStuck() {
    return lacksRow || isLockedOut;
  }

  PageSize pageSize() {
    return pageSize;
  }
}
