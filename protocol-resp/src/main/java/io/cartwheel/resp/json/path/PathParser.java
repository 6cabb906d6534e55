package io.cartwheel.resp.json.path;

import io.cartwheel.resp.json.JsonException;
import io.cartwheel.resp.json.JsonStrings;
import io.cartwheel.resp.json.WorkBudget;
import java.util.ArrayList;
import java.util.List;

/**
 * Parses a path by recursive descent.
 *
 * <pre>
 * path     = "$" segment* | "." | [child] segment*     (the last two are legacy paths)
 * segment  = "." child | ".." child | brackets
 * child    = name | "*" | brackets
 * brackets = "[" selector ("," selector)* "]"
 * selector = string | "*" | integer | [integer] ":" [integer] [":" [integer]] | "?" condition
 * </pre>
 */
public final class PathParser {
  private static final int MAX_BYTES = 64 << 10;

  /** Each level can walk the whole depth of the document again, on the same stack. */
  private static final int MAX_NESTED_FILTERS = 4;

  /**
   * Bounds the memory of all paths of a command, since a parsed path is far larger than its text.
   */
  private static final int STEPS_PER_BYTE = 64;

  /** The characters that end a name without quotes. */
  private static final String DELIMITERS = ".[]()*?,'\"=!<>&|";

  private final PathScanner in;
  private final WorkBudget budget;
  private int openFilters;

  private PathParser(String text, WorkBudget budget) {
    this.in = new PathScanner(text);
    this.budget = budget;
  }

  /**
   * @throws JsonException with the position, if the path is invalid
   */
  public static JsonPath parse(byte[] path, WorkBudget budget) {
    if (path.length > MAX_BYTES) {
      throw new JsonException("the JSON path is longer than " + MAX_BYTES + " bytes");
    }
    budget.spend((long) STEPS_PER_BYTE * path.length);
    String text = JsonStrings.decode(path, "JSON path").toString();
    boolean isLegacy = !(text.equals("$") || text.startsWith("$.") || text.startsWith("$["));
    return new JsonPath(
        text, isLegacy, text.equals(".") ? List.of() : new PathParser(text, budget).path(isLegacy));
  }

  private List<PathSegment> path(boolean isLegacy) {
    List<PathSegment> segments = new ArrayList<>();
    if (!isLegacy) {
      in.expect("$");
    } else if (in.peek() != '.') {
      segments.add(child());
    }
    addSegments(segments);
    if (!in.skipSpace().isAtEnd()) {
      throw in.error("expected '.' or '['");
    }
    return segments;
  }

  private List<PathSegment> addSegments(List<PathSegment> segments) {
    while (true) {
      if (in.accept("..")) {
        segments.add(new PathSegment.Descent(child()));
      } else if (in.accept(".") || in.peek() == '[') {
        segments.add(child());
      } else {
        return segments;
      }
    }
  }

  private PathSegment child() {
    if (in.accept("[")) {
      return brackets();
    } else if (in.accept("*")) {
      return PathSegment.WILDCARD;
    }
    String name = in.takeWhile(c -> c > ' ' && DELIMITERS.indexOf(c) < 0);
    if (name.isEmpty()) {
      throw in.error("expected a name, '*' or '['");
    }
    return new PathSegment.Member(JsonStrings.quote(name));
  }

  private PathSegment brackets() {
    List<PathSegment> selectors = new ArrayList<>();
    do {
      selectors.add(selector());
    } while (in.skipSpace().accept(","));
    in.expect("]");
    return selectors.size() == 1 ? selectors.get(0) : new PathSegment.Union(selectors);
  }

  private PathSegment selector() {
    if (in.skipSpace().isAtString()) {
      return new PathSegment.Member(JsonStrings.quote(in.string(false)));
    } else if (in.accept("*")) {
      return PathSegment.WILDCARD;
    } else if (in.accept("?")) {
      return filter();
    } else if (in.isAtNumber() || in.peek() == ':') {
      return indexOrSlice();
    }
    throw in.error("expected a quoted name, an index, a slice, '*' or '?'");
  }

  private PathSegment indexOrSlice() {
    long start = integerOr(0);
    if (!in.skipSpace().accept(":")) {
      return new PathSegment.Index(start);
    }
    long end = integerOr(Long.MAX_VALUE);
    boolean hasStep = in.skipSpace().accept(":");
    int stepPosition = in.position();
    long step = hasStep ? integerOr(1) : 1;
    if (step < 1) {
      throw in.errorAt(stepPosition, "the step must be positive");
    }
    return new PathSegment.Slice(start, end, step);
  }

  private long integerOr(long otherwise) {
    return in.skipSpace().isAtNumber() ? in.integer() : otherwise;
  }

  private PathSegment filter() {
    if (++openFilters > MAX_NESTED_FILTERS) {
      throw in.error("more than " + MAX_NESTED_FILTERS + " nested filters");
    }
    PathSegment filter =
        new PathSegment.Filter(
            new FilterParser(in, budget, () -> addSegments(new ArrayList<>())).condition());
    openFilters--;
    return filter;
  }
}
