package io.cartwheel.cluster.reap;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Some dead rows of one partition on their way out: how far they are, and who has answered. */
final class Reaping {
  /** How far the reaping is. */
  enum State {
    /** This node brings the rows to its own disk. */
    STORING,
    /** This node asks the other owners. */
    ASKING,
    /**
     * All owners have the rows and nothing else; this node waits for whatever was under way before.
     */
    WAITING,
    /** The wait is over; the rows are read again and forgotten, one reaping after the other. */
    FORGETTING
  }

  final int partition;
  final long epoch;

  /** Whether the rows were found by their positions, and not by a walk. */
  final boolean isScattered;

  /** The hybrid time of the latest write among the rows. */
  final long writtenTime;

  /** All owners but this node, and one node of each other site. */
  final List<NodeName> others;

  /** The rows that all who have answered hold just like this; empty once all have answered. */
  ReapableRows rows;

  /** Null until all have answered. */
  @Nullable ConfirmedRows confirmed;

  /** The open calls to the other owners, closed when the reaping ends. */
  final List<Long> calls = new ArrayList<>(2);

  private final Set<NodeName> silent;
  private State state = State.STORING;

  /** When the current state began, by both clocks. */
  private long sinceNanos;

  private long sinceMillis;

  Reaping(
      int partition, long epoch, List<NodeName> others, ReapableRows rows, boolean isScattered) {
    this.partition = partition;
    this.epoch = epoch;
    this.isScattered = isScattered;
    this.others = others;
    this.rows = rows;
    this.writtenTime =
        rows.keyed().stream().mapToLong(row -> row.row().latestTime()).max().orElse(0);
    this.silent = new LinkedHashSet<>(others);
  }

  /** Those that have been asked and have not answered. */
  Set<NodeName> unanswered() {
    return state == State.ASKING ? silent : Set.of();
  }

  State state() {
    return state;
  }

  void enter(State next, long nanos, long millis) {
    state = next;
    sinceNanos = nanos;
    sinceMillis = millis;
  }

  /**
   * An owner has answered.
   *
   * @param confirmed the entries of which it holds what was asked, and nothing else
   * @return whether all owners have answered now
   */
  boolean onConfirmed(NodeName from, Set<EntryId> confirmed) {
    if (state != State.ASKING || !silent.remove(from)) {
      return false;
    }
    rows.retain(confirmed);
    return silent.isEmpty();
  }

  /**
   * Whether the current state has lasted this long, both by the monotonic clock, which nobody sets,
   * and by the cluster's, which tells when messages are too old.
   */
  boolean hasLasted(long forMillis, long nanos, long millis) {
    return nanos - sinceNanos >= forMillis * 1_000_000 && millis - sinceMillis >= forMillis;
  }
}
