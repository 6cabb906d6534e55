package io.cartwheel.cluster.coordinate.operation;

import io.cartwheel.cluster.ring.EntryId;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A write or a query at its coordinator, from its admission to its answer. It holds its share of
 * the shard's limits for that long. On the shard's loop only.
 */
public class PendingRequest {
  /** What a request takes in memory besides its bytes. */
  private static final long OVERHEAD_BYTES = 256;

  private final List<? extends EntryId> entries;
  private @Nullable Requester<?> requester;
  private @Nullable RequestShard admittedBy;
  private long reservedBytes;
  private long deadlineNanos;

  /**
   * @param deadlineNanos it is answered by this {@link RequestTime}, if only with a failure
   */
  public PendingRequest(
      List<? extends EntryId> entries, Requester<?> requester, long deadlineNanos) {
    this.entries = entries;
    this.requester = requester;
    this.deadlineNanos = deadlineNanos;
  }

  /** Admits the request unless it has been; or ends it as busy and returns false. */
  public final boolean admit(RequestShard shard) {
    if (admittedBy != null) {
      return true;
    }
    long bytes = sizeBytes();
    if (!shard.tryAdmit(bytes)) {
      refuse(shard, AttemptResult.BUSY);
      return false;
    }
    admittedBy = shard;
    reservedBytes = bytes;
    return true;
  }

  /** Ends a request for which this node is too busy. */
  public final void refuse(RequestShard shard, AttemptResult why) {
    shard.onRefused();
    end(why);
  }

  /** About how many bytes it takes until it ends. */
  public final long sizeBytes() {
    long bytes = OVERHEAD_BYTES + requester().update().valueBytes();
    for (int i = 0; i < entries.size(); i++) {
      bytes += entries.get(i).key().length + entries.get(i).element().length;
    }
    return bytes;
  }

  /** Its keys, in the order in which its update expects them. */
  public final List<? extends EntryId> entries() {
    return entries;
  }

  /** Only until it has ended. */
  public final Requester<?> requester() {
    return Objects.requireNonNull(requester, "the request has ended");
  }

  public final long deadlineNanos() {
    return deadlineNanos;
  }

  /** As {@link Deadline#hasPassed(int, boolean)}, for a wait that began then. */
  public final boolean hasTimedOut(
      RequestTime time, long begunMachineNanos, int neededNodes, boolean mayAwaitDisk) {
    if (deadlineNanos <= time.nanos()
        && time.grantsMoreTime(begunMachineNanos, neededNodes, mayAwaitDisk)) {
      deadlineNanos = time.extended(deadlineNanos, Long.MAX_VALUE);
    }
    return deadlineNanos <= time.nanos();
  }

  public final boolean isEnded() {
    return requester == null;
  }

  /** Tells the requester, and lets go of the update with its values; later calls are ignored. */
  public void end(AttemptResult how) {
    Requester<?> waiting = requester;
    if (waiting != null) {
      requester = null;
      if (admittedBy != null) {
        admittedBy.onReleased(reservedBytes);
      }
      waiting.onEnded(how);
    }
  }

  /** When the last of them is answered, at the latest. */
  public static long lastDeadlineNanos(List<? extends PendingRequest> requests) {
    long last = Long.MIN_VALUE;
    for (int i = 0; i < requests.size(); i++) {
      last = Math.max(last, requests.get(i).deadlineNanos());
    }
    return last;
  }
}
