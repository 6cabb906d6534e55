package io.cartwheel.cluster.time;

/** Ends a node whose hybrid clock is far ahead. Its next start takes the time from its peers. */
public final class ClockAheadException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  ClockAheadException(long aheadMillis) {
    super("this node has run on a time that is " + aheadMillis / 1000 + " s ahead");
  }
}
