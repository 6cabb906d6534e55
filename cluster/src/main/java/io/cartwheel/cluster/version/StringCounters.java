package io.cartwheel.cluster.version;

import com.dynatrace.hash4j.hashing.Hashing;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * {@link Count} for strings. A plain write does not read the value that it overwrites, so it cannot
 * say which increments it has seen. A counter of which it may have seen some therefore stays its
 * sibling, for a client to resolve.
 */
public final class StringCounters {
  private StringCounters() {}

  /**
   * Gives its tally to a write that has incremented a value, or has changed only its expiry.
   *
   * @param shown the value that it has read, or null
   * @param seen the context that it overwrites
   */
  public static Sibling counted(Sibling fresh, @Nullable Sibling shown, VersionVector seen) {
    if (fresh.type() != Sibling.STRING || isTooLong(fresh) || (shown != null && isTooLong(shown))) {
      return fresh;
    }
    Count before = shown == null ? null : Count.of(shown, shown.value());
    Tally.Writer writer = new Tally.Writer(fresh.actor(), fresh.time(), seen.timeOf(fresh.actor()));
    return fresh.with(Count.incremented(before, fresh.value(), Notation.DECIMAL, writer));
  }

  /** Live siblings, with one in place of those that add up; in order of their dots. */
  static List<Sibling> addedUp(List<Sibling> live) {
    List<Sibling> sums = new ArrayList<>(live.size());
    live.stream().sorted(Count.PRECEDENCE).forEachOrdered(sibling -> add(sibling, sums));
    sums.sort(Sibling::compareDots);
    return sums;
  }

  static boolean addUp(Sibling a, Sibling b) {
    return addedUp(List.of(a, b)).size() == 1;
  }

  private static void add(Sibling sibling, List<Sibling> sums) {
    for (int i = 0; i < sums.size(); i++) {
      Count sum = sumOf(sums.get(i), sibling);
      if (sum != null) {
        sums.set(i, inPlaceOf(sums.get(i), sibling, sum));
        return;
      }
    }
    sums.add(sibling);
  }

  private static @Nullable Count sumOf(Sibling first, Sibling second) {
    if (!isNumber(first) || !isNumber(second)) {
      return null;
    }
    Count standing = Count.of(first, first.value());
    Count other = Count.of(second, second.value());
    return other.tally().follows(standing.tally().origin())
        ? standing.plus(other, Notation.DECIMAL)
        : null;
  }

  private static boolean isNumber(Sibling sibling) {
    return sibling.form() == Sibling.Form.VALUE
        && sibling.type() == Sibling.STRING
        && !isTooLong(sibling)
        && Notation.DECIMAL.parse(sibling.value()) != null;
  }

  /** Saves copying a large string only to find that it is no number. */
  private static boolean isTooLong(Sibling sibling) {
    return sibling.valueBytes() > Notation.Decimal.MAX_DIGITS;
  }

  /** It is never stored. Its dot is made of both, so that who watches it notices every change. */
  private static Sibling inPlaceOf(Sibling a, Sibling b, Count sum) {
    long actor = Hashing.xxh3_64().hashLongLongLongToLong(a.actor(), a.counter(), b.actor());
    boolean lasts = a.expiryMillis() == Sibling.NO_EXPIRY || b.expiryMillis() == Sibling.NO_EXPIRY;
    boolean isDerived = a.derivation() != null || b.derivation() != null;
    Sibling later = a.isLaterThan(b) ? a : b;
    return new Sibling(
            new Dot(actor, b.counter()),
            later.time(),
            lasts ? Sibling.NO_EXPIRY : Math.max(a.expiryMillis(), b.expiryMillis()),
            Sibling.STRING,
            Sibling.Form.VALUE,
            sum.value(),
            later.request(),
            true)
        .with(sum.tally())
        .derived(isDerived ? a.impliedDerivation().plus(b.impliedDerivation()) : null)
        .marked(a.importMark() == Sibling.NOT_IMPORTED ? Sibling.NOT_IMPORTED : b.importMark());
  }
}
