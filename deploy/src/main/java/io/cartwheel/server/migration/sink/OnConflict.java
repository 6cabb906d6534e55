package io.cartwheel.server.migration.sink;

/** What happens to a key that the target has already. */
public enum OnConflict {
  /** The target's key stays. */
  KEEP,
  /** The source's key takes its place. */
  REPLACE,
  /** As {@link #REPLACE}, and a key that the source lacks is deleted. */
  MIRROR
}
