package io.cartwheel.cluster.time;

/**
 * What the agreement on the time is told at the start.
 *
 * @param toleranceMillis a clock that is off by more is wrong
 * @param stepDelayMillis a step of most clocks is followed once it has lasted this long
 * @param storedMillis a cluster time that the data directory has seen; 0 for none
 */
public record ClockSettings(
    long toleranceMillis, long stepDelayMillis, long heartbeatTimeoutMillis, long storedMillis) {
  /** How long a node waits for more clocks before it acts on too few. */
  public static final long PATIENCE_MILLIS = 5_000;
}
