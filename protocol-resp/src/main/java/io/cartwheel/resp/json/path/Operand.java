package io.cartwheel.resp.json.path;

import io.cartwheel.resp.json.JsonType;
import io.cartwheel.resp.json.JsonValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One side of a comparison in a filter. It has any number of values for the one that is tested. */
interface Operand {
  boolean anyMatch(JsonValue tested, JsonValue root, Predicate<JsonValue> condition);

  /** What it means as a condition by itself. */
  default boolean exists(JsonValue tested, JsonValue root) {
    return anyMatch(tested, root, value -> true);
  }

  /** A constant. */
  record Literal(JsonValue value) implements Operand {
    @Override
    public boolean anyMatch(JsonValue tested, JsonValue root, Predicate<JsonValue> condition) {
      root.budget().visit();
      return condition.test(value);
    }

    @Override
    public boolean exists(JsonValue tested, JsonValue root) {
      return anyMatch(tested, root, one -> one.type() != JsonType.BOOLEAN || one.isTrue());
    }
  }

  /** A path from the tested value. */
  record Relative(List<PathSegment> segments) implements Operand {
    @Override
    public boolean anyMatch(JsonValue tested, JsonValue root, Predicate<JsonValue> condition) {
      root.budget().visit();
      boolean[] holds = {false};
      JsonPath.walk(
          segments, 0, tested, root, match -> holds[0] = holds[0] || condition.test(match));
      return holds[0];
    }
  }

  /** A path from the root. It is the same for all tested values, so it is evaluated only once. */
  final class Absolute implements Operand {
    private final List<PathSegment> segments;
    private final List<JsonValue> matches = new ArrayList<>(1);
    private @Nullable JsonValue evaluatedRoot;

    Absolute(List<PathSegment> segments) {
      this.segments = segments;
    }

    @Override
    public boolean anyMatch(JsonValue tested, JsonValue root, Predicate<JsonValue> condition) {
      if (root != evaluatedRoot) {
        matches.clear();
        matches.addAll(new JsonPath("$", false, segments).select(root));
        evaluatedRoot = root;
      }
      root.budget().visit();
      for (JsonValue match : matches) {
        if (condition.test(match)) {
          return true;
        }
        root.budget().visit();
      }
      return false;
    }
  }
}
