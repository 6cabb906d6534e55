package io.cartwheel.conformance.bench.load;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * As much of a reply as it takes to check it. Arrays count with their items, however nested.
 *
 * @param error the text of the first error in it
 * @param values the strings and integers in it, without nulls
 * @param stringBytes of all its bulk strings
 * @param leastInteger {@link #NO_INTEGER} if it has none
 * @param firstText its first value if that is a short bulk string, such as a cursor; else empty
 */
@NullMarked
public record Reply(
    @Nullable String error, int values, long stringBytes, long leastInteger, String firstText) {
  static final long NO_INTEGER = Long.MIN_VALUE;

  /** Stands for the reply before a connection's first command. */
  static final Reply NONE = new Reply(null, 0, 0, NO_INTEGER, "");
}
