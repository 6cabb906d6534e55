package io.cartwheel.cluster.reap;

import io.cartwheel.cluster.message.Message.KeyedRow;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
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

  /** Rows by their entries, in order. */
  static final class Rows {
    private final Map<EntryId, Row> rows = new LinkedHashMap<>();

    /** Whether two rows have the same siblings and hide the same writes. */
    static boolean isSame(Row one, Row other) {
      return one.sameDots(other)
          && one.context().covers(other.context())
          && other.context().covers(one.context());
    }

    /** Whether nothing can ever live in the row. */
    static boolean isBare(Row row) {
      return row.siblings().stream().noneMatch(Sibling::hasValue);
    }

    /**
     * Leaves out the rows that have changed meanwhile.
     *
     * @param stored the current rows, in the order of {@link #entries}
     * @return {@code stored}
     */
    List<StoredRow> keepUnchanged(List<StoredRow> stored) {
      Iterator<StoredRow> current = stored.iterator();
      for (Iterator<Row> known = rows.values().iterator(); known.hasNext(); ) {
        if (!isSame(current.next().row(), known.next())) {
          known.remove();
        }
      }
      return stored;
    }

    void put(EntryId entry, Row row) {
      rows.put(entry, row);
    }

    void remove(EntryId entry) {
      rows.remove(entry);
    }

    void retain(Set<EntryId> keys) {
      rows.keySet().retainAll(keys);
    }

    List<EntryId> entries() {
      return List.copyOf(rows.keySet());
    }

    /** The row of an entry, or null. */
    @Nullable Row of(EntryId entry) {
      return rows.get(entry);
    }

    int size() {
      return rows.size();
    }

    boolean isEmpty() {
      return rows.isEmpty();
    }

    List<KeyedRow> keyed() {
      List<KeyedRow> keyed = new ArrayList<>(rows.size());
      rows.forEach((entry, row) -> keyed.add(new KeyedRow(entry, row)));
      return List.copyOf(keyed);
    }
  }

  final int partition;
  final long epoch;

  /** All owners but this node. */
  final List<NodeName> others;

  /** The rows that all who have answered hold just like this; empty once all have answered. */
  Rows rows;

  /** Null until all have answered. */
  @Nullable ConfirmedRows confirmed;

  /** The open calls to the other owners, closed when the reaping ends. */
  final List<Long> calls = new ArrayList<>(2);

  private final Set<NodeName> silent;
  private State state = State.STORING;

  /** When the current state began, by both clocks. */
  private long sinceNanos;

  private long sinceMillis;

  Reaping(int partition, long epoch, List<NodeName> others, Rows rows) {
    this.partition = partition;
    this.epoch = epoch;
    this.others = others;
    this.rows = rows;
    this.silent = new LinkedHashSet<>(others);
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
