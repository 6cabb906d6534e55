package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.simulate.ElementCopies.Fact;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.Sibling;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Judges what clients are told of collections, as {@link Oracle} does for strings: an acknowledged
 * change is on W disks, whoever asks enough owners sees it, and it is there in the end.
 */
final class ElementOracle {
  /** Wrong clocks are no further apart. */
  private static final long MAX_APART_MILLIS = 60_000;

  final ElementHistory history;
  final ElementCopies copies;
  private final Run run;

  private long latestMillis;

  ElementOracle(Run run, SimulatedTime time) {
    this.run = run;

    this.history = new ElementHistory(run.nodes());
    this.copies = new ElementCopies(run, time, history, this::latestMillis);
  }

  /** How one process executes requests. */
  Update.Decoder decoder(Decision.Place place) {
    return bytes ->
        new ElementUpdate(
            history.requests.get(Integer.parseInt(History.text(bytes))),
            place,
            this,
            run.plan().seed());
  }

  private long latestMillis() {
    latestMillis = Math.max(latestMillis, run.nowMillis());
    return latestMillis + (run.plan().clocksAreRight() ? 0 : MAX_APART_MILLIS);
  }

  private Keyspace keyspaceOf(String key) {
    return run.oracle().history().keyspaceOf(key);
  }

  /** A coordinator has run a request on a key. */
  void onVisited(Visit visit) {
    run.oracle()
        .log(() ->
            visit
                + " saw "
                + visit.saw.values().stream().map(ElementOracle::numbers).toList()
                + " under "
                + visit.head
                + ", puts "
                + numbers(visit.put)
                + ", ends "
                + numbers(visit.ended)
                + " at "
                + visit.nowMillis
                + ", expiry "
                + visit.expiryMillis);
    visit.begunRequests = history.requests.size();
    latestMillis = Math.max(latestMillis, visit.nowMillis);
    long nowMillis = latestMillis();
    List<Integer> owners = run.ownersOf(visit.key);
    for (ElementValue value : history.valuesOf(visit.key)) {
      if (value.stored == null) {
        continue;
      }
      if (visit.shows(value)) {
        checkMayBeShown(visit, value, owners);
        checkExpiry(visit, value);
      } else if ((visit.sawAll || visit.saw.containsKey(value.name))
          && value.by.isAcknowledged
          && meets(visit, copies.of(value, Fact.WRITTEN), owners)
          && !history.isAccountedFor(value, visit::shows, nowMillis)
          && isByOwners(visit)) {
        throw new Violation(visit + " does not see " + value + ", though R + W > N");
      }
      if (visit.deletes
          && visit.writes
          && isSurelyDeleted(value, visit)
          && !isStillAtFallbacks(value, visit, owners)) {
        visit.ended.add(value);
      }
    }
    if (visit.collection() != null) {
      checkSettings(visit, visit.collection());
    }
    history.add(visit);
  }

  private static List<Integer> numbers(List<ElementValue> values) {
    return values.stream().map(value -> value.number).toList();
  }

  /** A plain write that is tried again spares what came after its beginning. */
  private static boolean isSurelyDeleted(ElementValue value, Visit by) {
    // An expiry may spare what a concurrent head has written.
    return (by.request.kind.overwrites() || by.head.context().size() == 1)
        && by.request.visits.isEmpty()
        && value.endedBy == null
        && by.head.context().covers(value.stored)
        && HybridClock.millisOf(value.stored.time()) < by.request.begun.hybridMillis();
  }

  /**
   * A delete removes only the elements that it has seen. The head of a later write can reach its
   * coordinator while fallbacks still hold those of an earlier one.
   */
  private boolean isStillAtFallbacks(ElementValue value, Visit by, List<Integer> owners) {
    ElementCopies.Spread written = copies.of(value, Fact.WRITTEN);
    return !written.isAt(by.place.node())
        && !meets(by, written, owners)
        && IntStream.range(0, run.nodes())
            .anyMatch(node -> !owners.contains(node) && written.isAt(node))
        && run.oracle().excuses().excuse(Excuse.FALLBACKS);
  }

  private void checkMayBeShown(Visit visit, ElementValue value, List<Integer> owners) {
    ElementCopies.Spread ended = copies.of(value, Fact.ENDED);
    if (ended.reapedNanos < visit.request.begun.nanos()
        && !run.oracle().mayComeBack(value.by.key)) {
      throw new Violation(visit + " is shown " + value + ", whose tombstone has been reaped");
    }
    if (meets(visit, ended, owners)
        && isByOwners(visit)
        && !run.oracle().mayComeBack(value.by.key)) {
      throw new Violation(visit + " is shown " + value + ", which has ended, though R + W > N");
    }
  }

  /** Of concurrent expiries the latest counts. */
  private void checkSettings(Visit visit, Sibling head) {
    List<Visit> all =
        history.visitsOf(visit.key).stream().filter(one -> one.writes && one.endsExpiry).toList();
    long shownMillis = Visit.deadline(head.expiryMillis());
    for (Visit set : all) {
      if (visit.hasFoundHeadOf(set)
          && set.request.kind.isOfTheHead()
          && set.expiryMillis > latestMillis()
          && shownMillis < set.expiryMillis
          && all.stream().noneMatch(later -> later != set && later.follows(set))) {
        throw new Violation(visit + " is shown an earlier expiry than " + set + " has set");
      }
    }
  }

  /** Only a deadline that it did not know shortens the life of a value. */
  private void checkExpiry(Visit visit, ElementValue value) {
    Sibling head = visit.collection();
    if (head != null
        && Visit.deadline(head.expiryMillis()) < value.by.expiryMillis
        && visit.head.context().covers(value.stored)
        && !history.isFollowed(value, later -> later.endsExpiry)
        && history.unknownDeadlines(value).noneMatch(millis -> millis == head.expiryMillis())
        && value.by.expiryMillis > latestMillis()) {
      throw new Violation(
          visit + " is shown an earlier expiry than " + value + " was written under");
    }
  }

  /** Whether any R owners include one that has known a fact ever since the request began. */
  private boolean meets(Visit visit, ElementCopies.Spread fact, List<Integer> owners) {
    ElementRequest.Begun begun = visit.request.begun;
    if (run.oracle().history().keyspaces.hasChanged(visit.key, begun.nanos())) {
      return false;
    }
    int knowing =
        Math.min(fact.among(owners, begun.nanos()), fact.among(begun.owners(), begun.nanos()));
    return knowing > 0 && knowing + keyspaceOf(visit.key).r() > keyspaceOf(visit.key).n();
  }

  private boolean isByOwners(Visit visit) {
    return keyspaceOf(visit.key).n() == run.nodes()
        || !run.hasLackedOwners(visit.key, keyspaceOf(visit.key).r(), visit.request.begun.nanos())
        || !run.oracle().excuses().excuse(Excuse.FALLBACKS);
  }

  /** A client has got the reply of the execution that began with this visit. */
  void onAcknowledged(ElementRequest request, int firstVisit) {
    for (Visit visit : request.visits) {
      if (visit.number == firstVisit + request.keys.indexOf(visit.key)) {
        visit.isAcknowledged = true;
        visit.put.forEach(value -> checkIsStored(visit, value, Fact.WRITTEN));
        for (ElementValue value : visit.ended) {
          value.endedBy = visit;
          checkIsStored(visit, value, Fact.ENDED);
        }
      }
    }
  }

  private void checkIsStored(Visit visit, ElementValue value, Fact fact) {
    Keyspace keyspace = keyspaceOf(visit.key);
    ElementCopies.Spread spread = copies.of(value, fact);
    int holders = copies.holders(value, fact, keyspace.fsync() == Keyspace.Fsync.ALWAYS);
    if (holders + spread.losses >= keyspace.w()
        || spread.isReaped()
        || run.oracle().mayCutContexts(visit.key)) {
      return;
    }
    // What ends in the turn that has made it is never stored.
    if (value.stored != null
        || !history.isAccountedFor(value, other -> other != value, latestMillis())) {
      throw new Violation(
          visit + " is acknowledged, but " + holders + " disks know that " + value + " is " + fact);
    }
  }

  /** All replicas are equal, and this is what they show. */
  void checkNothingIsLost(Visit last) {
    Predicate<ElementValue> isThere =
        value ->
            last.shows(value)
                || (copies.holders(value, Fact.WRITTEN, false) == 0
                    && copies.isLost(value, Fact.WRITTEN));
    for (ElementValue value : history.valuesOf(last.key)) {
      boolean isOwed =
          value.by.isAcknowledged
              || (value.movedFrom != null
                  && isMoved(value.movedFrom, value.by.request)
                  && value.by.mayTakeEffect);
      if (isOwed && !history.isAccountedFor(value, isThere, latestMillis())) {
        throw new Violation(value + " is lost");
      }
      if (last.shows(value)
          && value.endedBy != null
          && !copies.isLost(value, Fact.ENDED)
          && !run.oracle().mayComeBack(value.by.key)) {
        throw new Violation(value + " is back, after " + value.endedBy);
      }
    }
    checkStringIsKept(last);
  }

  /** Whether an item has left its list, and nothing but the one execution of a move can be why. */
  private boolean isMoved(ElementValue item, ElementRequest move) {
    return move.visits.size() == move.keys.size()
        && item.ends.size() == 1
        && copies.holders(item, Fact.ENDED, false) > 0
        && !history.isFollowed(
            item, visit -> visit.deletes || visit.expiryMillis != Long.MAX_VALUE);
  }

  /** Elements may hide what the last SET has written, but only while there are any. */
  private void checkStringIsKept(Visit last) {
    Visit set =
        history.visitsOf(last.key).stream()
            .filter(visit -> visit.deletes && visit.writes)
            .reduce(last, (a, b) -> b);
    boolean isLatest =
        run.plan().clocksAreRight()
            || keyspaceOf(last.key).conflicts() == Keyspace.Conflicts.SIBLINGS;
    if (set.request.kind == ElementRequest.Kind.SET
        && set.isAcknowledged
        && set.request.visits.size() == 1
        && isLatest
        && !last.head.exists()
        && !run.oracle().mayHaveLost(List.of(last.key), set.request.begun.nanos())) {
      throw new Violation(set + " was acknowledged and is lost");
    }
  }
}
