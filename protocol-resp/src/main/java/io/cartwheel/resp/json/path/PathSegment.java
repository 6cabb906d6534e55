package io.cartwheel.resp.json.path;

import io.cartwheel.resp.json.JsonValue;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/** One segment of a path: it leads from a value to some of its descendants. */
interface PathSegment {
  PathSegment WILDCARD = new Filter((value, root) -> true);

  /**
   * @param root of the document, to which filters can refer
   */
  void select(JsonValue value, JsonValue root, Consumer<JsonValue> found);

  /** {@code .name} or {@code ['name']}; the name is in canonical quotes. */
  record Member(byte[] name) implements PathSegment {
    @Override
    public void select(JsonValue value, JsonValue root, Consumer<JsonValue> found) {
      JsonValue member = value.member(name);
      if (member != null) {
        found.accept(member);
      }
    }
  }

  /** {@code [index]}; a negative index counts from the end. */
  record Index(long index) implements PathSegment {
    @Override
    public void select(JsonValue value, JsonValue root, Consumer<JsonValue> found) {
      JsonValue element =
          value.element(index < 0 && value.isArray() ? index + value.length() : index);
      if (element != null) {
        found.accept(element);
      }
    }
  }

  /** {@code [start:end:step]}, without the end; the step is positive. */
  record Slice(long start, long end, long step) implements PathSegment {
    @Override
    public void select(JsonValue value, JsonValue root, Consumer<JsonValue> found) {
      int length = value.isArray() && (start < 0 || end < 0) ? value.length() : 0;
      long from = start < 0 ? Math.max(0, start + length) : start;
      long to = end < 0 ? end + length : end;
      JsonValue element = value.element(from);
      for (long i = from; i < to && element != null; i++) {
        if ((i - from) % step == 0) {
          found.accept(element);
        }
        element = element.next();
      }
    }
  }

  /** {@code [a,b]}. */
  record Union(List<PathSegment> selectors) implements PathSegment {
    @Override
    public void select(JsonValue value, JsonValue root, Consumer<JsonValue> found) {
      for (PathSegment selector : selectors) {
        value.budget().visit();
        selector.select(value, root, found);
      }
    }
  }

  /** {@code [?(condition)]}: tests each element or member, together with the root. */
  record Filter(BiPredicate<JsonValue, JsonValue> condition) implements PathSegment {
    @Override
    public void select(JsonValue value, JsonValue root, Consumer<JsonValue> found) {
      for (JsonValue child = value.first(); child != null; child = child.next()) {
        if (condition.test(child, root)) {
          found.accept(child);
        }
      }
    }
  }

  /** {@code ..}: applies a selector to a value and to all its descendants, parents first. */
  record Descent(PathSegment selector) implements PathSegment {
    @Override
    public void select(JsonValue value, JsonValue root, Consumer<JsonValue> found) {
      selector.select(value, root, found);
      for (JsonValue child = value.first(); child != null; child = child.next()) {
        if (child.isContainer()) {
          select(child, root, found);
        }
      }
    }
  }
}
