package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Sibling;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/**
 * All that was done to collections. What happened before what follows from the messages alone
 * (Lamport, "Time, Clocks, and the Ordering of Events", 1978): no floor is believed, and a context
 * only as to which deadlines a visit has found.
 */
final class ElementHistory {
  final List<ElementRequest> requests = new ArrayList<>();
  private final List<ElementValue> values = new ArrayList<>();
  private final Map<RequestId, ElementRequest> named = new HashMap<>();
  private final Map<String, List<Visit>> visitsOfKey = new TreeMap<>();
  private final Map<String, List<ElementValue>> valuesOfKey = new TreeMap<>();

  /** By node, a vector clock of visits. */
  private final int[][] heard;

  private int visits;

  ElementHistory(int nodes) {
    this.heard = new int[nodes][nodes];
  }

  void onSent(int from, int to) {
    Arrays.setAll(heard[to], node -> Math.max(heard[to][node], heard[from][node]));
  }

  void onNamed(ElementRequest request, RequestId id) {
    named.put(id, request);
  }

  void onHeadStored(Sibling head) {
    ElementRequest request = named.get(head.request());
    if (request != null) {
      request.storedHead = head;
    }
  }

  void onKeyVersionStored(Sibling version) {
    ElementRequest request = named.get(version.request());
    if (request != null) {
      request.storedKeyVersion = version;
    }
  }

  /** The deadlines that were set without a value's write knowing of them, and lie after it. */
  LongStream unknownDeadlines(ElementValue value) {
    long writtenMillis = value.stored == null ? 0 : HybridClock.millisOf(value.stored.time());
    return visitsOf(value.by.key).stream()
        .filter(visit ->
            visit.request.kind == ElementRequest.Kind.EXPIRE
                && visit.mayTakeEffect
                && !value.by.hasFoundHeadOf(visit))
        .mapToLong(visit -> visit.expiryMillis)
        .filter(millis -> millis > Math.min(writtenMillis, value.by.nowMillis));
  }

  /** A visit that counts for nothing until it is {@linkplain #add added}. */
  Visit begin(ElementRequest request, String key, Decision.Place place, long nowMillis) {
    heard[place.node()][place.node()] = ++visits;
    return new Visit(request, key, place, nowMillis, heard[place.node()].clone());
  }

  ElementValue newValue(Visit by, byte[] storedName, long expiryMillis) {
    ElementValue value = new ElementValue(values.size(), by, storedName, expiryMillis);
    values.add(value);
    by.put.add(value);
    return value;
  }

  /** A visit has run to its end. A process carries out only its last one, but for overwrites. */
  void add(Visit visit) {
    for (Visit earlier : visit.request.visits) {
      if (earlier.key.equals(visit.key)
          && earlier.place.equals(visit.place)
          && !visit.request.kind.overwrites()
          && !visit.request.overwritesElements()) {
        cancel(earlier);
      }
    }
    visit.mayTakeEffect = visit.request.outcome != Request.Outcome.REFUSED;
    visit.request.visits.add(visit);
    visitsOf(visit.key).add(visit);
    valuesOf(visit.key).addAll(visit.put);
  }

  /** A visit must not take effect. */
  void cancel(Visit visit) {
    visit.mayTakeEffect = false;
    if (visit.put.stream().anyMatch(value -> value.stored != null)) {
      throw new Violation(visit + " is stored, but refused or run again");
    }
  }

  /** The value that somebody shows or stores. */
  ElementValue value(byte[] bytes) {
    ElementValue value = values.get(ElementValue.numberIn(bytes));
    if (!value.by.mayTakeEffect) {
      throw new Violation(value + " takes effect, but was refused or run again");
    }
    return value;
  }

  /** The number of the latest visit. */
  int lastVisit() {
    return visits;
  }

  List<String> keys() {
    return List.copyOf(visitsOfKey.keySet());
  }

  /** In the order in which they ran. */
  List<Visit> visitsOf(String key) {
    return visitsOfKey.computeIfAbsent(key, any -> new ArrayList<>());
  }

  List<ElementValue> valuesOf(String key) {
    return valuesOfKey.computeIfAbsent(key, any -> new ArrayList<>());
  }

  /**
   * Whether a value is there, or has gone rightly: removed by who saw it, deleted or left to expire
   * by a write that came after it, or overwritten by a value of which the same holds.
   */
  boolean isAccountedFor(ElementValue value, Predicate<ElementValue> isThere, long nowMillis) {
    return isAccountedFor(value, isThere, nowMillis, new BitSet());
  }

  private boolean isAccountedFor(
      ElementValue value, Predicate<ElementValue> isThere, long nowMillis, BitSet tried) {
    if (isThere.test(value)) {
      return true;
    }
    if (tried.get(value.number)) {
      return false;
    }
    tried.set(value.number);
    for (ElementValue.End end : value.ends) {
      if (end.by().mayTakeEffect
          && (end.successor() == null
              || isAccountedFor(end.successor(), isThere, nowMillis, tried))) {
        return true;
      }
    }
    return isDeleted(value, nowMillis) || hasExpired(value, nowMillis);
  }

  /** Whether it may have gone with its whole collection. */
  boolean isDeleted(ElementValue value, long nowMillis) {
    return isFollowed(
            value, visit -> (visit.deletes && visit != value.by) || visit.expiryMillis <= nowMillis)
        || unknownDeadlines(value).anyMatch(millis -> millis <= nowMillis);
  }

  /** Whether such a write has the value in its past, or has made it. */
  boolean isFollowed(ElementValue value, Predicate<Visit> such) {
    for (Visit visit : visitsOf(value.by.key)) {
      if (visit.writes && visit.mayTakeEffect && visit.follows(value.by) && such.test(visit)) {
        return true;
      }
    }
    return false;
  }

  /** Of concurrent values the latest counts, with its expiry. */
  private boolean hasExpired(ElementValue value, long nowMillis) {
    return value.expiryMillis <= nowMillis
        || valuesOf(value.by.key).stream()
            .anyMatch(other ->
                other.expiryMillis <= nowMillis
                    && other.name.equals(value.name)
                    && other.by.mayTakeEffect
                    && (other.stored == null
                        || value.stored == null
                        || other.stored.isLaterThan(value.stored)));
  }
}
