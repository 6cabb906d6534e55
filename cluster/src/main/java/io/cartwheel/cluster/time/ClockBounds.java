package io.cartwheel.cluster.time;

/**
 * Bounds on how far a peer's time of day is ahead of this machine's monotonic clock, in
 * milliseconds. Immutable.
 *
 * <p>A message tells what the peer's clock said when it left. Nobody knows how long it was on its
 * way, but it was no longer than the round trip that it ended; the peer's clock may be later by
 * that much now. Each message narrows the bounds; one that contradicts them shows that the clock
 * has been set.
 *
 * @param atNanos when the peer was last heard from, by the monotonic clock
 */
record ClockBounds(long leastMillis, long mostMillis, long atNanos) {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** Two clocks drift apart by less than one part in this many. */
  private static final long DRIFT = 5_000;

  /**
   * What one message tells.
   *
   * @param wallMillis the peer's time of day when the message left
   * @param roundTripNanos the message was on its way for no longer than this
   */
  static ClockBounds of(long wallMillis, long roundTripNanos, long nowNanos) {
    long least = wallMillis - Math.floorDiv(nowNanos, NANOS_PER_MILLI) - 1;
    return new ClockBounds(least, least + roundTripNanos / NANOS_PER_MILLI + 3, nowNanos);
  }

  /** What both tell together; if they contradict each other, only what the later one tells. */
  ClockBounds and(ClockBounds later) {
    long driftMillis = (later.atNanos - atNanos) / NANOS_PER_MILLI / DRIFT + 1;
    long least = Math.max(leastMillis - driftMillis, later.leastMillis);
    long most = Math.min(mostMillis + driftMillis, later.mostMillis);
    return least > most ? later : new ClockBounds(least, most, later.atNanos);
  }

  /**
   * An estimate that leans towards another clock, unless that is far ahead. Bounds are wide after a
   * start or a slow message, and their middle would put a skew between clocks that have none.
   */
  long estimateNear(long otherMillis) {
    // Any guess beats a clock that is further ahead than the bounds are wide, and late expiry is
    // safer.
    boolean isFarAhead = otherMillis - mostMillis > mostMillis - leastMillis;
    return isFarAhead ? leastMillis : Math.max(leastMillis, Math.min(mostMillis, otherMillis));
  }

  /** The other clock if it may be equal to this one, and else the earliest that this one can be. */
  long orEarliest(long otherMillis) {
    return leastMillis <= otherMillis && otherMillis <= mostMillis ? otherMillis : leastMillis;
  }

  ClockBounds plus(long millis) {
    return new ClockBounds(leastMillis + millis, mostMillis + millis, atNanos);
  }

  /** The best guess. */
  long middleMillis() {
    return leastMillis + (mostMillis - leastMillis) / 2;
  }

  /** The guess is wrong by no more than this. */
  long errorMillis() {
    return mostMillis - middleMillis();
  }
}
