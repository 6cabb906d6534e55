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
        Frontier earlier = sourceOf(one);
        source = source.join(earlier != null ? earlier : Frontier.of(one.actor(), one.time()));
      }
    }
    long firstTime = Arrays.stream(source.actors()).map(source::timeOf).min().orElse(time);
    return new Derivation(firstTime, source.latestBeyond(Frontier.EMPTY), time, source);
  }

  /** Of a client's removal of the field in a row. */
  public static Derivation ofRemoval(Row before, long time) {
    return new Derivation(time, time, time, Frontier.of(before.context()));
  }

  /** Whether a field that is gone may only have expired, so that a renewal would bring it back. */
  public static boolean mayHaveExpired(Row row) {
    return row.siblings().stream().anyMatch(one -> sourceOf(one) == null);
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
        && before.siblings().stream().anyMatch(one -> one.hasValue() && sourceOf(one) != null);
  }

  /** The source of a renewal; empty for any other sibling. */
  public static Frontier repeatedBy(Sibling sibling) {
    Frontier source = sourceOf(sibling);
    return source != null && sibling.hasValue() ? source : Frontier.EMPTY;
  }

  /** Whether it is a removal that voids renewals which the floor does not. */
  static boolean voidsMoreThan(Sibling sibling, Frontier floor) {
    Frontier source = sourceOf(sibling);
    return source != null && !sibling.hasValue() && !floor.covers(source);
  }

  /** This very object if no renewal is void. */
  static Row withoutVoid(Row row, Frontier floor) {
    Frontier removed = floor;
    boolean hasRenewal = false;
    for (int i = 0; i < row.count(); i++) {
      Frontier source = sourceOf(row.sibling(i));
      if (source != null && row.sibling(i).hasValue()) {
        hasRenewal = true;
      } else if (source != null) {
        removed = removed.join(source);
      }
    }
    Frontier all = removed;
    return hasRenewal ? row.without(one -> isVoid(one, all)) : row;
  }

  private static boolean isVoid(Sibling sibling, Frontier removed) {
    Frontier source = sourceOf(sibling);
    return source != null && sibling.hasValue() && removed.covers(source);
  }

  private static @Nullable Frontier sourceOf(Sibling sibling) {
    Derivation derivation = sibling.derivation();
    return derivation == null ? null : derivation.source();
  }
}
