package io.cartwheel.cluster.version;

import java.math.BigDecimal;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * A value with its {@link Tally}: the rule by which counters converge. An increment overwrites what
 * it has seen like any write, with the very bytes that its command has computed. Of concurrent
 * values, the one that was <em>set</em> last stands, and the increments that it does not know are
 * added to it. Immutable; the array must not be changed.
 */
public record Count(byte[] value, Tally tally) {
  /** Of concurrent siblings, the first in this order stands. */
  public static final Comparator<Sibling> PRECEDENCE =
      Comparator.comparing((Sibling sibling) -> tallyOf(sibling).origin())
          .thenComparingLong(Sibling::time)
          .thenComparing(Sibling::compareDots)
          .reversed();

  /** That of a sibling which shows this value. */
  public static Count of(Sibling sibling, byte[] value) {
    return new Count(value, tallyOf(sibling));
  }

  /** A write without a tally has set its value, and knows of no increment. */
  private static Tally tallyOf(Sibling sibling) {
    Tally tally = sibling.tally();
    return tally != null ? tally : Tally.NOTHING.setAt(sibling.time(), sibling.actor());
  }

  /**
   * The tally of a write that increments a value to {@code sum}; null unless both are numbers.
   *
   * @param before null if there was no value
   */
  public static @Nullable Tally incremented(
      @Nullable Count before, byte[] sum, Notation notation, Tally.Writer writer) {
    BigDecimal from = before == null ? BigDecimal.ZERO : notation.parse(before.value);
    BigDecimal to = from == null ? null : notation.parse(sum);
    return to == null
        ? null
        : (before == null ? Tally.NOTHING : before.tally).plus(to.subtract(from), writer);
  }

  /** The tally of a write that repeats this value. */
  public Tally kept(Tally.Writer writer) {
    return tally.plus(BigDecimal.ZERO, writer);
  }

  /** The tally of a write that sets another value in place of this one. */
  public Tally overwritten(Tally.Writer writer) {
    return tally.setAt(writer.time(), writer.actor()).plus(BigDecimal.ZERO, writer);
  }

  /**
   * With the increments that only the other knows. A value that is no number stays as it is.
   *
   * @param other after this one by {@link #PRECEDENCE}
   * @return null if nobody can tell which those are, see {@link Tally#join}
   */
  public @Nullable Count plus(Count other, Notation notation) {
    Tally both = tally.join(other.tally);
    if (both == null) {
      return null;
    }
    BigDecimal unseen = both.total().subtract(tally.total());
    BigDecimal own = unseen.signum() == 0 ? null : notation.parse(value);
    return new Count(own == null ? value : notation.format(own.add(unseen)), both);
  }
}
