package io.cartwheel.cluster.coordinate.read;

import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.RowNews;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.VersionVector;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What replicas have answered about one key: what they say together, whose values are missing, and
 * who is stale. Pure; {@link ReadTracker} decides whom to ask.
 */
final class ReadResolver {
  private final ReadTracker tracker;
  private final Row[] rows;
  private Row merged = Row.EMPTY;

  ReadResolver(ReadTracker tracker) {
    this.tracker = tracker;
    this.rows = new Row[tracker.candidates().size()];
  }

  /** Adds an answer; a later one from the same replica adds to its first. */
  void add(NodeName from, Row row, boolean current) {
    int i = tracker.candidates().indexOf(from);
    rows[i] = rows[i] == null ? row : rows[i].merge(row);
    tracker.onAnswered(from, current);
    merged = merged.merge(row);
  }

  /**
   * Takes in the whole row, as it is now, of a replica that has already answered. If its context
   * covers a sibling that it reported before and no longer holds, that sibling was overwritten
   * there. If not, the sibling was cut from the context, or lost, and only the new row counts. An
   * empty row means that the replica has handed the row on: its answer no longer counts. Nor does
   * the answer of a fallback whose row no longer covers what it reported.
   */
  void addFetched(NodeName from, Row row, boolean current) {
    int i = tracker.candidates().indexOf(from);
    boolean knowsAll = knowsAllOf(rows[i], row.context());
    if (row.isEmpty() || (!tracker.isOwner(from) && !knowsAll)) {
      withdraw(from);
      return;
    }
    boolean adds = rows[i] != null && knowsAll;
    rows[i] =
        adds
            ? new Row(row.context().join(rows[i].context()), row.siblings())
                .knowing(row.elements().join(rows[i].elements()))
            : row;
    tracker.onAnswered(from, current);
    mergeAll();
  }

  private static boolean knowsAllOf(Row told, VersionVector context) {
    return told == null || told.siblings().stream().allMatch(context::covers);
  }

  /** The replica reported a value that it cannot deliver: its answer does not count. */
  void withdraw(NodeName from) {
    rows[tracker.candidates().indexOf(from)] = null;
    tracker.onFailed(from);
    mergeAll();
  }

  /** Whether the answer of an owner counts. */
  boolean hasOwner() {
    for (int i = 0; i < rows.length; i++) {
      if (rows[i] != null && tracker.isOwner(tracker.candidates().get(i))) {
        return true;
      }
    }
    return false;
  }

  /** Drops all values; those that are wanted are fetched again at the end. */
  void omitValues() {
    for (int i = 0; i < rows.length; i++) {
      rows[i] = rows[i] == null ? null : rows[i].versionsOnly();
    }
    mergeAll();
  }

  private void mergeAll() {
    merged = Row.EMPTY;
    for (Row row : rows) {
      merged = row == null ? merged : merged.merge(row);
    }
  }

  /** What all answers say together; values may be omitted. */
  Row merged() {
    return merged;
  }

  /** An owner that has answered with the merged row, if fewer than a quorum have; else null. */
  @Nullable NodeName holderWithoutQuorum() {
    IntPredicate holds = i -> rows[i] != null && rows[i].sameDots(merged);
    if (tracker.quorum().isMetBy(tracker.candidates(), holds)) {
      return null;
    }
    return IntStream.range(0, rows.length)
        .filter(holds)
        .mapToObj(tracker.candidates()::get)
        .findFirst()
        .orElse(null);
  }

  /** Whether all answers together say more than that of this node, if it has given one. */
  boolean hasNewsFor(NodeName node) {
    int i = tracker.candidates().indexOf(node);
    return !merged.sameDots(i < 0 || rows[i] == null ? Row.EMPTY : rows[i]);
  }

  /**
   * Whether this node has answered, and lacks more than a dead row that it may have cleared away.
   */
  boolean hasMissed(NodeName node, long nowMillis) {
    int i = tracker.candidates().indexOf(node);
    return i >= 0
        && rows[i] != null
        && hasNewsFor(node)
        && (!rows[i].isEmpty() || merged.liveCount(nowMillis) > 0);
  }

  /**
   * The first live sibling whose value was omitted, and of which the reader lacks the slices that
   * it wants; or null.
   */
  @Nullable Sibling missing(long nowMillis, Predicate<Sibling> isSliced) {
    for (int i = 0; i < merged.count(); i++) {
      Sibling sibling = merged.sibling(i);
      if (sibling.form() == Sibling.Form.OMITTED
          && sibling.isLive(nowMillis)
          && !isSliced.test(sibling)) {
        return sibling;
      }
    }
    return null;
  }

  /**
   * All replicas that have answered and hold this sibling's value, in the order of the candidates.
   */
  List<NodeName> holders(Dot dot) {
    List<NodeName> holders = new ArrayList<>();
    for (int i = 0; i < rows.length; i++) {
      if (rows[i] != null
          && rows[i].siblings().stream().anyMatch(s -> s.hasValue() && s.dot().equals(dot))) {
        holders.add(tracker.candidates().get(i));
      }
    }
    return holders;
  }

  /**
   * Owners that have answered and hold other siblings than the merged row. A difference in the
   * context alone does not count, because contexts may be cut on one side. Writes younger than
   * {@code youngestMillis} do not count either, because they are already on their way. A row in
   * which nothing lives is not pushed to a replica that has none.
   */
  List<NodeName> stale(long nowMillis, long youngestMillis) {
    List<NodeName> stale = new ArrayList<>();
    for (int i = 0; i < rows.length; i++) {
      if (rows[i] != null
          && tracker.isOwner(tracker.candidates().get(i))
          && (!rows[i].sameDots(merged) || RowNews.lacksValueOf(rows[i], merged, nowMillis))
          && !(rows[i].isEmpty() && merged.liveCount(nowMillis) == 0)
          && HybridClock.millisOf(latestUnknownTo(rows[i].context())) <= youngestMillis) {
        stale.add(tracker.candidates().get(i));
      }
    }
    return stale;
  }

  /**
   * The merged row in a form that a replica may store, without omitted values. Values that expired
   * longer than {@code toleranceMillis} ago may have lost their bytes.
   *
   * @return null if any other value is missing
   */
  @Nullable Row storable(long nowMillis, long toleranceMillis) {
    List<Sibling> siblings = new ArrayList<>(merged.count());
    for (Sibling s : merged.siblings()) {
      if (s.form() != Sibling.Form.OMITTED) {
        siblings.add(s);
      } else if (s.expiryMillis() != Sibling.NO_EXPIRY
          && s.expiryMillis() + toleranceMillis <= nowMillis) {
        siblings.add(s.stripped());
      } else {
        return null;
      }
    }
    return new Row(merged.context(), List.copyOf(siblings)).knowing(merged.elements());
  }

  private long latestUnknownTo(VersionVector context) {
    VersionVector all = merged.context();
    long latest = 0;
    for (int i = 0; i < all.size(); i++) {
      if (context.counterOf(all.actorAt(i)) < all.counterAt(i)) {
        latest = Math.max(latest, all.timeAt(i));
      }
    }
    return latest;
  }
}
