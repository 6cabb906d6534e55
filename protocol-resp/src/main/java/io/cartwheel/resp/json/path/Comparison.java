package io.cartwheel.resp.json.path;

import io.cartwheel.resp.json.JsonNumbers;
import io.cartwheel.resp.json.JsonValue;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The comparisons of filters. A symbol comes before those that are its prefixes. */
enum Comparison {
  EQUAL("=="),
  NOT_EQUAL("!="),
  AT_MOST("<="),
  AT_LEAST(">="),
  LESS("<"),
  GREATER(">");

  final String symbol;

  Comparison(String symbol) {
    this.symbol = symbol;
  }

  /** A missing value equals nothing. Only two numbers or two strings have an order. */
  boolean holds(@Nullable JsonValue left, @Nullable JsonValue right) {
    if (left == null || right == null) {
      return this == NOT_EQUAL;
    } else if (left.isNumber() && right.isNumber()) {
      return holdsFor(JsonNumbers.compare(left.number(), right.number()));
    } else if (left.isString() && right.isString() && this != EQUAL && this != NOT_EQUAL) {
      return holdsFor(Arrays.compareUnsigned(left.string(), right.string()));
    }
    return left.isSameAs(right) ? holdsFor(0) : this == NOT_EQUAL;
  }

  private boolean holdsFor(int order) {
    return switch (this) {
      case EQUAL -> order == 0;
      case NOT_EQUAL -> order != 0;
      case AT_MOST -> order <= 0;
      case AT_LEAST -> order >= 0;
      case LESS -> order < 0;
      case GREATER -> order > 0;
    };
  }
}
