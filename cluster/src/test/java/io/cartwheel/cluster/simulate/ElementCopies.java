package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.replica.RowProbe;
import io.cartwheel.cluster.replica.rows.disk.RecordDecoder;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.Frontier;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.VersionVector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * What each disk knows of each value, and since when. After every batch: no value has gone from an
 * owner without a reason, and none is back.
 */
final class ElementCopies {
  private static final long NEVER = Long.MAX_VALUE;

  /** What can be known of a value. */
  enum Fact {
    /** It was written; it may have ended since. */
    WRITTEN,
    /** It has been removed or overwritten. */
    ENDED
  }

  /** Which disks know one fact. */
  static final class Spread {
    private final long[] sinceNanos;

    /** How many disks have lost it. */
    int losses;

    /** How the last of them did. */
    Excuse loss;

    /** When an owner first forgot it on purpose. */
    long reapedNanos = NEVER;

    private Spread(int nodes) {
      sinceNanos = new long[nodes];
      Arrays.fill(sinceNanos, NEVER);
    }

    boolean isAt(int node) {
      return sinceNanos[node] != NEVER;
    }

    /** How many of these nodes have known it ever since a time. */
    int among(List<Integer> nodes, long nanos) {
      int count = 0;
      for (int node : nodes) {
        count += sinceNanos[node] < nanos ? 1 : 0;
      }
      return count;
    }

    boolean isReaped() {
      return reapedNanos != NEVER;
    }
  }

  private final Run run;
  private final SimulatedTime time;
  private final ElementHistory history;
  private final LongSupplier latestMillis;
  private final Map<ElementValue, List<Spread>> spreads = new HashMap<>();

  /** Those that some disk has stored, under their elements and under their keys. */
  private final Map<EntryId, List<ElementValue>> stored = new LinkedHashMap<>();

  /** By node, its rows; and the last loss of its disk. */
  private final List<Map<EntryId, Row>> rows = new ArrayList<>();

  private final Excuse[] lastLoss;

  /** By node, the dead heads under which elements have been stored ever since they died. */
  private final List<Set<EntryId>> occupied = new ArrayList<>();

  /** Whose each dot is. */
  private final Map<Dot, Visit> minted = new HashMap<>();

  /** By actor, the last visit before its node let go of one of its values. */
  private final Map<Long, Integer> retired = new HashMap<>();

  /** Those that the present batch concerns. */
  private final Set<ElementValue> touched = new LinkedHashSet<>();

  /**
   * @param latestMillis no node has judged expiry by a later time
   */
  ElementCopies(Run run, SimulatedTime time, ElementHistory history, LongSupplier latestMillis) {
    this.run = run;
    this.time = time;
    this.history = history;
    this.latestMillis = latestMillis;
    this.lastLoss = new Excuse[run.nodes()];
    while (rows.size() < run.nodes()) {
      rows.add(new LinkedHashMap<>());
      occupied.add(new HashSet<>());
    }
  }

  Spread of(ElementValue value, Fact fact) {
    return spreads
        .computeIfAbsent(value, any -> List.of(new Spread(run.nodes()), new Spread(run.nodes())))
        .get(fact == Fact.WRITTEN ? 0 : 1);
  }

  /** All that a disk holds; not to be changed. */
  Map<EntryId, Row> rows(int node) {
    return rows.get(node);
  }

  Row row(int node, EntryId id) {
    return rows(node).getOrDefault(id, Row.EMPTY);
  }

  /** A row is a part of the present batch. */
  void onWrite(int node, EntryId id, Row row) {
    if (id instanceof Key && run.plan().reaps() && !row.sameDots(row(node, id))) {
      onHead(node, id, row);
    }
    row.siblings().stream().filter(Sibling::isCollection).forEach(history::onHeadStored);
    if (id instanceof Key) {
      row.siblings().forEach(history::onKeyVersionStored);
    }
    Frontier floor = row(node, id).elements().floor();
    rows(node).compute(id, (any, before) -> row.isEmpty() ? null : row);
    if (id instanceof ElementId) {
      row.siblings().forEach(sibling -> name(id, sibling));
      checkContext(id, row.context());
    }
    if (id instanceof ElementId || !floor.equals(row.elements().floor())) {
      for (ElementValue value : stored.getOrDefault(id, List.of())) {
        touched.add(value);
        if (!value.stored.isCoveredBy(floor) && value.stored.isCoveredBy(row.elements().floor())) {
          checkFloorMayPass(node, value);
        }
      }
    }
  }

  private void onHead(int node, EntryId key, Row head) {
    // Heads go for other reasons too, where they are handed on.
    boolean isReaped =
        head.isEmpty()
            && !run.plan().has(Fault.MOVED)
            && run.ownersOf(History.text(key.key())).contains(node);
    if (occupied.get(node).remove(key) && isReaped && lastLoss[node] == null) {
      throw new Violation("n" + node + " reaps the floor of " + key + " before its elements");
    }
    if (!head.elements().isEmpty() && head.liveCount(0) == 0) {
      occupied.get(node).add(key);
    }
  }

  private void name(EntryId id, Sibling sibling) {
    if (sibling.form() != Sibling.Form.VALUE) {
      return;
    }
    Element element =
        Element.of(ElementKind.of(id.element()), id.element(), Row.EMPTY.with(sibling));
    ElementValue value = history.value(element.value());
    if (value.stored == null) {
      value.stored = sibling;
      checkDot(value);
      stored.computeIfAbsent(id, any -> new ArrayList<>()).add(value);
      stored.computeIfAbsent(Key.of(id), any -> new ArrayList<>()).add(value);
      // A DEL may have overtaken it.
      for (int node = 0; node < run.nodes(); node++) {
        look(node, value, null);
      }
    }
    if (!value.stored.equals(sibling) || !value.id.equals(id)) {
      throw new Violation(value + " is also stored as " + sibling);
    }
  }

  /** A dot covers all earlier ones of its actor, so its node must still have what they wrote. */
  private void checkDot(ElementValue value) {
    Visit first = minted.computeIfAbsent(value.stored.dot(), any -> value.by);
    if (first != value.by) {
      throw new Violation(value + " has the dot of " + first);
    }
    if (value.by.number > retired.getOrDefault(value.stored.actor(), Integer.MAX_VALUE)) {
      throw new Violation(value + " is of an actor whose earlier values its node has let go");
    }
  }

  /** With the dot of a write to other elements, it would cover what its node may never have had. */
  private void checkContext(EntryId id, VersionVector context) {
    // Any write may remove fields that have expired.
    for (int i = 0; i < context.size() && ElementKind.of(id.element()) != ElementKind.FIELD; i++) {
      Visit by = minted.get(new Dot(context.actorAt(i), context.counterAt(i)));
      if (by != null && !hasWritten(by, id)) {
        throw new Violation("an element that " + by + " has not written is stored with its dot");
      }
    }
  }

  /** During a catch-up, a delete gives a tombstone to each element that it has found. */
  private boolean hasWritten(Visit by, EntryId id) {
    return by.put.stream().anyMatch(value -> value.id.equals(id))
        || (by.deletes
            && stored.getOrDefault(id, List.of()).stream().anyMatch(old -> by.follows(old.by)));
  }

  /**
   * A floor travels without the rows: unless it deletes a value, no owner may still rely on that.
   */
  private void checkFloorMayPass(int node, ElementValue value) {
    long nowMillis = latestMillis.getAsLong();
    if (run.plan().has(Fault.MOVED) || history.isDeleted(value, nowMillis)) {
      return;
    }
    long endedNanos =
        value.ends.stream().mapToLong(end -> end.by().request.begun.nanos()).min().orElse(0);
    for (int owner : run.ownersOf(value.by.key)) {
      // Who has ended it and raised the floor in one turn stores both in this very batch.
      boolean isInBatch =
          owner == node && value.ends.stream().anyMatch(end -> end.by().place.node() == node);
      if (!isInBatch
          && lastLoss[owner] == null
          && of(value, Fact.WRITTEN).sinceNanos[owner] < endedNanos
          && !of(value, Fact.ENDED).isAt(owner)) {
        throw new Violation("a floor passes " + value + ", whose end n" + owner + " has not got");
      }
    }
  }

  /** The present batch is whole. */
  void onApplied(int node) {
    for (ElementValue value : touched) {
      Spread ended = of(value, Fact.ENDED);
      boolean hadEnded = ended.isAt(node);
      boolean wasLive = of(value, Fact.WRITTEN).isAt(node) && !hadEnded;
      look(node, value, null);
      if (wasLive
          && node == value.by.place.node()
          && row(node, value.id).isEmpty()
          && !history.isAccountedFor(value, other -> other != value, latestMillis.getAsLong())) {
        retired.putIfAbsent(value.stored.actor(), history.lastVisit());
      }
      if (hadEnded != ended.isAt(node) && run.ownersOf(value.by.key).contains(node)) {
        if (hadEnded) {
          onForgotten(node, value);
        } else if (wasLive) {
          checkHasGoneRightly(node, value);
        }
      }
    }
    touched.clear();
    occupied
        .get(node)
        .removeIf(key ->
            rows(node).keySet().stream()
                .noneMatch(id -> id instanceof ElementId && Key.of(id).equals(key)));
  }

  private void onForgotten(int node, ElementValue value) {
    if (isLive(node, value) && !run.oracle().mayComeBack(value.by.key)) {
      throw new Violation(value + " lives again on the disk of n" + node);
    }
    if (run.plan().reaps()) {
      for (Fact fact : Fact.values()) {
        of(value, fact).reapedNanos = Math.min(of(value, fact).reapedNanos, time.monotonicNanos());
      }
    }
  }

  private void checkHasGoneRightly(int node, ElementValue value) {
    Predicate<ElementValue> isThere =
        one ->
            isLive(node, one)
                || (one != value && lastLoss[node] != null && isLost(one, Fact.WRITTEN));
    if (!history.isAccountedFor(value, isThere, latestMillis.getAsLong())) {
      throw new Violation(
          value + " goes from the disk of n" + node + ", and nothing there has ended it");
    }
  }

  /** Whether a disk has lost the fact; that is counted as an excuse. */
  boolean isLost(ElementValue value, Fact fact) {
    Excuse loss = of(value, fact).loss;
    return loss != null && run.oracle().excuses().excuse(loss);
  }

  /** A disk has lost rows. */
  void onLost(int node, Excuse how) {
    lastLoss[node] = how;
    rows(node).clear();
    disk(node)
        .rows(RowProbe.ROWS)
        .forEach((at, record) ->
            RowProbe.unpack(at, record)
                .forEach((place, row) ->
                    rows(node).put(RecordDecoder.entryAt(place), RowProbe.row(row).row())));
    stored.values().forEach(values -> values.forEach(value -> look(node, value, how)));
  }

  private LoggedDisk disk(int node) {
    return run.machines().get(node).disk;
  }

  private void look(int node, ElementValue value, Excuse loss) {
    for (Fact fact : Fact.values()) {
      Spread spread = of(value, fact);
      boolean knows = knows(value, fact, id -> row(node, id));
      if (!knows && spread.isAt(node) && loss != null) {
        spread.losses++;
        spread.loss = loss;
      }
      spread.sinceNanos[node] =
          knows ? Math.min(spread.sinceNanos[node], time.monotonicNanos()) : NEVER;
    }
  }

  private boolean isLive(int node, ElementValue value) {
    return value.stored != null
        && knows(value, Fact.WRITTEN, id -> row(node, id))
        && !knows(value, Fact.ENDED, id -> row(node, id));
  }

  /** How many disks know a fact; or would after a crash. */
  int holders(ElementValue value, Fact fact, boolean afterCrash) {
    return (int)
        IntStream.range(0, run.nodes())
            .filter(of(value, fact)::isAt)
            .filter(node ->
                !afterCrash
                    || knows(
                        value,
                        fact,
                        id ->
                            RowProbe.row(id, place -> disk(node).syncedRow(RowProbe.ROWS, place))
                                .row()))
            .count();
  }

  private static boolean knows(ElementValue value, Fact fact, Function<EntryId, Row> disk) {
    Row row = disk.apply(value.id);
    return value.stored.isCoveredBy(disk.apply(Key.of(value.id)).elements().floor())
        || (row.context().covers(value.stored)
            && (fact == Fact.WRITTEN || !row.siblings().contains(value.stored)));
  }
}
