package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.cluster.collection.Ranking;
import io.cartwheel.cluster.collection.Score;
import io.cartwheel.cluster.version.Sibling;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * A draft on which all is noted in a {@link Visit}. Once all has been read, it must behave as
 * sorted maps do: sizes, orders and ranks, before and after its changes.
 */
final class WatchedDraft {
  final Visit visit;
  private final Draft draft;
  private final ElementHistory history;

  /** What it is to show, by stored name; whole only if the visit saw all. */
  private final TreeMap<String, ElementValue> model = new TreeMap<>();

  WatchedDraft(Draft draft, Visit visit, ElementHistory history) {
    this.draft = draft;
    this.visit = visit;
    this.history = history;
    visit.head = draft.original();
    visit.deletes = draft.hasExpired();
  }

  /** Whether a command on such elements would not be told of a wrong type. */
  boolean takes(ElementKind kind) {
    return draft.type() == Draft.NONE || draft.type() == kind.type();
  }

  Ranking byName(ElementKind kind) {
    return draft.elements(kind).byName();
  }

  Ranking byScore() {
    return draft.elements(ElementKind.SCORE).byValue();
  }

  ExecutionContext execution() {
    return draft.execution();
  }

  /** Also the elements that a greater type hides. */
  void readAll() {
    for (ElementKind kind : ElementKind.values()) {
      read(kind, byName(kind).names(0, Long.MAX_VALUE));
    }
    visit.sawAll = true;
    checkAgainstModel();
  }

  /** Notes what names hold, unless that is known. */
  void read(ElementKind kind, List<byte[]> names) {
    Elements elements = draft.elements(kind);
    elements.expect(names);
    for (byte[] name : visit.sawAll || visit.writes ? List.<byte[]>of() : names) {
      String stored = ElementValue.nameOf(kind.stored(name));
      visit.saw.put(stored, siblings(kind, name));
      Element shown = elements.get(name);
      if (shown != null) {
        model.put(stored, history.value(shown.value()));
        checkIsLatest(model.get(stored));
      }
    }
  }

  private List<ElementValue> siblings(ElementKind kind, byte[] name) {
    return draft.elements(kind).siblings(name).stream()
        .map(one -> history.value(one.value()))
        .toList();
  }

  private void checkIsLatest(ElementValue shown) {
    require(shown.expiryMillis > visit.nowMillis, "an element that has expired");
    for (ElementValue other : visit.saw.get(shown.name)) {
      require(
          other.stored == null || shown.stored == null || !other.stored.isLaterThan(shown.stored),
          "a value that is not the latest");
    }
  }

  /** Once for a name in a visit. */
  ElementValue put(ElementKind kind, byte[] name, long expiryMillis) {
    ElementValue value = history.newValue(visit, kind.stored(name), expiryMillis);
    end(kind, name, value);
    draft.elements(kind).put(new Element(name, value.bytes(), expiryMillis));
    model.put(value.name, value);
    visit.writes = true;
    return value;
  }

  /** Returns what was there, or null. */
  ElementValue remove(ElementKind kind, byte[] name) {
    end(kind, name, null);
    Element gone = draft.elements(kind).remove(name);
    model.remove(ElementValue.nameOf(kind.stored(name)));
    visit.writes |= gone != null;
    return gone == null ? null : history.value(gone.value());
  }

  private void end(ElementKind kind, byte[] name, ElementValue successor) {
    for (ElementValue old : siblings(kind, name)) {
      old.ends.add(new ElementValue.End(visit, successor));
      visit.ended.add(old);
    }
  }

  void delete() {
    draft.delete();
    model.clear();
    visit.saw.values().forEach(visit.ended::addAll);
    visit.deletes = true;
    visit.writes = true;
  }

  /** The command has ended. */
  void end() {
    draft.endCommand();
    if (visit.sawAll && visit.writes) {
      checkAgainstModel();
    }
    boolean isCollection = Sibling.isCollection(draft.type());
    visit.writes |= draft.expiredElements() > 0 && visit.request.kind != ElementRequest.Kind.READ;
    visit.endsExpiry = !isCollection || visit.deletes;
    if (visit.writes && isCollection) {
      visit.expiryMillis = Visit.deadline(draft.reading().live().get(0).expiryMillis());
    }
  }

  private void checkAgainstModel() {
    byte type = Draft.NONE;
    for (ElementKind kind : ElementKind.values()) {
      List<ElementValue> expected = new ArrayList<>(model.values());
      expected.removeIf(value -> ElementKind.of(value.id.element()) != kind);
      type = expected.isEmpty() ? type : kind.type();
      checkOrder(
          kind,
          byName(kind),
          expected,
          value -> Arrays.copyOfRange(value.id.element(), 1, value.id.element().length));
      if (kind == ElementKind.SCORE) {
        expected.sort(Comparator.comparingDouble(value -> Score.decode(value.bytes())));
        checkOrder(kind, byScore(), expected, ElementValue::bytes);
      }
    }
    require(
        type == (Sibling.isCollection(draft.type()) ? draft.type() : Draft.NONE),
        "another type than its elements have");
  }

  private void checkOrder(
      ElementKind kind,
      Ranking order,
      List<ElementValue> expected,
      Function<ElementValue, byte[]> bound) {
    require(order.size() == expected.size(), "a size that is not the number of its elements");
    List<Element> shown = order.range(0, Long.MAX_VALUE);
    for (int rank = 0; rank < expected.size(); rank++) {
      ElementValue value = expected.get(rank);
      require(
          Arrays.equals(kind.nameIn(value.id.element()), shown.get(rank).name()),
          "elements out of order");
      require(
          kind == ElementKind.MEMBER || Arrays.equals(value.bytes(), shown.get(rank).value()),
          "another value in a range");
    }
    if (!expected.isEmpty()) {
      int rank = visit.request.number % expected.size();
      require(order.rank(bound.apply(expected.get(rank))) == rank, "a wrong rank");
    }
  }

  private void require(boolean holds, String shown) {
    if (!holds) {
      throw new Violation(visit + " is shown " + shown);
    }
  }
}
