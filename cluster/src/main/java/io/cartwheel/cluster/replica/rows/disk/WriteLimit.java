package io.cartwheel.cluster.replica.rows.disk;

import io.cartwheel.cluster.environment.DiskSpace;
import org.jspecify.annotations.NullMarked;

/**
 * How much the node may write without taking the room that a compaction needs. A tombstone frees
 * nothing until it is compacted, so deletes alone could take that room, and the disk would stay
 * full for good. They may use the part of the reserve beyond it. Then all writes wait for a
 * compaction.
 *
 * <p>Each compaction earns a small credit whatever the disk says, because deletes are also the only
 * way out once another program has taken the room. All amounts are positions in the count of bytes
 * that the node has written. Pure.
 */
@NullMarked
final class WriteLimit {
  /** A byte takes room in the log and in the engine, and adds to the room for a compaction. */
  private static final int COPIES = 3;

  /**
   * One part in this many of the room is handed out at a time, so that no estimate matters much.
   */
  private static final int PARTS = 8;

  private long compactedBytes;

  /**
   * The position up to which batches may be committed.
   *
   * @param writtenBytes the position at the time of the reading
   * @param leftBytes the free space, less what waits in memory
   */
  long of(long writtenBytes, long leftBytes, DiskSpace.Reading reading) {
    if (reading.compactionBytes() == 0) {
      return Long.MAX_VALUE;
    }
    long creditBytes = Math.ceilDiv(reading.deletesBytes(), PARTS);
    long roomBytes = leftBytes - reading.compactionBytes();
    long byRoom = roomBytes > COPIES * creditBytes ? writtenBytes + roomBytes / PARTS : 0;
    return Math.max(byRoom, compactedBytes + creditBytes);
  }

  /** A compaction has ended that covered everything up to this position. */
  void onCompacted(long writtenBytes) {
    compactedBytes = Math.max(compactedBytes, writtenBytes);
  }
}
