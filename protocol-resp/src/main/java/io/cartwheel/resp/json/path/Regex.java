package io.cartwheel.resp.json.path;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.cartwheel.resp.json.JsonValue;
import io.cartwheel.resp.json.WorkBudget;

/**
 * The pattern of {@code =~}. RE2/J matches in linear time, but does not limit compilation, so
 * patterns are checked before it gets them.
 */
final class Regex {
  /** In characters, with counted repetitions written out. RE2/J recurses about this deep. */
  private static final int MAX_SIZE = 1_024;

  private static final int COMPILE_STEPS_PER_CHARACTER = 2_048;
  private static final int MATCH_STEPS_PER_INSTRUCTION = 2;

  private static final Pattern REPETITION =
      Pattern.compile("(\\)|\\\\E)?\\{(?:\\d+,)?(\\d{1,8}),?\\}");
  private static final Pattern IGNORES_CASE = Pattern.compile("\\(\\?[msU]*i");

  /**
   * RE2/J 1.8 loops forever when it folds the case of U+1C80 to U+1C88. This finds those letters,
   * and the ranges and escapes that could include them.
   */
  private static final Pattern UNFOLDABLE =
      Pattern.compile(
          "[\\x{1C80}-\\x{1C88}]|[^\\x{1C89}-\\x{10FFFF}]-\\\\?[\\x{1C89}-\\x{10FFFF}]|\\\\x\\{\\w{4}");

  private final Pattern pattern;

  private Regex(Pattern pattern) {
    this.pattern = pattern;
  }

  /**
   * @throws IllegalArgumentException with the reason, if the pattern is refused
   */
  static Regex compile(String text, WorkBudget budget) {
    long size = text.length() > MAX_SIZE ? text.length() : expandedSize(text);
    if (size > MAX_SIZE) {
      throw new IllegalArgumentException(
          "more than " + MAX_SIZE + " characters, counting repetitions");
    } else if (IGNORES_CASE.matcher(text).find() && UNFOLDABLE.matcher(text).find()) {
      throw new IllegalArgumentException(
          "(?i) is not supported with characters or ranges that may include U+1C80 to U+1C88");
    }
    budget.spend(COMPILE_STEPS_PER_CHARACTER * (size + 1));
    try {
      return new Regex(Pattern.compile(text));
    } catch (PatternSyntaxException e) {
      throw new IllegalArgumentException(e.getDescription(), e);
    }
  }

  /** An upper bound: a repeated group counts as if it began with the pattern. */
  private static long expandedSize(String text) {
    long size = 0;
    int counted = 0;
    for (Matcher repetition = REPETITION.matcher(text); size <= MAX_SIZE && repetition.find(); ) {
      int times = Math.max(1, Integer.parseInt(repetition.group(2)));
      size += repetition.start() - counted;
      size = repetition.group(1) == null ? size + times : (size + 1) * times;
      counted = repetition.end();
    }
    return size + text.length() - counted;
  }

  /** Whether the value is a string of which a part matches. */
  boolean isFoundIn(JsonValue value) {
    if (!value.isString()) {
      return false;
    }
    value
        .budget()
        .spend((long) MATCH_STEPS_PER_INSTRUCTION * pattern.programSize() * value.sizeBytes());
    return pattern.matcher(new String(value.string(), UTF_8)).find();
  }
}
