package io.cartwheel.resp.json.path;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.resp.json.JsonException;
import io.cartwheel.resp.json.JsonStrings;
import io.cartwheel.resp.json.JsonText;
import io.cartwheel.resp.json.JsonValue;
import io.cartwheel.resp.json.WorkBudget;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Parses the condition of a filter into a test of a value and its document's root.
 *
 * <pre>
 * condition   = conjunction ("||" conjunction)*
 * conjunction = test ("&amp;&amp;" test)*
 * test        = "!" test | "(" condition ")" | operand [(comparison | "=~") operand]
 * operand     = ("@" | "$") segment* | string | number | "true" | "false" | "null"
 * </pre>
 */
final class FilterParser {
  /** Of parentheses and negations; bounds the stack. */
  private static final int MAX_NESTING = 32;

  private final PathScanner in;
  private final WorkBudget budget;
  private final Supplier<List<PathSegment>> segments;
  private int nesting;

  /**
   * @param segments parses those that come next in the same scanner
   */
  FilterParser(PathScanner in, WorkBudget budget, Supplier<List<PathSegment>> segments) {
    this.in = in;
    this.budget = budget;
    this.segments = segments;
  }

  BiPredicate<JsonValue, JsonValue> condition() {
    return chain("||", true, () -> chain("&&", false, this::test));
  }

  /**
   * @param decisive the result of one term that is also the result of the chain
   */
  private BiPredicate<JsonValue, JsonValue> chain(
      String operator, boolean decisive, Supplier<BiPredicate<JsonValue, JsonValue>> term) {
    List<BiPredicate<JsonValue, JsonValue>> terms = new ArrayList<>();
    do {
      terms.add(term.get());
    } while (in.skipSpace().accept(operator));
    if (terms.size() == 1) {
      return terms.get(0);
    }
    return (value, root) -> {
      for (BiPredicate<JsonValue, JsonValue> each : terms) {
        if (each.test(value, root) == decisive) {
          return decisive;
        }
      }
      return !decisive;
    };
  }

  private BiPredicate<JsonValue, JsonValue> test() {
    boolean isNegation = in.skipSpace().accept("!");
    if (!isNegation && !in.accept("(")) {
      return comparison();
    }
    if (++nesting > MAX_NESTING) {
      throw in.error("more than " + MAX_NESTING + " nested conditions");
    }
    BiPredicate<JsonValue, JsonValue> test = isNegation ? test().negate() : condition();
    if (!isNegation) {
      in.expect(")");
    }
    nesting--;
    return test;
  }

  private BiPredicate<JsonValue, JsonValue> comparison() {
    Operand left = operand();
    if (in.skipSpace().accept("=~")) {
      return regexMatch(left);
    }
    for (Comparison comparison : Comparison.values()) {
      if (in.accept(comparison.symbol)) {
        Operand right = operand();
        return (value, root) -> comparison.holds(left, right, value, root);
      }
    }
    return left::exists;
  }

  private BiPredicate<JsonValue, JsonValue> regexMatch(Operand subject) {
    int position = in.skipSpace().position();
    if (in.isAtString()) {
      Regex regex = compile(in.string(true), position);
      return (value, root) -> subject.anyMatch(value, root, regex::isFoundIn);
    }
    Operand source = operand();
    Map<String, Regex> compiled = new HashMap<>();
    Function<JsonValue, Regex> regexOf =
        pattern ->
            compiled.computeIfAbsent(
                new String(pattern.string(), UTF_8), text -> compile(text, position));
    return (value, root) ->
        source.anyMatch(
            value,
            root,
            pattern ->
                pattern.isString()
                    && subject.anyMatch(value, root, regexOf.apply(pattern)::isFoundIn));
  }

  private Regex compile(String pattern, int position) {
    try {
      return Regex.compile(pattern, budget);
    } catch (IllegalArgumentException e) {
      throw in.errorAt(position, "regular expression: " + e.getMessage());
    }
  }

  private Operand operand() {
    boolean isRelative = in.skipSpace().accept("@");
    if (isRelative || in.accept("$")) {
      return isRelative
          ? new Operand.Relative(segments.get())
          : new Operand.Absolute(segments.get());
    }
    return new Operand.Literal(
        JsonValue.root(in.isAtString() ? JsonStrings.quote(in.string(false)) : scalar(), budget));
  }

  private byte[] scalar() {
    int position = in.position();
    String word =
        in.takeWhile(c -> Character.isLetterOrDigit(c) || c == '-' || c == '+' || c == '.');
    try {
      return JsonText.canonical(word.getBytes(UTF_8), Integer.MAX_VALUE);
    } catch (JsonException e) {
      throw in.errorAt(position, "expected '@', '$', a string, a number, true, false or null");
    }
  }
}
