package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** One execution of an {@link ElementRequest} on one key: what it saw, and what it did. */
final class Visit {
  final int number;
  final ElementRequest request;
  final String key;
  final Decision.Place place;

  /** By which it judged expiry. */
  final long nowMillis;

  /** By node, the number of the last visit there of which messages may have told. */
  private final int[] past;

  /** The values of the names that it looked at, before it changed any. */
  final Map<String, List<ElementValue>> saw = new TreeMap<>();

  final List<ElementValue> put = new ArrayList<>();

  /** What it has certainly removed or overwritten. */
  final List<ElementValue> ended = new ArrayList<>();

  /** What the key's own row showed. */
  Reading head = Reading.NOTHING;

  /** How many requests had begun when it ran. */
  int begunRequests;

  /** Whether it looked at all names. */
  boolean sawAll;

  boolean deletes;
  boolean writes;

  /** Whether it sets when the key expires, or leaves no collection. */
  boolean endsExpiry;

  /** When the collection that it leaves expires; {@link Long#MAX_VALUE} for never. */
  long expiryMillis = Long.MAX_VALUE;

  /** Not if it was broken off, run again, or refused. */
  boolean mayTakeEffect;

  /** Whether its client has got this very execution's reply. */
  boolean isAcknowledged;

  Visit(ElementRequest request, String key, Decision.Place place, long nowMillis, int[] past) {
    this.number = past[place.node()];
    this.request = request;
    this.key = key;
    this.place = place;
    this.nowMillis = nowMillis;
    this.past = past;
  }

  /** Whether the other has happened before it, or is this one. */
  boolean follows(Visit other) {
    return past[other.place.node()] >= other.number;
  }

  /** Whether the key's row has certainly told it of the other's write. */
  boolean hasFoundHeadOf(Visit other) {
    return other.request.visits.size() == 1
        && other.request.storedHead != null
        && head.context().covers(other.request.storedHead);
  }

  boolean shows(ElementValue value) {
    return saw.getOrDefault(value.name, List.of()).contains(value);
  }

  /** The head that it found; null if there was no collection. */
  Sibling collection() {
    return head.exists() && head.live().get(0).isCollection() ? head.live().get(0) : null;
  }

  /** An expiry as {@link #expiryMillis} has it. */
  static long deadline(long expiryMillis) {
    return expiryMillis == Sibling.NO_EXPIRY ? Long.MAX_VALUE : expiryMillis;
  }

  @Override
  public String toString() {
    return request + " (visit " + number + " at n" + place.node() + ")";
  }
}
