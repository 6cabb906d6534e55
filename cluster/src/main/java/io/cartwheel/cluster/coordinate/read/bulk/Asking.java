package io.cartwheel.cluster.coordinate.read.bulk;

/** Which owners a bulk read asks about a key, of those that are prompt and in sync. */
public enum Asking {
  /** The first ones each time, so that two reads of a missing key give the same version. */
  FIRST_OWNERS,
  /** Those that get a message anyway, if they are a quorum. */
  FEWEST_NODES
}
