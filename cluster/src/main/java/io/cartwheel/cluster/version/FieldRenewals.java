package io.cartwheel.cluster.version;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a change of a hash field's expiry from undoing the field's removal at another site. The
 * {@linkplain Derivation#source source} of such a <em>renewal</em> is the writes whose value it
 * repeats, and that of a client's removal is the writes that it has seen. A renewal is
 * <em>void</em> once removals or the floor cover its source. Pure.
 */
public final class FieldRenewals {
  private FieldRenewals() {}

  /** Of a write at this time that changes only the expiry of the field in a row. */
  public static Derivation ofRenewal(Row before, long time) {
    Frontier source = Frontier.EMPTY;
    for (Sibling one : before.siblings()) {
      if (one.hasValue()) {
        Frontier earlier = one.renewed();
        source = source.join(earlier != null ? earlier : Frontier.of(one.actor(), one.time()));
      }
    }
    long firstTime = Arrays.stream(source.actors()).map(source::timeOf).min().orElse(time);
    return new Derivation(firstTime, source.latestBeyond(Frontier.EMPTY), time, source);
  }

  /** Of a client's removal of the field in a row. */
  public static Derivation ofRemoval(Row before, long time) {
    return new Derivation(time, time, time, before.context().toFrontier());
  }

  /**
   * Of a new value for the field in a row; null unless it replaces a write of another actor that a
   * floor may not pass yet. The source voids nothing. It makes a DEL give the field a tombstone, as
   * the replaced value would have got, instead of leaving it to the floor.
   *
   * @param own the actor and time of the new value
   * @param receivedTime a floor can pass the other sites' writes up to this time
   */
  public static @Nullable Derivation ofOverwrite(Row before, Frontier own, long receivedTime) {
    if (before.latestTime() <= receivedTime) {
      return null;
    }
    Frontier replaced = before.context().toFrontier();
    long time = own.latestBeyond(Frontier.EMPTY);
    return replaced.latestBeyond(own) > receivedTime
        ? new Derivation(time, time, time, replaced)
        : null;
  }

  /** Whether a field that is gone may only have expired, so that a renewal would bring it back. */
  public static boolean mayHaveExpired(Row row) {
    return row.siblings().stream().anyMatch(one -> one.source() == null);
  }

  /** A floor that passes only earlier writes does not affect the sibling. */
  public static long oldestTimeOf(Sibling sibling) {
    Derivation derivation = sibling.derivation();
    return derivation == null ? sibling.time() : derivation.bornTime();
  }

  /**
   * Whether a row has lost a renewal. Other sites must hear of that: the removal may have been
   * overwritten there before the renewal came.
   */
  public static boolean isDropped(Row before, Row after) {
    return after.count() < before.count()
        && !after.isEmpty()
        && before.siblings().stream().anyMatch(one -> one.renewed() != null);
  }

  /** The writes that a value has renewed or replaced, as far as it records them. */
  public static Frontier sourceOf(Sibling sibling) {
    Frontier source = sibling.source();
    return source != null && sibling.hasValue() ? source : Frontier.EMPTY;
  }
}
