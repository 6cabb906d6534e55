package io.cartwheel.resp.json.path;

import io.cartwheel.resp.json.JsonNumbers;
import io.cartwheel.resp.json.JsonValue;
import java.util.Arrays;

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

  /** Whether it holds for any pair of the operands' values; {@code !=} negates {@code ==}. */
  boolean holds(Operand left, Operand right, JsonValue tested, JsonValue root) {
    return this == NOT_EQUAL
        ? !EQUAL.holds(left, right, tested, root)
        : left.anyMatch(tested, root, a -> right.anyMatch(tested, root, b -> holds(a, b)));
  }

  /** Only two numbers or two strings have an order. */
  private boolean holds(JsonValue left, JsonValue right) {
    if (left.isNumber() && right.isNumber()) {
      return holdsFor(JsonNumbers.compare(left.number(), right.number()));
    } else if (left.isString() && right.isString() && this != EQUAL) {
      return holdsFor(Arrays.compareUnsigned(left.string(), right.string()));
    }
    return left.isSameAs(right) && holdsFor(0);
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
