package io.cartwheel.resp.json.path;

import io.cartwheel.resp.json.JsonValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A parsed path. It belongs to the command for whose budget it was parsed. */
public final class JsonPath {
  private final String text;
  private final boolean isLegacy;
  private final List<PathSegment> segments;

  JsonPath(String text, boolean isLegacy, List<PathSegment> segments) {
    this.text = text;
    this.isLegacy = isLegacy;
    this.segments = segments;
  }

  /** As the client wrote it. */
  public String text() {
    return text;
  }

  /** Whether commands answer with one value or an error, instead of an array of all matches. */
  public boolean isLegacy() {
    return isLegacy;
  }

  public boolean isRoot() {
    return segments.isEmpty();
  }

  /** Whether it has only single names and indexes, and so at most one match. */
  public boolean isStatic() {
    return segments.stream()
        .allMatch(segment ->
            segment instanceof PathSegment.Member || segment instanceof PathSegment.Index);
  }

  /** The path without its last segment; not for the root. */
  public JsonPath parent() {
    return new JsonPath(text, isLegacy, segments.subList(0, segments.size() - 1));
  }

  /** The quoted name that its last segment selects, or null; not for the root. */
  public byte @Nullable [] lastName() {
    return segments.get(segments.size() - 1) instanceof PathSegment.Member member
        ? member.name()
        : null;
  }

  /** The matches in order. A union or several descents can match a value repeatedly. */
  public List<JsonValue> select(JsonValue root) {
    List<JsonValue> matches = new ArrayList<>(1);
    walk(
        segments,
        0,
        root,
        root,
        match -> {
          root.budget().hold();
          matches.add(match);
        });
    return matches;
  }

  /** Applies the segments from an index on. Depth first, so it keeps no intermediate results. */
  static void walk(
      List<PathSegment> segments,
      int index,
      JsonValue value,
      JsonValue root,
      Consumer<JsonValue> found) {
    if (index == segments.size()) {
      found.accept(value);
    } else {
      segments
          .get(index)
          .select(value, root, child -> walk(segments, index + 1, child, root, found));
    }
  }

  /** In JSONPath syntax, as Redis's errors show it. */
  @Override
  public String toString() {
    return !isLegacy ? text : isRoot() ? "$" : (text.startsWith(".") ? "$" : "$.") + text;
  }
}
