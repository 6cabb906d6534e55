package io.cartwheel.cluster.environment;

import java.util.function.LongUnaryOperator;

/**
 * What large arrays take on the heap, with the space that the garbage collector wastes beside them.
 *
 * @param ofArray for one array, by its length
 * @param ofSum the most for any number of arrays, by the sum of their lengths
 */
public record Footprint(LongUnaryOperator ofArray, LongUnaryOperator ofSum) {
  public static final Footprint NO_WASTE =
      new Footprint(LongUnaryOperator.identity(), LongUnaryOperator.identity());
}
