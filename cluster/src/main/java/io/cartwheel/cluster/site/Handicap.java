package io.cartwheel.cluster.site;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * What speaks against an owner as a partition's leader, from the mildest to the gravest. Members
 * exchange the ordinals, so a change of the order needs a cluster version.
 */
@NullMarked
enum Handicap {
  NONE,
  /** The replica has yet to catch up after an absence; other sites would resend what it missed. */
  BEHIND,
  /** The node pauses again and again, or has only just got its disk or its routes back. */
  UNSTEADY,
  /** Another member reaches more members, so some coordinator's writes do not come here. */
  MISSES_MEMBERS,
  /** Some keyspace has too few copies for this owner to hold one. */
  LACKS_KEYSPACES,
  /** Another member hears from more nodes of other sites. */
  MISSES_NODES,
  /** The node is drained. */
  DRAINED,
  /** The replica is empty, and fetches its rows from the other owners. */
  REFILLING,
  /** The disk is full or stalled, so the node can ship rows but not receive them. */
  CANNOT_STORE,
  /** Another member hears from more sites. */
  MISSES_SITES,
  /** The node is silent, or has no hash trees of the partition. It never leads. */
  UNAVAILABLE;

  private static final List<Handicap> ALL = List.of(values());

  static Handicap decode(byte code) {
    return code >= 0 && code < ALL.size() ? ALL.get(code) : UNAVAILABLE;
  }

  byte encode() {
    return (byte) ALL.indexOf(this);
  }

  /** The graver of the two. */
  Handicap or(Handicap other) {
    return compareTo(other) >= 0 ? this : other;
  }

  /** Whether an exchange of rows with such an owner is likely to fail. */
  boolean hindersExchanges() {
    return this == UNSTEADY || this == REFILLING || this == CANNOT_STORE || this == UNAVAILABLE;
  }
}
