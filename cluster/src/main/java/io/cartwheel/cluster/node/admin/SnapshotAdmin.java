package io.cartwheel.cluster.node.admin;

import io.cartwheel.cluster.ring.NodeName;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * This node's part in a backup. The backup calls {@link #hold}, {@link #settle}, {@link #take},
 * {@link #settle} and {@link #release}, each on all nodes before the next, and then reads the
 * snapshots; the README of {@code server.backup} says why. A node serves one backup at a time,
 * which names itself by an ID. Safe for use by all threads.
 */
public interface SnapshotAdmin {
  /** The longest that a backup can hold writes. */
  int MAX_HOLD_MILLIS = 10_000;

  /** Gets the outcome of a step: one call, on any thread. */
  interface Callback<T> {
    void onDone(T value);

    /** The step has failed; a new attempt at the backup may succeed. */
    void onFailed(String reason);

    static <T> Callback<T> of(Consumer<T> done, Consumer<String> failed) {
      return new Callback<>() {
        @Override
        public void onDone(T value) {
          done.accept(value);
        }

        @Override
        public void onFailed(String reason) {
          failed.accept(reason);
        }
      };
    }
  }

  /**
   * @param isFilled false while a new data directory still lacks rows that its peers have
   * @param salvaged the only partitions in which it lacks them; null if it may lack any, or none
   * @param reachable the peers that this node can reach
   * @param recoveredRecords how many commit records it has delivered in place of their executors
   */
  record Status(
      boolean isFilled,
      @Nullable List<Integer> salvaged,
      List<NodeName> reachable,
      long recoveredRecords) {}

  Status status();

  /** The partitions with an acknowledged write that may be on none of these nodes. Needs a ring. */
  List<Integer> uncovered(Collection<NodeName> nodes);

  /**
   * Holds new writes of several rows, and ends when those under way have been answered.
   *
   * @param millis after which the hold ends by itself, and with it this attempt at the backup
   */
  void hold(String id, int millis, Callback<Status> done);

  /** Ends when this node stores no commit record, and fails if the hold has ended. */
  void settle(String id, Callback<Status> done);

  /** Fixes the snapshot. It is dropped when the backup has been silent for a minute. */
  void take(String id, Callback<Status> done);

  /** Ends the hold. */
  void release(String id, Callback<Status> done);

  /** Reads the snapshot's next page, see {@code RowSnapshot}; empty after the last. */
  void read(String id, Callback<byte[]> done);

  /** Shows that the backup is alive, while it reads from other nodes. */
  void keep(String id, Callback<Status> done);

  /** Ends the hold and drops the snapshot, if they are this backup's. */
  void close(String id, Callback<Status> done);
}
