package io.cartwheel.resp.json.path;

import io.cartwheel.resp.json.JsonType;
import io.cartwheel.resp.json.JsonValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One side of a comparison in a filter. */
interface Operand {
  /** Its value for the one that is tested; null if it has none, or several. */
  @Nullable JsonValue only(JsonValue tested, JsonValue root);

  /** What it means as a condition by itself. */
  boolean exists(JsonValue tested, JsonValue root);

  /** A constant. */
  record Literal(JsonValue value) implements Operand {
    @Override
    public JsonValue only(JsonValue tested, JsonValue root) {
      root.budget().visit();
      return value;
    }

    @Override
    public boolean exists(JsonValue tested, JsonValue root) {
      return only(tested, root).type() != JsonType.BOOLEAN || value.isTrue();
    }
  }

  /** A path from the tested value, or from the root. */
  record Query(boolean isRelative, List<Selector> segments) implements Operand {
    @Override
    public @Nullable JsonValue only(JsonValue tested, JsonValue root) {
      List<JsonValue> matches = firstTwo(tested, root);
      return matches.size() == 1 ? matches.get(0) : null;
    }

    @Override
    public boolean exists(JsonValue tested, JsonValue root) {
      return !firstTwo(tested, root).isEmpty();
    }

    private List<JsonValue> firstTwo(JsonValue tested, JsonValue root) {
      root.budget().visit();
      List<JsonValue> matches = new ArrayList<>(2);
      JsonPath.walk(
          segments,
          0,
          isRelative ? tested : root,
          root,
          match -> {
            if (matches.size() < 2) {
              matches.add(match);
            }
          });
      return matches;
    }
  }
}
