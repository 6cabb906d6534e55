package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.version.Sibling;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * While nothing fails, a collection is a map with an expiry, to which one thing is done after the
 * other.
 */
final class ElementSequence {
  private final Map<String, ElementValue> elements = new TreeMap<>();
  private long expiryMillis = Long.MAX_VALUE;

  private ElementSequence() {}

  /** Replays the visits of a key, up to the first of which nobody knows whether it took effect. */
  static void check(List<Visit> visits) {
    ElementSequence model = new ElementSequence();
    for (Visit visit : inOrderOfEffect(visits)) {
      if (visit.isAcknowledged && !visit.request.runsAnywhere()) {
        model.expire(visit.nowMillis);
        model.compare(visit);
        model.apply(visit);
      } else if (visit.writes
          && visit.mayTakeEffect
          && visit.request.outcome != Request.Outcome.OK) {
        return;
      }
    }
  }

  /**
   * A read of a pack runs on the copy that it took at its start, so it precedes the writes that
   * have run since then.
   */
  private static List<Visit> inOrderOfEffect(List<Visit> visits) {
    List<Visit> ordered = new ArrayList<>();
    for (Visit visit : visits) {
      int place = 0;
      while (place < ordered.size() && !isOvertaken(visit, ordered.get(place))) {
        place++;
      }
      ordered.add(place, visit);
    }
    return ordered;
  }

  private static boolean isOvertaken(Visit read, Visit write) {
    return read.request.kind == ElementRequest.Kind.READ
        && write.writes
        && read.request.number < write.begunRequests
        && write.request.keys.size() == 1
        && write.request.storedKeyVersion != null
        && !read.head.context().covers(write.request.storedKeyVersion);
  }

  private void expire(long nowMillis) {
    elements.values().removeIf(value -> Math.min(value.expiryMillis, expiryMillis) <= nowMillis);
    expiryMillis = elements.isEmpty() ? Long.MAX_VALUE : expiryMillis;
  }

  private void compare(Visit visit) {
    visit.saw.forEach((name, values) -> {
      if (!values.equals(Stream.ofNullable(elements.get(name)).toList())) {
        throw unlike(visit, values, elements.get(name));
      }
    });
    if (visit.sawAll && visit.saw.size() != elements.size()) {
      throw unlike(visit, visit.saw.values(), elements.values());
    }
    Sibling head = visit.collection();
    if (!elements.isEmpty()
        && (head == null || Visit.deadline(head.expiryMillis()) != expiryMillis)) {
      throw unlike(visit, visit.head, "a head until " + expiryMillis);
    }
  }

  private void apply(Visit visit) {
    if (visit.deletes) {
      elements.clear();
      expiryMillis = Long.MAX_VALUE;
    }
    visit.ended.forEach(value -> elements.remove(value.name));
    visit.put.forEach(value -> elements.put(value.name, value));
    expiryMillis = visit.request.kind.isOfTheHead() ? visit.expiryMillis : expiryMillis;
  }

  private static Violation unlike(Visit visit, Object shown, Object expected) {
    return new Violation(
        visit + " is shown " + shown + ", not " + expected + ", though nothing ever failed");
  }
}
