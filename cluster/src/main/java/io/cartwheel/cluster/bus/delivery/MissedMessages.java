package io.cartwheel.cluster.bus.delivery;

import io.cartwheel.cluster.message.ClusterEvent;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Sums up, in bounded memory, what a stream has dropped for a node's subscribers. For one thread.
 */
@NullMarked
final class MissedMessages {
  /** If the channels' names take more, all subscribers count as affected. */
  private static final int MAX_BYTES = 16 << 10;

  private final SortedSet<byte[]> channels = new TreeSet<>(Arrays::compare);
  private long sizeBytes;
  private boolean hasEvents;
  private long latestNanos;

  /** Whether messages were dropped without a record of their channels and times. */
  private boolean isUnrecorded;

  /** Counts the additions, so that a report can tell whether it is still complete. */
  private long additions;

  void add(ClusterEvent.ForSubscribers notice, long nowNanos) {
    additions++;
    latestNanos = nowNanos;
    if (!(notice instanceof ClusterEvent.Published message)) {
      hasEvents = true;
    } else {
      addChannel(message.channel());
    }
  }

  /** Adds these channels, or all if they are null. */
  void addChannels(@Nullable List<byte[]> names, long nowNanos) {
    additions++;
    latestNanos = nowNanos;
    if (names == null) {
      sizeBytes = MAX_BYTES + 1;
      channels.clear();
    } else {
      names.forEach(this::addChannel);
    }
  }

  private void addChannel(byte[] name) {
    if (!isOverflowing() && channels.add(name)) {
      sizeBytes += (long) ClusterEvent.OVERHEAD_BYTES + name.length;
      if (isOverflowing()) {
        channels.clear();
      }
    }
  }

  void addAll() {
    additions++;
    isUnrecorded = true;
  }

  private boolean isOverflowing() {
    return sizeBytes > MAX_BYTES;
  }

  boolean isEmpty() {
    return sizeBytes == 0 && !hasEvents && !isUnrecorded;
  }

  long additions() {
    return additions;
  }

  ClusterEvent.Missed report(long nowNanos) {
    if (isUnrecorded) {
      return new ClusterEvent.Missed(List.of(), true, true, 0);
    }
    return new ClusterEvent.Missed(
        List.copyOf(channels), isOverflowing(), hasEvents, nowNanos - latestNanos);
  }

  /** The node has got the report that was made after so many {@link #additions}. */
  void onReported(long reportedAdditions) {
    if (reportedAdditions == additions) {
      channels.clear();
      sizeBytes = 0;
      hasEvents = false;
      isUnrecorded = false;
    }
  }
}
