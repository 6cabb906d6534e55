package io.cartwheel.cluster.coordinate.read.bulk;

/** What a bulk read wants of a key. */
public enum Need {
  /** Its own row: a string, or the head of a collection of any size. */
  HEAD,
  /** All its rows. */
  ALL_ROWS,
  /** Only the version that a read of all its rows would get. */
  VERSION
}
