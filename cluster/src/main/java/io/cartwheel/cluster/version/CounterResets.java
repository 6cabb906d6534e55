package io.cartwheel.cluster.version;

import io.cartwheel.cluster.version.Tally.Moment;

/**
 * Decides between string counters that were set by different writes, where only the newest value is
 * shown. Going by the time of the last increment, each busy site would keep choosing its own count.
 * So a counter with a {@linkplain Derivation#source source} is as old as the SET on which it
 * counts. Pure.
 */
final class CounterResets {
  private CounterResets() {}

  /** Copies what the rule needs from the tally, which is missing once the value is left out. */
  static Derivation withSource(Derivation times, Tally tally) {
    Moment origin = tally.origin();
    long bornTime =
        origin.equals(Moment.NEVER)
            ? tally.chains().stream()
                .mapToLong(chain -> chain.first().time())
                .reduce(times.bornTime(), Math::min)
            : origin.time();
    return new Derivation(
        bornTime,
        times.valueTime(),
        times.expiryTime(),
        Frontier.of(origin.actor(), origin.time()));
  }

  /** The row without the counters that a later SET has replaced; never to be stored. */
  static Row resolved(Row row) {
    if (row.count() < 2) {
      return row;
    }
    Moment lastSet =
        row.siblings().stream().map(CounterResets::setOf).max(Moment::compareTo).orElseThrow();
    return row.without(one -> beganBefore(one, lastSet));
  }

  private static boolean beganBefore(Sibling counter, Moment set) {
    Derivation derivation = counter.derivation();
    if (derivation == null || derivation.source() == null) {
      return false;
    }
    return derivation.source().isEmpty()
        ? derivation.bornTime() <= set.time()
        : setOf(counter).compareTo(set) < 0;
  }

  /** The write that has set a sibling's value, expired or not; {@link Moment#NEVER} for none. */
  private static Moment setOf(Sibling sibling) {
    if (sibling.isCollection()
        || sibling.type() == Sibling.EMPTIED
        || sibling.form() == Sibling.Form.TOMBSTONE) {
      return Moment.NEVER;
    }
    Derivation derivation = sibling.derivation();
    if (derivation != null && derivation.source() != null) {
      long[] setter = derivation.source().actors();
      return setter.length == 0 ? Moment.NEVER : new Moment(derivation.bornTime(), setter[0]);
    }
    Tally tally = sibling.tally();
    if (tally != null) {
      return tally.origin();
    }
    return derivation == null
        ? new Moment(sibling.time(), sibling.actor())
        : new Moment(derivation.bornTime(), 0);
  }
}
